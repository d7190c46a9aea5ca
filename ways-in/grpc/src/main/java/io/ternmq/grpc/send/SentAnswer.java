package io.ternmq.grpc.send;

import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.SendResultEntry;
import io.ternmq.broker.command.EncodedMessage;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.send.SendAnswer;
import io.ternmq.broker.send.StoredMessages;
import io.ternmq.broker.timer.RecallHandle;
import io.ternmq.broker.timer.TimerKey;
import io.ternmq.grpc.call.Call;
import io.ternmq.grpc.call.Statuses;
import io.ternmq.grpc.convert.TransactionId;
import java.util.List;

/**
 * Responds to a send with each message's offset. Retains only the ids from the request, because it lives until the
 * write is durable.
 *
 * @param ids the producer's message ids
 * @param isHalf whether the request is a single transactional (half) message
 */
record SentAnswer(Call<SendMessageResponse> call, SendPace pace, String brokerName, List<String> ids, boolean isHalf)
        implements SendAnswer {
    @Override
    public void done(StoredMessages stored) {
        SendMessageResponse.Builder answer = SendMessageResponse.newBuilder().setStatus(Statuses.OK);
        TimerKey timer = stored.timer();
        String recallHandle = timer == null ? "" : new RecallHandle(brokerName, timer).encode();
        for (int i = 0; i < stored.count(); i++) {
            answer.addEntries(entry(ids.get(i), stored.message(i), recallHandle));
        }
        pace.answer(call, answer.build());
    }

    private SendResultEntry entry(String id, EncodedMessage stored, String recallHandle) {
        SendResultEntry.Builder entry = SendResultEntry.newBuilder()
                .setStatus(Statuses.OK)
                .setMessageId(id)
                .setOffset(stored.queueOffset())
                .setRecallHandle(recallHandle);
        entry.setTransactionId(isHalf ? TransactionId.encode(stored.position()) : id);
        return entry.build();
    }

    @Override
    public void refused(RefusedException why) {
        call.refuse(why);
    }

    @Override
    public void unknown(String detail) {
        call.fail();
    }
}
