package io.ternmq.broker.admin;

import io.ternmq.admin.MessageView;
import io.ternmq.admin.TransactionAdmin;
import io.ternmq.admin.common.PageSize;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.command.AppendCommand;
import io.ternmq.shard.record.HalfMessage;
import io.ternmq.shard.transaction.TransactionEnd;
import io.ternmq.shard.transaction.Transactions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Lists and resolves pending transactional (half) messages. Admin threads only. */
public final class PendingTransactionAdmin implements TransactionAdmin {
    private static final int BODY_BYTES_MAX = 4 * 1024;

    private final ShardAccess shard;
    private final Messages messages;

    PendingTransactionAdmin(ShardAccess shard) {
        this.shard = shard;
        this.messages = new Messages(shard);
    }

    @Override
    public List<Transaction> list(int countMax) {
        PageSize.checkCount(countMax);
        List<HalfMessage> halves = shard.query(state -> state.halfMessages().due(Long.MAX_VALUE, countMax));
        return halves.stream().map(this::view).toList();
    }

    /** Only its message tells the topic of a transaction, so this may read all of them. */
    @Override
    public List<Transaction> listOf(List<String> topics, int checksMin, int countMax) {
        PageSize.checkCount(countMax);
        Set<String> wanted = Set.copyOf(topics);
        List<HalfMessage> halves = shard.query(state -> state.halfMessages().due(Long.MAX_VALUE, Integer.MAX_VALUE));
        return halves.stream()
                .filter(half -> half.checks() >= checksMin)
                .filter(half -> wanted.isEmpty() || goesTo(wanted, half))
                .map(this::view)
                .limit(countMax)
                .toList();
    }

    private boolean goesTo(Set<String> topics, HalfMessage half) {
        boolean[] matches = {false};
        boolean _ = messages.read(half.position(), (buffer, index, length, offset) -> {
            String topic = new MessageRecord().wrap(buffer, index, length).property(PropertyNames.REAL_TOPIC);
            matches[0] = topic != null && topics.contains(topic);
            return true;
        });
        return matches[0];
    }

    private Transaction view(HalfMessage half) {
        MessageView message = messages.at(half.position(), BODY_BYTES_MAX);
        return new Transaction(
                half.id(),
                half.producerGroup(),
                half.checks(),
                Instant.ofEpochMilli(half.nextCheckMs()),
                message == null ? null : message.properties().get(PropertyNames.REAL_TOPIC),
                message,
                shard.label());
    }

    @Override
    public void commit(long id) {
        end(id, true);
    }

    @Override
    public void rollBack(long id) {
        end(id, false);
    }

    @Override
    public void resume(long position) {
        shard.principal().requireOperator();
        List<Transactions.Resumed> found = new ArrayList<>(1);
        boolean _ = messages.read(position, (buffer, index, length, offset) -> {
            MessageRecord record = new MessageRecord().wrap(buffer, index, length);
            return record.topic().equals(Names.DISCARDED_HALF_TOPIC)
                    && found.add(shard.shard().transactions().resumed(record));
        });
        if (found.isEmpty()) {
            throw new RejectedException(
                    ErrorCode.UNKNOWN_TRANSACTION,
                    "position: " + position + " (expected: that of a message in " + Names.DISCARDED_HALF_TOPIC + ")");
        }
        Transactions.Resumed half = found.get(0);
        int queueNo = shard.topic(Names.HALF_TOPIC).queueNo(0);
        shard.<Boolean>execute(outcome -> new AppendCommand(half.rule(), queueNo, half.message()) {
            @Override
            protected void onCommitted() {
                outcome.onCommitted(true);
            }

            @Override
            protected void onRejected(ErrorCode errorCode, String detail) {
                outcome.onRejected(errorCode, detail);
            }

            @Override
            protected void onUnknown(String detail) {
                outcome.onUnknown(detail);
            }
        });
    }

    private void end(long id, boolean commit) {
        HalfMessage half = shard.query(
                        state -> Optional.ofNullable(state.halfMessages().get(id)))
                .orElseThrow(() -> new RejectedException(
                        ErrorCode.UNKNOWN_TRANSACTION,
                        "transaction: " + id + " (expected: one that is still pending)"));
        TransactionEnd.Verdict verdict = commit ? TransactionEnd.Verdict.COMMIT : TransactionEnd.Verdict.ROLL_BACK;
        shard.<TransactionEnd>execute(outcome -> shard.shard()
                .transactions()
                .end(new TransactionEnd(id, half.offset(), half.producerGroup(), verdict), outcome));
    }
}
