package io.ternmq.grpc.transaction;

import apache.rocketmq.v2.RecallMessageRequest;
import apache.rocketmq.v2.RecallMessageResponse;
import io.ternmq.broker.access.Broker;
import io.ternmq.broker.send.Recalls;
import io.ternmq.grpc.call.Call;
import io.ternmq.grpc.call.CallAnswer;
import io.ternmq.grpc.call.Statuses;
import io.ternmq.grpc.convert.NameRules;

/** Recalls a scheduled message. */
public final class RecallHandler {
    private final Recalls recalls;

    public RecallHandler(Broker broker, String brokerName) {
        this.recalls = new Recalls(broker, brokerName);
    }

    public void recall(Call<RecallMessageResponse> call, RecallMessageRequest request) {
        recalls.recall(
                call,
                NameRules.topic(request.getTopic()),
                request.getRecallHandle(),
                new CallAnswer<>(
                        call,
                        uniqueKey -> call.answer(RecallMessageResponse.newBuilder()
                                .setStatus(Statuses.OK)
                                .setMessageId(uniqueKey)
                                .build())));
    }
}
