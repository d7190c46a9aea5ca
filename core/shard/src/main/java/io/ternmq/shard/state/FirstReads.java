package io.ternmq.shard.state;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;

/**
 * Tells whether a group's first commit in a queue follows a read of its first message, or only marks a start behind it.
 * The commit cannot tell, and a Kafka fetch names no group. But a consumer asks for its group's offset before it reads,
 * so only the reads after such a request count. If the group never asks, any read does. Thread-safe.
 *
 * <p>The evidence is in memory, so a change of leader before the commit makes it a late start, which keeps the
 * messages.
 */
public final class FirstReads {
    /** After so long, a consumer that reads elsewhere in the queue is not the one that reads its first message. */
    private static final long START_MS_MAX = 60_000;

    private static final long NEVER = Long.MIN_VALUE;

    private final Map<Integer, Reads> byQueueNo = new ConcurrentHashMap<>();

    /** By queue number: its end when a consumer last started there without an offset. Shard thread only. */
    private final Map<Integer, Long> endsAtStart = new HashMap<>();

    private record Reads(long askedMs, boolean isReadBehindFirst, boolean isFirstRead) {
        static final Reads NONE = new Reads(NEVER, false, false);
    }

    /** Call when a consumer learns that its group has no offset in the queue. Shard thread only. */
    public void onNoOffset(int queueNo, long endOffset, long nowMs) {
        endsAtStart.put(queueNo, endOffset);
        byQueueNo.compute(
                queueNo,
                (no, known) -> new Reads(nowMs, false, known != null && known.askedMs != NEVER && known.isFirstRead));
    }

    /** @param isAtFirst whether the read begins at the queue's first message */
    public void onRead(int queueNo, boolean isAtFirst, long nowMs) {
        Reads known = byQueueNo.getOrDefault(queueNo, Reads.NONE);
        if (known.isFirstRead) {
            return;
        }
        if (isAtFirst && !(known.isReadBehindFirst && nowMs - known.askedMs > START_MS_MAX)) {
            byQueueNo.put(queueNo, new Reads(known.askedMs, false, true));
        } else if (!isAtFirst && known.askedMs != NEVER && !known.isReadBehindFirst) {
            byQueueNo.replace(queueNo, known, new Reads(known.askedMs, true, false));
        }
    }

    /** Call for a group's first commit in the queue. Returns whether its first message has been read. */
    public boolean take(int queueNo) {
        Reads known = byQueueNo.remove(queueNo);
        return known != null && known.isFirstRead;
    }

    /**
     * Returns whether messages have arrived since a consumer last started without an offset, or else since the first
     * call. Until then, a consumer that has started at the end may have nothing to commit. Shard thread only.
     */
    public boolean hasGrown(int queueNo, long endOffset) {
        return endsAtStart.computeIfAbsent(queueNo, no -> endOffset) < endOffset;
    }

    /** Returns whether a consumer without an offset may have started at this end. Shard thread only. */
    public boolean mayHaveStartedAt(int queueNo, long endOffset) {
        Reads known = byQueueNo.getOrDefault(queueNo, Reads.NONE);
        return known.askedMs != NEVER && !known.isFirstRead && !hasGrown(queueNo, endOffset);
    }

    /** Forgets the queues that no longer exist. Shard thread only. */
    public void retain(IntPredicate isLive) {
        byQueueNo.keySet().removeIf(queueNo -> !isLive.test(queueNo));
        endsAtStart.keySet().removeIf(queueNo -> !isLive.test(queueNo));
    }
}
