package io.ternmq.grpc.receive;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import io.ternmq.broker.access.ConsumerRules;
import io.ternmq.broker.lease.LaneMember;
import io.ternmq.broker.receive.Receiving;
import io.ternmq.broker.receive.Take;
import io.ternmq.grpc.call.Call;
import io.ternmq.grpc.call.CallRefused;
import io.ternmq.grpc.client.ClientSessions;
import io.ternmq.grpc.client.SettingsAnswer;
import io.ternmq.grpc.convert.Filters;
import io.ternmq.grpc.convert.NameRules;
import io.ternmq.grpc.convert.Times;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/** Handles receive requests, which deliver messages under a lease. Callable from any event loop. */
public final class ReceiveHandler {
    /** A group without offsets starts at the latest message if a queue's first messages have been deleted. */
    private static final boolean FROM_LATEST = true;

    private final Receiving receiving;
    private final ConsumerRules rules;
    private final ClientSessions sessions;
    private final EpochClock clock;

    public ReceiveHandler(Receiving receiving, ConsumerRules rules, ClientSessions sessions, EpochClock clock) {
        this.receiving = receiving;
        this.rules = rules;
        this.sessions = sessions;
        this.clock = clock;
    }

    public void receive(Call<ReceiveMessageResponse> call, ReceiveMessageRequest request) {
        String topic = NameRules.topic(request.getMessageQueue().getTopic());
        String group = NameRules.group(request.getGroup());
        long waitMs = ReceiveLimits.wait(wantedWaitMs(request, call.remainingMs()), call.remainingMs());
        long invisibleMs = request.getAutoRenew()
                ? ReceiveLimits.RENEWED_MS
                : ReceiveLimits.invisible(Times.ms(request.getInvisibleDuration()), ReceiveLimits.INVISIBLE_MS_MIN);
        Take wanted = new Take(
                group,
                topic,
                Take.ANY_QUEUE,
                Filters.subscription(topic, request.getFilterExpression(), 0),
                true,
                rules.group(group).ordered(),
                true,
                FROM_LATEST,
                Math.max(1, Math.min(request.getBatchSize(), ReceiveLimits.COUNT_MAX)),
                ReceiveLimits.BYTES_MAX,
                invisibleMs,
                waitMs,
                LaneMember.BASE,
                request.getAutoRenew()
                        ? new PresenceRenewal(sessions, call.headers().clientId(), call.connection())
                        : null,
                attemptId(request));
        receiving.take(call, wanted, new ReceiveAnswer(call, wanted, clock));
    }

    /**
     * The C++ push consumer and the Go simple consumer send no long-poll timeout; their deadline is that timeout plus
     * the request timeout.
     */
    private static long wantedWaitMs(ReceiveMessageRequest request, long remainingMs) {
        return request.hasLongPollingTimeout()
                ? Times.ms(request.getLongPollingTimeout())
                : Math.min(SettingsAnswer.RECEIVE_WAIT_MS, remainingMs - ReceiveLimits.UNSAID_WAIT_ENDS_EARLY_MS);
    }

    private static @Nullable String attemptId(ReceiveMessageRequest request) {
        String id = request.getAttemptId();
        if (id.length() > ReceiveLimits.ATTEMPT_ID_CHARS_MAX) {
            throw new CallRefused(
                    Code.BAD_REQUEST,
                    "attempt id: " + id.length() + " characters (expected: " + ReceiveLimits.ATTEMPT_ID_CHARS_MAX
                            + " at most)");
        }
        return id.isEmpty() ? null : id;
    }
}
