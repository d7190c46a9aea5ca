package io.ternmq.grpc.transaction;

import apache.rocketmq.v2.RecallMessageRequest;
import apache.rocketmq.v2.RecallMessageResponse;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.send.RecallService;
import io.ternmq.grpc.call.CallCallback;
import io.ternmq.grpc.call.GrpcCall;
import io.ternmq.grpc.call.Statuses;
import io.ternmq.grpc.convert.NameRules;

/** Recalls a scheduled message. */
public final class RecallHandler {
    private final RecallService recallService;

    public RecallHandler(Broker broker, String brokerName) {
        this.recallService = new RecallService(broker, brokerName);
    }

    public void recall(GrpcCall<RecallMessageResponse> grpcCall, RecallMessageRequest request) {
        recallService.recall(
                grpcCall,
                NameRules.topic(request.getTopic()),
                request.getRecallHandle(),
                new CallCallback<>(
                        grpcCall,
                        uniqueKey -> grpcCall.respond(RecallMessageResponse.newBuilder()
                                .setStatus(Statuses.OK)
                                .setMessageId(uniqueKey)
                                .build())));
    }
}
