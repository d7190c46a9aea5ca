package io.ternmq.backup;

import io.ternmq.protocol.member.OffsetMetadata;
import io.ternmq.protocol.member.PendingOffset;
import io.ternmq.protocol.send.ProducerEpoch;
import io.ternmq.protocol.send.TransactionalId;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.shard.OfflineSettings;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.LeasesForgotten;
import io.ternmq.shard.record.OffsetsCommitted;
import io.ternmq.shard.record.StateChanged;
import io.ternmq.shard.record.TransactionEnded;
import io.ternmq.shard.state.GroupRows;
import io.ternmq.shard.state.OpenTransaction;
import io.ternmq.shard.state.Progress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;

/** Ends the Kafka transactions in a restored log, so that its readers need no coordinator. */
public final class RestoredTransactions {
    private static final long NO_PRODUCER = -1;

    /** Flink's ids end with the numbers of the subtask and the checkpoint, and have one transaction each. */
    private static final Pattern FLINK_ID = Pattern.compile(".*-(0|[1-9][0-9]{0,4})-[1-9][0-9]*");

    private RestoredTransactions() {}

    /** Returns the id of the producer to whose transaction the record adds an offset, or -1. */
    static long producerOfOffsets(ControlRecord record) {
        return record instanceof StateChanged change
                        && change.id().kind() == StateKind.PENDING_OFFSET
                        && change.value() != null
                ? Long.parseLong(change.id().names().get(0))
                : NO_PRODUCER;
    }

    /** Commits what is decided and aborts the rest, under the conditions of {@link OfflineSettings#put}. */
    public static void end(ShardLog opened, CommitDecisions decisions) {
        Map<TransactionEnded, OpenTransaction> outcomes = new LinkedHashMap<>();
        for (OpenTransaction open : opened.openTransactions()) {
            long producerId = open.transaction().producerId();
            long number = open.transaction().number();
            boolean isCommit = decisions.isCommitting(producerId, number);
            var outcome = new TransactionEnded(
                    producerId,
                    number,
                    isCommit,
                    isCommit ? decisions.decisionPosition(producerId) : TransactionEnded.NO_DECISION);
            outcomes.put(outcome, open);
        }
        // The offsets come first, so that an interrupted promotion finds their transactions again.
        outcomes.keySet().stream()
                .filter(TransactionEnded::isCommit)
                .sorted(Comparator.comparingLong(TransactionEnded::decisionPosition))
                .forEach(commit -> OfflineSettings.appendAll(opened.log(), offsets(opened, commit)));
        outcomes.forEach((outcome, open) -> OfflineSettings.endTransaction(opened.log(), open, outcome));
        OfflineSettings.deleteAll(opened, StateKind.PENDING_OFFSET);
        OfflineSettings.appendAll(
                opened.log(),
                opened.table().all(TransactionalId.STORED).entrySet().stream()
                        .map(id -> fence(id.getKey(), id.getValue()))
                        .toList());
    }

    /**
     * Deletes an id, or leaves only the right to repeat its commit, as Flink does when it resumes. Without an epoch for
     * each transaction, that request looks like the commit of a later, lost transaction. So such an id is kept only if
     * there can be no later one.
     */
    private static ControlRecord fence(StateKey<TransactionalId> key, TransactionalId id) {
        boolean isUsedOnce = id.number() == 1 && FLINK_ID.matcher(key.name(0)).matches();
        if (!id.phase().isCommit() || (id.previous() == null && !isUsedOnce)) {
            return new StateChanged(key.id(), null);
        }
        // A higher epoch would not fence a producer that reached it after the restore point. A new producer id does.
        var successor = new ProducerEpoch(UUID.randomUUID().getLeastSignificantBits() & Long.MAX_VALUE, 0);
        return row(
                key,
                new TransactionalId(
                        successor,
                        Objects.requireNonNullElse(id.previous(), id.producer()),
                        TransactionalId.Phase.COMPLETE_COMMIT,
                        id.timeoutMs(),
                        id.number(),
                        id.startMs(),
                        id.updatedMs(),
                        null,
                        id.owner()));
    }

    private static List<ControlRecord> offsets(ShardLog opened, TransactionEnded commit) {
        List<ControlRecord> records = new ArrayList<>();
        for (StateKey<PendingOffset> key :
                opened.table().keys(PendingOffset.STORED, Long.toString(commit.producerId()))) {
            PendingOffset pending = Objects.requireNonNull(opened.table().get(key));
            if (pending.number() != commit.number()) {
                continue;
            }
            String group = key.name(1);
            String topic = key.name(2);
            int queueId = Integer.parseInt(key.name(3));
            records.add(new LeasesForgotten(group, topic, queueId));
            records.add(new OffsetsCommitted(
                    List.of(new CommittedOffset(group, topic, queueId, Math.max(Progress.NONE, pending.offset())))));
            if (pending.offset() >= 0) {
                var metadata = new OffsetMetadata(pending.offset(), pending.leaderEpoch(), pending.metadata());
                records.add(row(OffsetMetadata.key(group, topic, queueId), metadata));
            }
            if (opened.table().contains(GroupRows.KAFKA_ONLY.key(group)) || !opened.hasOffsets(group)) {
                records.add(row(GroupRows.KAFKA_ONLY.key(group), true));
            }
        }
        return records;
    }

    private static <V> ControlRecord row(StateKey<V> key, V value) {
        return new StateChanged(key.id(), key.type().encode(value));
    }
}
