package io.ternmq.shard.transaction;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.copy.Relocator;
import io.ternmq.shard.record.HalfCarried;
import io.ternmq.shard.record.HalfDecided;
import io.ternmq.shard.record.HalfMessage;
import io.ternmq.shard.state.ShardState;
import java.util.Objects;
import java.util.function.Consumer;
import org.agrona.collections.LongArrayList;

/**
 * Copies pending half messages to the end of the log before retention deletes the part that holds them. Shard thread
 * only.
 */
final class HalfMessageRelocator implements Relocator {
    /** Limits per command; the last copy may exceed the byte limit. */
    private static final int COUNT_MAX = 64;

    private static final long BYTES_MAX = 256 * 1024;
    /** Retry interval and timeout for read errors; after the timeout the message is lost. */
    private static final long RETRY_INTERVAL_MS = 1_000;

    private static final long RETRY_TIMEOUT_MS = 60_000;

    private final ShardState state;
    private final HalfMessageCopier copier;
    private final LostHalfMessageListener lost;
    private final long begin;
    /**
     * The ids of the half messages that the last scan found before {@link #scannedBefore}. Some of their transactions
     * may have ended since the scan, but no new half message can appear before that position.
     */
    private LongArrayList waiting = new LongArrayList();

    private int next;
    private long scannedBefore = -1;
    /** The next retry time and the retry deadline after a read error; 0 if there was none. */
    private long nextRetryMs;

    private long retryDeadlineMs;

    /** @param begin earlier half messages stay where they are */
    HalfMessageRelocator(ShardState state, HalfMessageCopier copier, LostHalfMessageListener lost, long begin) {
        this.begin = begin;
        this.state = state;
        this.copier = copier;
        this.lost = lost;
    }

    @Override
    public boolean relocate(long before, Consumer<Command> executor) {
        if (before != scannedBefore) {
            waiting = state.halfMessages().idsIn(begin, before);
            next = 0;
            scannedBefore = before;
        }
        if (next == waiting.size()) {
            return true;
        }
        int first = next;
        Command command = new InternalCommand(this::decide);
        executor.accept(command);
        if (command.isRejected()) {
            next = first; // nothing was written
        }
        return false;
    }

    private void decide(Decision decision) {
        if (decision.nowMs() < nextRetryMs || !decision.hasSpace(Decision.RECORDS_BYTES)) {
            return;
        }
        long bytes = 0;
        for (int i = 0; i < COUNT_MAX && next < waiting.size() && bytes < BYTES_MAX; i++) {
            HalfMessage half = decision.state().halfMessages().get(waiting.getLong(next));
            long copiedBytes = half == null ? 0 : relocate(half, decision);
            if (copiedBytes < 0) {
                return;
            }
            bytes += copiedBytes;
            next++;
        }
    }

    /** Returns the bytes copied, or -1 to retry later (disk full or read error). */
    private long relocate(HalfMessage half, Decision decision) {
        EncodedMessage copy = copier.relocated(half);
        if (copy == null && copier.isUnreadable() && shouldRetry(decision.nowMs())) {
            return -1;
        }
        retryDeadlineMs = 0;
        if (copy == null) {
            lost.lost(half.position(), half.producerGroup());
            decision.append(new HalfDecided(half.id(), HalfDecided.Fate.LOST));
            decision.discarded(DiscardReason.UNREADABLE, 1);
            return 0;
        }
        if (!decision.hasSpace(copy.logBytes() + Decision.RECORDS_BYTES)) {
            return -1;
        }
        int queueNo = Objects.requireNonNull(decision.state().topics().get(Names.HALF_TOPIC))
                .queueNo(0);
        decision.append(copy, queueNo);
        decision.append(new HalfCarried(half.id(), copy.position()));
        return copy.length();
    }

    private boolean shouldRetry(long nowMs) {
        if (retryDeadlineMs == 0) {
            retryDeadlineMs = nowMs + RETRY_TIMEOUT_MS;
        }
        nextRetryMs = nowMs + RETRY_INTERVAL_MS;
        return nowMs < retryDeadlineMs;
    }
}
