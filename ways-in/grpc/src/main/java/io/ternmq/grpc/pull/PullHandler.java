package io.ternmq.grpc.pull;

import apache.rocketmq.v2.PullMessageRequest;
import apache.rocketmq.v2.PullMessageResponse;
import io.ternmq.broker.receive.Read;
import io.ternmq.broker.receive.Receiving;
import io.ternmq.grpc.call.Call;
import io.ternmq.grpc.client.ClientSessions;
import io.ternmq.grpc.client.SettingsAnswer;
import io.ternmq.grpc.convert.Filters;
import io.ternmq.grpc.convert.NameRules;
import io.ternmq.grpc.convert.Times;
import io.ternmq.grpc.receive.ReceiveLimits;

/** Handles pull requests, which read messages by offset. Callable from any event loop. */
public final class PullHandler {
    private final Receiving receiving;
    private final ClientSessions sessions;

    public PullHandler(Receiving receiving, ClientSessions sessions) {
        this.receiving = receiving;
        this.sessions = sessions;
    }

    public void pull(Call<PullMessageResponse> call, PullMessageRequest request) {
        String topic = NameRules.topic(request.getMessageQueue().getTopic());
        long wantedMs = request.hasLongPollingTimeout()
                ? Times.ms(request.getLongPollingTimeout())
                : SettingsAnswer.RECEIVE_WAIT_MS;
        Read wanted = new Read(
                NameRules.group(request.getGroup()),
                topic,
                request.getMessageQueue().getId(),
                Filters.subscription(topic, request.getFilterExpression(), 0),
                true,
                request.getOffset(),
                Math.max(1, Math.min(request.getBatchSize(), ReceiveLimits.COUNT_MAX)),
                ReceiveLimits.BYTES_MAX,
                ReceiveLimits.wait(wantedMs, call.remainingMs()),
                Read.NOTHING_COMMITTED);
        call.isOf(sessions.get(call.id()));
        receiving.read(call, wanted, new PullAnswer(call, wanted));
    }
}
