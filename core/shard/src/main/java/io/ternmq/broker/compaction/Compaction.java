package io.ternmq.broker.compaction;

import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.CompactionKey;
import io.ternmq.broker.command.Decision;
import io.ternmq.broker.command.EncodedMessage;
import io.ternmq.broker.command.FormerPosition;
import io.ternmq.broker.command.InternalCommand;
import io.ternmq.broker.copy.Carrier;
import io.ternmq.broker.copy.MessageCopier;
import io.ternmq.broker.state.ShardState;
import io.ternmq.log.CommandLimits;
import io.ternmq.log.CommitLog;
import io.ternmq.log.LogReader.Reading;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.protocol.message.MessageRecord;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Preserves the latest message per key when retention deletes part of the log: scans that part and moves the retained
 * messages. Shard thread only, except {@link #survey}.
 */
public final class Compaction implements Carrier {
    /** Compaction is skipped if more than this fraction of the range would have to be moved. */
    private static final double MOVED_SHARE_MAX = 0.75;
    /** The maximum size of the list of messages to move, at one or two bytes each. */
    static final int SURVIVOR_BYTES_MAX = 4 * 1024 * 1024;
    /**
     * Limits per command, because each move reads from the oldest part of the log. The last message may exceed the
     * byte limit.
     */
    private static final int COUNT_MAX = 64;

    private static final long BYTES_MAX = 256 * 1024;
    /** Retry interval and timeout for read errors; after the timeout the message counts as corrupt and is dropped. */
    private static final long TRY_AGAIN_MS = 1_000;

    private static final long TRIED_MS_MAX = 60_000;

    private final CommitLog log;
    private final ShardState state;
    private final int survivorBytesMax;
    private final ReadScratch scratch = new ReadScratch();
    private final IndexEntries entry = new IndexEntries(1);
    private final MessageRecord record = new MessageRecord();
    private final MessageCopier copier = new MessageCopier();
    private final ReadScratch surveyScratch = new ReadScratch();
    private final ReadScratch versionScratch = new ReadScratch();
    private volatile @Nullable Survey survey;
    private boolean carrying;
    /** Whether the cursor is on a retained message that still has to be moved. */
    private boolean atSurvivor;
    /** The next retry time and the retry deadline after a read error; 0 if there was none. */
    private long tryAgainMs;

    private long triedUntilMs;

    public Compaction(CommitLog log, ShardState state) {
        this(log, state, SURVIVOR_BYTES_MAX);
    }

    Compaction(CommitLog log, ShardState state, int survivorBytesMax) {
        this.log = log;
        this.state = state;
        this.survivorBytesMax = survivorBytesMax;
    }

    /** Runs one step of the pending scan on the log's background thread, and returns whether more work may remain. */
    public boolean survey() {
        Survey wanted = survey;
        if (wanted == null || wanted.isDone()) {
            return false;
        }
        wanted.work(surveyScratch, versionScratch);
        return true;
    }

    /**
     * Returns how far retention may trim. A new position starts an asynchronous scan, so the caller must poll.
     *
     * @param startPosition the current start of the log
     * @param position the start that retention wants
     * @return a scanned position at or before {@code position}; {@code startPosition} if the scan is unfinished or
     *     almost everything would have to be moved
     */
    public long surveyed(long startPosition, long position) {
        int[] queueNos = state.topics().compactedQueues();
        Survey known = survey;
        if (queueNos.length == 0) {
            survey = null;
            return position;
        }
        if (known == null || !known.answers(queueNos, startPosition, position)) {
            begin(queueNos, position);
            return startPosition;
        }
        if (!known.isDone()) {
            return startPosition;
        }
        if (known.liveBytes() <= MOVED_SHARE_MAX * (known.before() - startPosition)) {
            return known.before();
        }
        if (position > known.before()) {
            begin(queueNos, position);
        }
        return startPosition;
    }

    private void begin(int[] queueNos, long before) {
        survey = new Survey(log, queueNos, before, survivorBytesMax);
        carrying = false;
        log.wakeBackground();
    }

    @Override
    public boolean carry(long before, Consumer<Command> executor) {
        Survey known = survey;
        if (known == null || known.before() != before) {
            return true;
        }
        if (!known.isDone() || !log.takesMoves()) {
            return false;
        }
        if (!carrying) {
            carrying = true;
            tryAgainMs = 0;
            triedUntilMs = 0;
            atSurvivor = known.survivors().advance();
        }
        if (atSurvivor) {
            Command moves = new InternalCommand(decision -> move(decision, known));
            executor.accept(moves);
            if (moves.isRefused()) {
                begin(known.queueNos(), before); // nothing was written, but the cursor has advanced
            }
            return false;
        }
        if (!log.movesSettled()) {
            return false;
        }
        if (!known.isComplete()) {
            begin(known.queueNos(), before);
            return false;
        }
        survey = null;
        return true;
    }

    private void move(Decision decision, Survey known) {
        if (decision.nowMs() < tryAgainMs) {
            return;
        }
        Survivors survivors = known.survivors();
        long bytes = 0;
        for (int i = 0; i < COUNT_MAX && atSurvivor && bytes < BYTES_MAX; i++) {
            long movedBytes = move(decision, survivors.queueNo(), survivors.offset(), known.before());
            if (movedBytes < 0) {
                return;
            }
            bytes += movedBytes;
            atSurvivor = survivors.advance();
        }
    }

    /**
     * Returns the bytes moved; 0 if the message need not or cannot be moved; -1 to retry later (disk full or read
     * error).
     */
    private long move(Decision decision, int queueNo, long offset, long before) {
        boolean isThere = decision.state().topics().isCompacted(queueNo)
                && log.queues().copy(queueNo, offset, 1, entry) == 1
                && entry.firstOffset() == offset
                && !entry.isHole(0)
                && entry.position(0) < before;
        if (!isThere) {
            return 0;
        }
        int size = entry.size(0);
        if (!log.hasRoom(
                CommandLimits.messageBytes(size, MessageCopier.KEYS_MAX + 1 + FormerPosition.KEYS_MAX), true)) {
            return -1;
        }
        Reading reading = log.reader()
                .readEntry(
                        entry,
                        0,
                        (buffer, index, length, itsOffset) -> {
                            decision.move(message(buffer, index, length, queueNo), queueNo);
                            return true;
                        },
                        scratch);
        if (reading == Reading.UNREADABLE && isTriedAgain(decision.nowMs())) {
            return -1;
        }
        if (reading == Reading.READ) {
            triedUntilMs = 0;
            return size;
        }
        return 0;
    }

    private boolean isTriedAgain(long nowMs) {
        if (triedUntilMs == 0) {
            triedUntilMs = nowMs + TRIED_MS_MAX;
        }
        tryAgainMs = nowMs + TRY_AGAIN_MS;
        return nowMs < triedUntilMs;
    }

    private EncodedMessage message(DirectBuffer buffer, int index, int length, int queueNo) {
        record.wrap(buffer, index, length);
        long[] keyHashes = FormerPosition.with(copier.keyHashes(record), record);
        String key = CompactionKey.of(record);
        if (key != null) {
            keyHashes = CompactionKey.with(keyHashes, CompactionKey.hash(queueNo, key));
        }
        return new EncodedMessage(buffer, index, length, entry.tagHash(0), keyHashes);
    }
}
