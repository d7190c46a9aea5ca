package io.ternmq.backup;

import io.ternmq.log.CommitLog;
import io.ternmq.log.recovery.LogDump;
import io.ternmq.shard.OfflineSettings;
import io.ternmq.shard.record.TransactionBegun;
import io.ternmq.shard.record.TransactionChange;
import io.ternmq.shard.record.TransactionEnded;
import io.ternmq.shard.record.TransactionExtended;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/** Finds the messages of Kafka transactions whose outcome a salvaged log lacks, and keeps aborted ones hidden. */
final class LostOutcomes {
    private static final long UNKNOWN = -1;

    private final CommitLog log;
    /** By producer id. */
    private final Map<Long, Open> open = new LinkedHashMap<>();

    private final List<Range> toHide = new ArrayList<>();
    private final List<Loss> losses = new ArrayList<>();
    private long damagePosition = -1;
    private boolean isInUnknownBatch;

    record Range(int queueNo, long firstOffset, int count, long position) {}

    /** @param isHidden false if a checkpoint says that the messages are not aborted */
    record Loss(Range range, boolean isHidden) {}

    private record Open(long number, List<Range> ranges) {}

    LostOutcomes(CommitLog log) {
        this.log = log;
    }

    void onGap(long position) {
        damagePosition = position;
        isInUnknownBatch = false;
    }

    /** A transactional batch lies between its {@link TransactionExtended} and the next control record. */
    void onControl(LogDump.Row record) {
        if (!record.valid()) {
            damagePosition = record.position();
        }
        isInUnknownBatch = !record.valid() && record.kind() == TransactionExtended.KIND;
    }

    void onMessage(LogDump.Row record) {
        if (isInUnknownBatch) {
            var range = new Range(record.queueNo(), record.queueOffset(), record.count(), record.position());
            if (record.position() < log.recoveryReport().checkpointPosition()) {
                lose(range);
            } else {
                toHide.add(range);
                losses.add(new Loss(range, true));
            }
        }
    }

    void onChange(TransactionChange change, long position) {
        if (change instanceof TransactionBegun begun) {
            Open unended = open.put(
                    begun.transaction().producerId(),
                    new Open(begun.transaction().number(), new ArrayList<>()));
            if (unended != null) {
                unended.ranges.forEach(this::lose);
            }
        } else if (change instanceof TransactionExtended batch) {
            open.computeIfAbsent(batch.producerId(), id -> new Open(UNKNOWN, new ArrayList<>()))
                    .ranges
                    .add(new Range(batch.queueNo(), batch.firstOffset(), batch.count(), position));
        } else if (change instanceof TransactionEnded outcome) {
            Open ended = open.remove(outcome.producerId());
            if (ended != null) {
                ended.ranges.forEach(range -> end(range, ended.number == outcome.number(), outcome.isCommit()));
            }
        }
    }

    private void end(Range range, boolean hasBeginning, boolean isCommit) {
        if (!hasBeginning && range.position < damagePosition) {
            lose(range); // it may belong to an earlier transaction
        } else if (!isCommit && !isHidden(range)) {
            toHide.add(range); // the record that removed it from the index is lost
        } else if (isCommit && !hasBeginning && damagePosition >= 0 && isHidden(range)) {
            lose(range);
        }
    }

    private void lose(Range range) {
        losses.add(new Loss(range, isHidden(range)));
    }

    private boolean isHidden(Range range) {
        return LongStream.range(range.firstOffset, range.firstOffset + range.count)
                .allMatch(offset -> log.queues().isRemoved(range.queueNo, offset));
    }

    /** Call once, after the whole log. */
    List<Loss> finish(CommitDecisions decisions) {
        open.forEach((producerId, unended) -> {
            if (!decisions.isCommitting(producerId, unended.number)) {
                unended.ranges.stream()
                        .filter(range ->
                                range.position < damagePosition || (unended.number == UNKNOWN && damagePosition >= 0))
                        .forEach(this::lose);
            }
        });
        return losses;
    }

    /** Aborts messages by giving them to no open transaction, under the conditions of {@link OfflineSettings#put}. */
    void hide() {
        OfflineSettings.appendAll(
                log,
                toHide.stream()
                        .filter(range -> range.firstOffset < log.nextOffset(range.queueNo))
                        .map(range ->
                                new TransactionExtended(UNKNOWN, "", 0, range.queueNo, range.firstOffset, range.count))
                        .toList());
    }
}
