package io.ternmq.shard.compaction;

import io.ternmq.log.CommitLog;
import io.ternmq.log.EntryReader;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.entry.EntryView;
import io.ternmq.log.entry.RecordKind;
import io.ternmq.log.entry.TableRows;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.protocol.batch.ThinnedBatch;
import io.ternmq.protocol.message.MessageRecord;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a log range holds the bytes of a message that is deleted, delivered, replaced or stored
 * elsewhere by now. {@link #work} runs on the log's background thread; the shard thread may read the result once
 * {@link #isDone}.
 */
public final class DeadMessageScan {
    private static final int ENTRIES_PER_COPY = 256;

    private final CommitLog log;
    private final Liveness liveness;
    private final IntPredicate isExempt;
    private final long begin;
    private final long end;
    private final IndexEntries entries = new IndexEntries(ENTRIES_PER_COPY);

    /** The queues with messages in the range that a newer version of their key would make dead. */
    private final SortedSet<Integer> compactedQueueNos = new TreeSet<>();

    private @Nullable CompactionScan versions;
    private long position;
    private boolean hasDead;
    private volatile boolean done;

    /**
     * @param isExempt tests for the queues whose dead messages do not count
     * @param end at most the committed position when the snapshot was taken
     */
    public DeadMessageScan(CommitLog log, Liveness liveness, IntPredicate isExempt, long begin, long end) {
        this.log = log;
        this.liveness = liveness;
        this.isExempt = isExempt;
        this.begin = begin;
        this.position = begin;
        this.end = end;
    }

    public boolean isDone() {
        return done;
    }

    /** A corrupt part counts as dead. */
    public boolean hasDead() {
        return hasDead;
    }

    /** Runs one step. The caller owns the scratch buffers and reuses them across scans. */
    public void work(ReadScratch scratch, ReadScratch versionScratch) {
        if (position < end) {
            EntryReader.Step step = log.entryReader().read(position, end, this::visit);
            position = step.position();
            hasDead |= !step.isIntact();
            done = hasDead || (position >= end && compactedQueueNos.isEmpty());
            return;
        }
        if (versions == null) {
            int[] queueNos =
                    compactedQueueNos.stream().mapToInt(Integer::intValue).toArray();
            versions = new CompactionScan(
                    log, Liveness.of(queueNos, liveness.compactBefore()), begin, end, 0, new SkippableChunks());
        }
        versions.work(new MessageSizes(log.queues(), log.reader(), scratch), scratch, versionScratch);
        hasDead = versions.hasObsolete();
        done = hasDead || versions.isDone();
    }

    private void visit(EntryView entry) {
        for (entry.beginRows(); !hasDead && entry.nextRow(); ) {
            TableRows row = entry.row();
            if (RecordKind.isMessage(entry.kind()) && row.destinationCount() > 0 && !isExempt.test(row.queueNo(0))) {
                MessageRecord batch = row.batch() == null ? null : entry.message();
                int blankCount = batch == null ? 0 : ThinnedBatch.blankCount(batch.flag());
                hasDead = liveCount(row) + blankCount < row.messageCount();
                if (row.queueOffset(0) < liveness.compactBefore().applyAsLong(row.queueNo(0))) {
                    compactedQueueNos.add(row.queueNo(0));
                }
            }
        }
    }

    private int liveCount(TableRows row) {
        int queueNo = row.queueNo(0);
        long next = row.queueOffset(0);
        long endOffset = next + row.messageCount();
        int count = 0;
        while (next < endOffset
                && liveness.hasQueue(queueNo)
                && liveness.copy(log.queues(), queueNo, next, (int) (endOffset - next), entries) > 0) {
            for (int i = 0; i < entries.count() && entries.offset(i) < endOffset; i++) {
                count += liveness.isLive(queueNo, entries, i) && entries.recordPosition(i) == row.position() ? 1 : 0;
            }
            next = entries.offset(entries.count());
        }
        return count;
    }
}
