package io.ternmq.shard;

import io.ternmq.log.CommitLog;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.RecordOutput;
import io.ternmq.shard.record.StateChanged;
import io.ternmq.shard.record.TransactionEnded;
import io.ternmq.shard.state.OpenTransaction;
import java.util.Collection;
import java.util.List;

/** Writes state and topics into the log of a shard that is not running. */
public final class OfflineSettings {
    private OfflineSettings() {}

    /**
     * Appends a row to a log that has no writer. The log must then be closed without a checkpoint. The record
     * reuses the previous entry's timestamp, so that the time since then still counts as downtime.
     */
    public static <V> void put(ShardLog log, StateKey<V> key, V value) {
        append(log.log(), new StateChanged(key.id(), key.type().encode(value)));
    }

    /** Deletes the rows of a kind that the log had when it was opened, under the conditions of {@link #put}. */
    public static void deleteAll(ShardLog log, StateKind kind) {
        appendAll(
                log.log(),
                log.table().ids(kind).stream()
                        .map(id -> new StateChanged(id, null))
                        .toList());
    }

    /** Appends any change of the state, under the conditions of {@link #put}. */
    public static void append(CommitLog log, ControlRecord record) {
        appendAll(log, List.of(record));
    }

    /** Like {@link #append}, with one fsync for all records. */
    public static void appendAll(CommitLog log, List<? extends ControlRecord> records) {
        if (!records.isEmpty()) {
            records.forEach(record -> write(log, record, List.of()));
            log.fsync();
        }
    }

    /** Appends a transaction's outcome and its markers, under the conditions of {@link #put}. */
    public static void endTransaction(CommitLog log, OpenTransaction open, TransactionEnded outcome) {
        write(log, outcome, open.partitions());
        log.fsync();
    }

    private static void write(CommitLog log, ControlRecord record, Collection<OpenTransaction.Partition> marked) {
        RecordOutput payload = new RecordOutput();
        record.encode(payload);
        log.beginBatch(log.lastTimeMs());
        log.beginCommand();
        var _ = log.appendControl(record.kind(), payload.buffer(), 0, payload.length());
        marked.forEach(partition -> log.appendMarker(partition.queueNo()));
        log.endCommand();
        log.publish(log.write());
    }
}
