package io.ternmq.grpc.transaction;

import apache.rocketmq.v2.RecallMessageRequest;
import apache.rocketmq.v2.RecallMessageResponse;
import io.ternmq.grpc.call.CallCallback;
import io.ternmq.grpc.call.GrpcCall;
import io.ternmq.grpc.call.Statuses;
import io.ternmq.grpc.convert.NameRules;
import io.ternmq.node.messaging.ShardMessaging;

/** Recalls a scheduled message. */
public final class RecallHandler {
    private final ShardMessaging messaging;

    public RecallHandler(ShardMessaging messaging) {
        this.messaging = messaging;
    }

    public void recall(GrpcCall<RecallMessageResponse> grpcCall, RecallMessageRequest request) {
        messaging
                .session(grpcCall)
                .recall(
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
