package io.ternmq.backup;

import io.ternmq.log.recovery.LogDump;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.TimerCancelled;
import io.ternmq.shard.record.TopicDeleted;
import io.ternmq.shard.timer.TimerKey;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.agrona.DirectBuffer;

/** Finds the timers of one topic that were cancelled after a restore point, in the log of a later backup. */
final class CancellationScan implements LogDump.Visitor {
    private final String topic;
    private final Topic timers;
    private final long afterMs;
    private final MessageRecord message = new MessageRecord();
    private final Set<Location> locations = new HashSet<>();
    private final Set<TimerKey> cancelled = new HashSet<>();
    private boolean isAfter;

    private record Location(int queueNo, long offset) {}

    /**
     * @param timers the shard's timer topic
     * @param afterMs the restore point, in log time
     */
    CancellationScan(String topic, Topic timers, long afterMs) {
        this.topic = topic;
        this.timers = timers;
        this.afterMs = afterMs;
    }

    /** Reads the log twice, because a cancellation names only the location of its timer, which comes before it. */
    Set<TimerKey> run(LogDirectory directory, long logId) throws IOException {
        try (LogDump dump = LogDump.open(directory, logId)) {
            dump.visit(0, this);
            if (!locations.isEmpty()) {
                dump.visit(0, this);
            }
        }
        return cancelled;
    }

    @Override
    public boolean entry(LogDump.Entry entry) {
        isAfter = entry.timeMs() > afterMs;
        return true;
    }

    @Override
    public boolean message(LogDump.Row record, DirectBuffer buffer, int index, int length) {
        if (!locations.isEmpty()
                && record.valid()
                && message.wrap(buffer, index, length).topic().equals(Names.TIMER_TOPIC)) {
            if (locations.contains(new Location(record.queueNo(), record.queueOffset()))) {
                cancelled.add(TimerKey.of(message));
            } else {
                cancelled.remove(TimerKey.of(message)); // it may have been sent again
            }
        }
        return true;
    }

    /** Stops at the topic's deletion, which cancels the very timers that are to be recovered. */
    @Override
    public boolean control(LogDump.Row record, DirectBuffer buffer, int index, int length) {
        if (!isAfter || !record.valid() || record.kind() > Byte.MAX_VALUE) {
            return true;
        }
        ControlRecord change = ControlRecord.decode(record.kind(), buffer, index, length);
        if (change instanceof TimerCancelled timer && timer.topic().equals(topic)) {
            locations.add(new Location(timers.queueNo(timer.slot()), timer.offset()));
        }
        return !(change instanceof TopicDeleted deleted && deleted.topic().equals(topic));
    }

    @Override
    public boolean corrupt(long position, long bytes, String reason) {
        return true;
    }
}
