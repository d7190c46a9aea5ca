package io.ternmq.backup;

import io.ternmq.backup.CoordinatorRows.OffsetMetadata;
import io.ternmq.backup.CoordinatorRows.Pending;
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
import java.util.List;
import java.util.Objects;

/** Ends the Kafka transactions in a restored log, so that its readers need no coordinator. */
final class RestoredTransactions {
    private static final long NO_PRODUCER = -1;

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
    static void end(ShardLog opened, CommitDecisions decisions) {
        List<TransactionEnded> outcomes = new ArrayList<>();
        for (OpenTransaction open : opened.openTransactions()) {
            long producerId = open.transaction().producerId();
            long number = open.transaction().number();
            boolean isCommit = decisions.isCommitting(producerId, number);
            var outcome = new TransactionEnded(
                    producerId,
                    number,
                    isCommit,
                    isCommit ? decisions.decisionPosition(producerId) : TransactionEnded.NO_DECISION);
            OfflineSettings.endTransaction(opened.log(), open, outcome);
            outcomes.add(outcome);
        }
        outcomes.stream()
                .filter(TransactionEnded::isCommit)
                .sorted(Comparator.comparingLong(TransactionEnded::decisionPosition))
                .forEach(commit -> OfflineSettings.appendAll(opened.log(), offsets(opened, commit)));
        OfflineSettings.deleteAll(opened, StateKind.PENDING_OFFSET);
        // A higher epoch would not fence a producer that reached it after the restore point. A new producer id does.
        OfflineSettings.deleteAll(opened, StateKind.TRANSACTIONAL_ID);
    }

    private static List<ControlRecord> offsets(ShardLog opened, TransactionEnded commit) {
        List<ControlRecord> records = new ArrayList<>();
        for (StateKey<Pending> key :
                opened.table().keys(CoordinatorRows.PENDING_OFFSETS, Long.toString(commit.producerId()))) {
            Pending pending = Objects.requireNonNull(opened.table().get(key));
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
                records.add(row(opened, CoordinatorRows.OFFSET_METADATA.key(group, topic, key.name(3)), metadata));
            }
            if (opened.table().contains(GroupRows.KAFKA_ONLY.key(group)) || !opened.hasOffsets(group)) {
                records.add(row(opened, GroupRows.KAFKA_ONLY.key(group), true));
            }
        }
        return records;
    }

    private static <V> ControlRecord row(ShardLog opened, StateKey<V> key, V value) {
        return new StateChanged(key.id(), key.type().encode(value, opened.featureLevel()));
    }
}
