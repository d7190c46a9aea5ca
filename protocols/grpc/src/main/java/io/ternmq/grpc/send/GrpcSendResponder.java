package io.ternmq.grpc.send;

import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.SendResultEntry;
import io.ternmq.grpc.call.GrpcCall;
import io.ternmq.grpc.call.Statuses;
import io.ternmq.grpc.convert.TransactionId;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.ProduceCallback;
import io.ternmq.protocol.send.StoredMessages;
import java.util.List;
import java.util.Objects;

/**
 * Responds to a send with each message's offset. The responder lives until the write is durable, so it retains only
 * the message ids and not the whole request.
 *
 * @param isHalf whether the request is a single transactional (half) message
 */
record GrpcSendResponder(
        GrpcCall<SendMessageResponse> call,
        SendRateLimiter rateLimiter,
        String brokerName,
        List<String> ids,
        boolean isHalf)
        implements ProduceCallback {
    @Override
    public void onSuccess(StoredMessages stored) {
        SendMessageResponse.Builder response = SendMessageResponse.newBuilder().setStatus(Statuses.OK);
        String recallHandle = Objects.requireNonNullElse(stored.recallHandle(brokerName), "");
        for (int i = 0; i < stored.count(); i++) {
            response.addEntries(entry(stored, i, recallHandle));
        }
        rateLimiter.respond(call, response.build());
    }

    private SendResultEntry entry(StoredMessages stored, int i, String recallHandle) {
        String id = ids.get(i);
        SendResultEntry.Builder entry = SendResultEntry.newBuilder()
                .setStatus(Statuses.OK)
                .setMessageId(id)
                .setOffset(stored.offset(i))
                .setRecallHandle(recallHandle);
        entry.setTransactionId(isHalf ? TransactionId.encode(stored.position(i)) : id);
        return entry.build();
    }

    @Override
    public void onRejected(RejectedException rejection) {
        call.reject(rejection);
    }

    @Override
    public void onUnknown(String detail) {
        call.fail();
    }
}
