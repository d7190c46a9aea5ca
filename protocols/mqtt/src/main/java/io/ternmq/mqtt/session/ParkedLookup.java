package io.ternmq.mqtt.session;

import io.ternmq.mqtt.topic.FilterSketch;
import io.ternmq.pubsub.LocalReads;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the {@link ParkedReference}s of parked sessions in the key index. Sessions with the same filter share one
 * lookup. Blocks, so it must run on a reader thread.
 */
final class ParkedLookup {

    private static final int CACHED_POSITIONS_MAX = 200_000;

    /**
     * The lookup starts this long before the time when the session was moved to disk (parked). A message reference may
     * have been timestamped before that time but committed after it.
     */
    private static final long TIME_MARGIN_MS = 60_000;

    private final LocalReads reads;
    /** Bounds the memory of one lookup, however high {@link SessionLimits#messagesMax} is. */
    private final int positionsMax;

    private final int countMax;
    private final long fromMs;
    private final long lowestPosition;
    private final Map<Long, long[]> byKey = new HashMap<>();
    private long cachedCount;
    private boolean isComplete = true;

    /**
     * @param sinceMs no later than any of the sessions was moved to disk
     * @param lowestPosition the lowest position from which a reference is needed
     */
    ParkedLookup(LocalReads reads, SessionLimits limits, long sinceMs, long lowestPosition) {
        this.reads = reads;
        this.positionsMax = Math.clamp(limits.memoryBytesMax() / Long.BYTES, 1, Integer.MAX_VALUE - 1);
        // One more than the limit, so that the resumed queue reports an overflow.
        this.countMax = (int) Math.min(positionsMax, limits.messagesMax()) + 1;
        this.fromMs = sinceMs - TIME_MARGIN_MS;
        this.lowestPosition = lowestPosition;
    }

    /** Counts the references that each of the sessions, of which there must be one, has got since it was parked. */
    static int[] count(LocalReads reads, SessionLimits limits, List<ParkedSession> sessions) {
        ParkedLookup lookup = new ParkedLookup(
                reads,
                limits,
                sessions.stream().mapToLong(ParkedSession::sinceMs).min().orElseThrow(),
                sessions.stream().mapToLong(ParkedSession::position).min().orElseThrow());
        return sessions.stream()
                .mapToInt(session -> lookup.positions(session, session.position()).length)
                .toArray();
    }

    /** Returns the log positions of a session's newest references from {@code fromPosition} on, in ascending order. */
    long[] positions(ParkedSession session, long fromPosition) {
        long[] own = {};
        for (String filter : session.queueingFilters()) {
            long[] all = merge(own, find(FilterSketch.key(filter), countMax), fromPosition);
            isComplete &= all.length <= positionsMax;
            own = all.length > countMax ? Arrays.copyOfRange(all, all.length - countMax, all.length) : all;
        }
        // References under ANY_KEY may all be for other sessions, so they do not count toward this session's limit.
        return merge(own, find(ParkedReference.ANY_KEY, positionsMax), fromPosition);
    }

    /** Returns false if {@link #positions} may have left out references that no limit drops. */
    boolean isComplete() {
        return isComplete;
    }

    private long[] find(long key, int foundMax) {
        long[] found = byKey.get(key);
        if (found == null) {
            LocalReads.Positions positions =
                    reads.positions(ParkedReference.TOPIC, key, fromMs, lowestPosition, foundMax);
            found = positions.found().toLongArray();
            boolean exceedsLimit = foundMax < positionsMax && found.length >= foundMax;
            isComplete &= positions.isComplete() || exceedsLimit;
            Arrays.sort(found);
            if (cachedCount + found.length <= CACHED_POSITIONS_MAX) {
                cachedCount += found.length;
                byKey.put(key, found);
            }
        }
        return found;
    }

    /** Returns the distinct positions of both ascending arrays, from the given one on. */
    private static long[] merge(long[] known, long[] more, long fromPosition) {
        if (more.length == 0) {
            return known;
        }
        long[] all = new long[known.length + more.length];
        int count = 0;
        for (int i = 0, j = 0; i + j < all.length; ) {
            long position = j == more.length || (i < known.length && known[i] <= more[j]) ? known[i++] : more[j++];
            if (position >= fromPosition && (count == 0 || position != all[count - 1])) {
                all[count++] = position;
            }
        }
        return Arrays.copyOf(all, count);
    }
}
