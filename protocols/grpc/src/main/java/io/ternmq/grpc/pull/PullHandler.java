package io.ternmq.grpc.pull;

import apache.rocketmq.v2.PullMessageRequest;
import apache.rocketmq.v2.PullMessageResponse;
import io.ternmq.broker.receive.ConsumeService;
import io.ternmq.broker.receive.OffsetReadRequest;
import io.ternmq.grpc.call.GrpcCall;
import io.ternmq.grpc.client.ClientSessions;
import io.ternmq.grpc.client.ClientSettingsResponse;
import io.ternmq.grpc.convert.FilterExpressions;
import io.ternmq.grpc.convert.NameRules;
import io.ternmq.grpc.convert.Times;
import io.ternmq.grpc.receive.ReceiveLimits;

/** Handles pull requests, which read messages by offset. Callable from any event loop. */
public final class PullHandler {
    private final ConsumeService consumeService;
    private final ClientSessions sessions;

    public PullHandler(ConsumeService consumeService, ClientSessions sessions) {
        this.consumeService = consumeService;
        this.sessions = sessions;
    }

    public void pull(GrpcCall<PullMessageResponse> grpcCall, PullMessageRequest request) {
        String topic = NameRules.topic(request.getMessageQueue().getTopic());
        long requestedWaitMs = request.hasLongPollingTimeout()
                ? Times.ms(request.getLongPollingTimeout())
                : ClientSettingsResponse.RECEIVE_WAIT_MS;
        OffsetReadRequest read = new OffsetReadRequest(
                NameRules.group(request.getGroup()),
                topic,
                request.getMessageQueue().getId(),
                FilterExpressions.subscription(topic, request.getFilterExpression(), 0),
                true,
                request.getOffset(),
                Math.max(1, Math.min(request.getBatchSize(), ReceiveLimits.COUNT_MAX)),
                ReceiveLimits.BYTES_MAX,
                ReceiveLimits.wait(requestedWaitMs, grpcCall.remainingMs()),
                OffsetReadRequest.NOTHING_COMMITTED);
        grpcCall.setMember(sessions.get(grpcCall.id()));
        consumeService.read(grpcCall, read, new GrpcPullResponseBuilder(grpcCall, read));
    }
}
