package io.ternmq.shard;

import io.ternmq.log.CommitLog;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.RecordOutput;
import io.ternmq.shard.record.SettingDeleted;
import io.ternmq.shard.record.SettingPut;

/** Writes settings and topics into the log of a shard that is not running. */
public final class OfflineSettings {
    private OfflineSettings() {}

    /**
     * Appends a setting to a log that has no writer. The log must then be closed without a checkpoint. The record
     * reuses the previous entry's timestamp, so that the time since then still counts as downtime.
     */
    public static void put(CommitLog log, SettingKey key, String value) {
        append(log, new SettingPut(key, value));
    }

    /** Deletes a setting, under the conditions of {@link #put}. */
    public static void delete(CommitLog log, SettingKey key) {
        append(log, new SettingDeleted(key));
    }

    /** Appends any change of the state, under the conditions of {@link #put}. */
    public static void append(CommitLog log, ControlRecord record) {
        RecordOutput payload = new RecordOutput();
        record.encode(payload);
        log.beginBatch(log.lastTimeMs());
        log.beginCommand();
        long unused = log.appendControl(record.kind(), payload.buffer(), 0, payload.length());
        log.endCommand();
        log.publish(log.write());
        log.fsync();
    }
}
