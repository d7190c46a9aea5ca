package io.ternmq.grpc.receive;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import io.ternmq.broker.core.ConsumerRules;
import io.ternmq.broker.receive.ConsumeService;
import io.ternmq.broker.receive.LeaseRequest;
import io.ternmq.grpc.call.CallRejectedException;
import io.ternmq.grpc.call.GrpcCall;
import io.ternmq.grpc.client.ClientSessions;
import io.ternmq.grpc.client.ClientSettingsResponse;
import io.ternmq.grpc.convert.FilterExpressions;
import io.ternmq.grpc.convert.NameRules;
import io.ternmq.grpc.convert.Times;
import io.ternmq.shard.lease.LaneMember;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/** Handles receive requests, which deliver messages under a lease. Callable from any event loop. */
public final class ReceiveHandler {
    /** A group without offsets starts at the latest message if a queue's first messages have been deleted. */
    private static final boolean FROM_LATEST = true;

    private final ConsumeService consumeService;
    private final ConsumerRules rules;
    private final ClientSessions sessions;
    private final EpochClock clock;

    public ReceiveHandler(
            ConsumeService consumeService, ConsumerRules rules, ClientSessions sessions, EpochClock clock) {
        this.consumeService = consumeService;
        this.rules = rules;
        this.sessions = sessions;
        this.clock = clock;
    }

    public void receive(GrpcCall<ReceiveMessageResponse> grpcCall, ReceiveMessageRequest request) {
        String topic = NameRules.topic(request.getMessageQueue().getTopic());
        String group = NameRules.group(request.getGroup());
        long waitMs = ReceiveLimits.wait(requestedWaitMs(request, grpcCall.remainingMs()), grpcCall.remainingMs());
        long invisibleMs = request.getAutoRenew()
                ? ReceiveLimits.RENEWED_MS
                : ReceiveLimits.invisible(Times.ms(request.getInvisibleDuration()), ReceiveLimits.INVISIBLE_MS_MIN);
        LeaseRequest receiveRequest = new LeaseRequest(
                group,
                topic,
                LeaseRequest.ANY_QUEUE,
                FilterExpressions.subscription(topic, request.getFilterExpression(), 0),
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
                        ? new SessionLeaseRenewal(sessions, grpcCall.headers().clientId(), grpcCall.connection())
                        : null,
                attemptId(request));
        consumeService.receive(
                grpcCall, receiveRequest, new GrpcReceiveResponseBuilder(grpcCall, receiveRequest, clock));
    }

    /**
     * The C++ push consumer and the Go simple consumer send no long-poll timeout; their deadline is that timeout plus
     * the request timeout.
     */
    private static long requestedWaitMs(ReceiveMessageRequest request, long remainingMs) {
        return request.hasLongPollingTimeout()
                ? Times.ms(request.getLongPollingTimeout())
                : Math.min(
                        ClientSettingsResponse.RECEIVE_WAIT_MS,
                        remainingMs - ReceiveLimits.DEFAULT_WAIT_DEADLINE_MARGIN_MS);
    }

    private static @Nullable String attemptId(ReceiveMessageRequest request) {
        String id = request.getAttemptId();
        if (id.length() > ReceiveLimits.ATTEMPT_ID_CHARS_MAX) {
            throw new CallRejectedException(
                    Code.BAD_REQUEST,
                    "attempt id: " + id.length() + " characters (expected: " + ReceiveLimits.ATTEMPT_ID_CHARS_MAX
                            + " at most)");
        }
        return id.isEmpty() ? null : id;
    }
}
