package io.ternmq.backup;

import io.ternmq.admin.NameEscaping;
import io.ternmq.log.CommitLog;
import io.ternmq.log.index.Marker;
import io.ternmq.log.recovery.LogDump;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.ClockHistory;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.TopicDeleted;
import io.ternmq.shard.record.TransactionChange;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;

/** Lists what a salvaged log lacks, by reading all of it. */
final class SalvageReport implements LogDump.Visitor {
    static final int LINES_MAX = 10_000;
    private static final int MESSAGE_KIND = 0;

    private final CommitLog log;
    private final ClockHistory clock;
    private final LostTopics lostTopics;
    private final LostOutcomes lostOutcomes;
    private final MessageRecord message = new MessageRecord();
    private final Map<Integer, String> partitions = new HashMap<>();
    private final Map<Integer, Long> nextOffsets = new HashMap<>();
    private final List<String> lines = new ArrayList<>();
    private long omittedCount;
    private long nextPosition;
    private long timeMs;

    private SalvageReport(ShardLog opened, ClockHistory clock, LostTopics lostTopics, LostOutcomes lostOutcomes) {
        this.lostOutcomes = lostOutcomes;
        this.lostTopics = lostTopics;
        this.log = opened.log();
        this.clock = clock;
        this.nextPosition = log.startPosition();
        for (Topic topic : opened.catalog().topics()) {
            for (int id = 0; id < topic.queueCount(); id++) {
                partitions.put(topic.queueNo(id), name(topic.name(), id));
            }
        }
    }

    private static String name(String topic, int queueId) {
        return "topic " + NameEscaping.unescape(topic) + ", partition " + queueId;
    }

    /**
     * @param opened with a published catalog
     * @param lostTopics is shown the log too, like {@code lostOutcomes}
     */
    static List<String> of(
            ShardLog opened,
            LogDirectory directory,
            ClockHistory clock,
            LostTopics lostTopics,
            LostOutcomes lostOutcomes,
            CommitDecisions decisions)
            throws IOException {
        var report = new SalvageReport(opened, clock, lostTopics, lostOutcomes);
        try (LogDump dump = LogDump.open(directory, opened.log().logId())) {
            dump.visit(opened.log().startPosition(), report);
        }
        report.reach(opened.log().endPosition(), "");
        report.partitions
                .keySet()
                .forEach(queueNo -> report.reach(queueNo, opened.log().nextOffset(queueNo)));
        lostOutcomes.finish(decisions).forEach(report::add);
        if (report.omittedCount > 0) {
            report.lines.add("and " + report.omittedCount + " more losses");
        }
        return report.lines;
    }

    @Override
    public boolean entry(LogDump.Entry entry) {
        reach(entry.position(), " and before " + time(entry.timeMs()));
        nextPosition = entry.position() + entry.bytes();
        timeMs = entry.timeMs();
        return true;
    }

    private void reach(long position, String before) {
        if (position > nextPosition && log.deleted().contains(nextPosition)) {
            nextPosition = log.deleted().skip(nextPosition);
            nextOffsets.clear(); // the range may have had messages of any queue
        }
        if (position > nextPosition) {
            lostOutcomes.onGap(nextPosition);
            add((position - nextPosition) + " bytes of the log at position " + nextPosition + ", stored after "
                    + (timeMs == 0 ? "its start" : time(timeMs)) + before
                    + ", with any messages and changes of topics, groups and offsets in them");
        }
    }

    private void reach(int queueNo, long offset) {
        long next = nextOffsets.getOrDefault(queueNo, log.deleted().ceiling(0) >= nextPosition ? 0 : offset);
        if (offset > next && partitions.containsKey(queueNo)) {
            add(partitions.get(queueNo) + offsets(next, offset - next));
        }
    }

    private static String offsets(long first, long count) {
        return count == 1 ? ", offset " + first : ", offsets " + first + " to " + (first + count - 1);
    }

    @Override
    public boolean message(LogDump.Row record, DirectBuffer buffer, int index, int length) {
        if (record.valid()
                && record.queueNo() >= 0
                && lostTopics.onMessage(record.queueNo(), message.wrap(buffer, index, length))) {
            partitions.put(record.queueNo(), name(message.topic(), message.queueId()));
        }
        if (record.kind() == MESSAGE_KIND) {
            lostOutcomes.onMessage(record);
            reach(record.queueNo(), record.queueOffset());
            nextOffsets.put(record.queueNo(), record.queueOffset() + record.count());
        }
        if (!record.valid() && partitions.containsKey(record.queueNo())) {
            add(partitions.get(record.queueNo()) + offsets(record.queueOffset(), record.count()) + ", stored at "
                    + time(timeMs));
        }
        return true;
    }

    @Override
    public boolean control(LogDump.Row record, DirectBuffer buffer, int index, int length) {
        lostOutcomes.onControl(record);
        if (!record.valid()) {
            add("possibly a change of topics, groups or offsets, stored at " + time(timeMs));
        } else if (record.kind() == Marker.KIND) {
            Marker marker = Marker.decode(buffer, index);
            reach(marker.queueNo(), marker.offset());
            nextOffsets.put(marker.queueNo(), marker.offset() + 1);
            lostTopics.onMarker(marker.queueNo());
        } else if (record.kind() <= Byte.MAX_VALUE) {
            ControlRecord change = ControlRecord.decode(record.kind(), buffer, index, length);
            if (change instanceof TopicDeleted deleted) {
                lostTopics.onDeleted(deleted);
            } else if (change instanceof TransactionChange step) {
                lostOutcomes.onChange(step, record.position());
            }
        }
        return true;
    }

    @Override
    public boolean corrupt(long position, long bytes, String reason) {
        return true; // the next entry reveals the range, also if it is all zeros
    }

    private String time(long logMs) {
        return Instant.ofEpochMilli(clock.clockMs(logMs)).toString();
    }

    private void add(LostOutcomes.Loss loss) {
        LostOutcomes.Range range = loss.range();
        if (partitions.containsKey(range.queueNo())) {
            add("the outcome of the transaction in " + partitions.get(range.queueNo())
                    + offsets(range.firstOffset(), range.count()) + "; it counts as "
                    + (loss.isHidden() ? "aborted" : "committed, because a checkpoint does not list it as aborted"));
        }
    }

    private void add(String line) {
        if (lines.size() < LINES_MAX) {
            lines.add(line);
        } else {
            omittedCount++;
        }
    }
}
