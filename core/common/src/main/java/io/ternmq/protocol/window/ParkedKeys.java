package io.ternmq.protocol.window;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Prevents head-of-line blocking between the ordering keys of one group and partition. A group tracks a bounded window
 * of unacknowledged messages, which one stuck or slow key can fill. Such a key is <em>parked</em>: its first messages
 * stay in the window, and all later ones are reduced to a range of offsets. When the key has no message left in the
 * window, a {@link Scan} of the log finds its next ones.
 * <pre>
 *   log      a a b a a c a a a b a c
 *   window   a a b     c       b   c
 *   parked         └───── a ─────┘
 * </pre>
 * Parked messages are read again, so ordering keys are parked only while the window {@linkplain #isStalled stalls}. A
 * fair group also parks the backlogs of its fair keys, as {@link FairReadAhead} decides.
 *
 * <p>A parked key costs its range and nothing else: it needs no place in the window, and no work until an event
 * {@linkplain #wake wakes} it. Not thread-safe.
 */
public final class ParkedKeys {
    /** The most keys whose ranges fit into one record of the log, beside the messages of a full window. */
    public static final int KEYS_MAX = 25_000;

    /** How many messages of a key stay in the window when it is parked, unless the window needs their places. */
    public static final int KEPT_COUNT = 8;

    /** A full window stalls if it advances by less than its size in this time. */
    public static final long STALL_MS = 1_000;

    /** The offset that stands for "none". */
    public static final long NONE = Long.MAX_VALUE;

    private static final int REFILL_MAX = 1_024;

    /** The free room is divided among at most this many keys. More of them take turns. */
    private static final int SHARES_MAX = 1_024;

    private static final Comparator<ParkedKey> BY_OFFSET =
            Comparator.comparingLong(ParkedKey::fromOffset).thenComparingLong(ParkedKey::key);

    private final IntSupplier keysMax;
    private final LongConsumer onUnparked;

    /** A key keeps its index as long as it can, so that a record needs to list only what has changed. */
    private final List<ParkedKey> ranges = new ArrayList<>();

    private final Map<Long, Integer> indexByKey = new HashMap<>();

    /** Only the key and the first offset of the elements of these two sets are up to date. */
    private final NavigableSet<ParkedKey> byOffset = new TreeSet<>(BY_OFFSET);

    private final NavigableSet<ParkedKey> wokenByOffset = new TreeSet<>(BY_OFFSET);

    /** The keys that may need a refill, the longest waiting first. */
    private final Set<Long> woken = new LinkedHashSet<>();

    private String header = "";
    private int oddKeyCount;
    private long messageCount;
    private long restCount;
    private long stallDeadlineMs;
    private long stallEndOffset;

    /** @param onUnparked gets each key whose last parked message has left */
    ParkedKeys(IntSupplier keysMax, LongConsumer onUnparked) {
        this.keysMax = keysMax;
        this.onUnparked = onUnparked;
    }

    /** For ranges that belong to no window. */
    ParkedKeys() {
        this(() -> KEYS_MAX, key -> {});
    }

    /**
     * Returns the header whose values are part of the {@linkplain DeliveryKeys hashes}, or empty. It must be stored with the
     * parked keys, because their messages could not be found by another one.
     */
    public String header() {
        return header;
    }

    /** Sets the header. Has no effect while keys are parked. */
    void setHeader(String newHeader) {
        header = isEmpty() ? newHeader : header;
    }

    /** Returns whether a hash is that of a header's value, and not that of an ordering key. */
    boolean isBacklogKey(long key) {
        return !header.isEmpty() && (key & 1) == 1;
    }

    boolean hasBacklogKeys() {
        return !header.isEmpty() && oddKeyCount > 0;
    }

    boolean hasChainKeys() {
        return keyCount() > (header.isEmpty() ? 0 : oddKeyCount);
    }

    private @Nullable ParkedKey get(long key) {
        Integer index = isEmpty() ? null : indexByKey.get(key);
        return index == null ? null : ranges.get(index);
    }

    public boolean contains(DeliveryKeys keys, long offset) {
        return contains(keys.backlogKey(), offset) || contains(keys.chainKey(), offset);
    }

    private boolean contains(long key, long offset) {
        ParkedKey parked = get(key);
        return parked != null && parked.contains(key, offset);
    }

    /** Parks the same messages by another header, and returns the former ranges. */
    ParkedKeys replace(String newHeader, List<ParkedKey> newRanges) {
        var former = new ParkedKeys();
        former.header = header;
        all().forEach(former::put);
        var _ = dropBefore(NONE);
        header = newHeader;
        newRanges.forEach(range -> put(range.within(former.firstOffset(), NONE)));
        return former;
    }

    public int keyCount() {
        return ranges.size();
    }

    int keysMax() {
        return keysMax.getAsInt();
    }

    /** Parks one message of a key, and returns whether the limit has allowed that. */
    boolean parkFrom(long key, long offset) {
        return park(new ParkedKey(key, offset, offset + 1, 1));
    }

    /** Parks the last messages that a key has in the window, and returns whether the limit has allowed that. */
    boolean park(ParkedKey tail) {
        ParkedKey later = get(tail.key());
        if (later != null) {
            put(new ParkedKey(
                    tail.key(),
                    Math.min(tail.fromOffset(), later.fromOffset()),
                    Math.max(tail.endOffset(), later.endOffset()),
                    tail.count() + later.count()));
            return true;
        }
        if (keyCount() >= keysMax()) {
            return false;
        }
        put(tail);
        return true;
    }

    /** Parks a message if it follows parked messages of its key, and returns whether it does. */
    boolean append(long key, long offset) {
        ParkedKey parked = get(key);
        if (parked == null || offset < parked.fromOffset()) {
            return false;
        }
        if (offset >= parked.endOffset()) {
            put(new ParkedKey(key, parked.fromOffset(), offset + 1, parked.count() + 1));
        }
        return true;
    }

    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    public List<ParkedKey> all() {
        return List.copyOf(ranges);
    }

    /** Returns the number of all parked messages. */
    public long messageCount() {
        return messageCount;
    }

    /** Returns the number of the key's parked messages. */
    public long count(long key) {
        ParkedKey parked = get(key);
        return parked == null ? 0 : parked.count();
    }

    /** Returns an offset before which nothing is parked, or {@link #NONE}. */
    public long firstOffset() {
        return isEmpty() ? NONE : byOffset.first().fromOffset();
    }

    /**
     * Returns whether keys should be parked. Call when the window is full and has nothing to deliver, and again at
     * {@link #stallDeadlineMs}.
     *
     * @param nextOffset the end of the window
     */
    public boolean isStalled(long nowMs, long nextOffset, int windowCount) {
        if (nowMs < stallDeadlineMs) {
            return false;
        }
        boolean isStalled = nextOffset < stallEndOffset;
        stallDeadlineMs = nowMs + STALL_MS;
        stallEndOffset = nextOffset + windowCount;
        return isStalled;
    }

    public long stallDeadlineMs() {
        return stallDeadlineMs;
    }

    /** Replaces what is parked of a key. */
    public void put(ParkedKey parked) {
        Integer index = indexByKey.get(parked.key());
        if (index != null && parked.isEmpty()) {
            remove(index);
        } else if (index != null) {
            ParkedKey before = ranges.set(index, parked);
            messageCount += parked.count() - before.count();
            if (before.fromOffset() != parked.fromOffset()) {
                byOffset.remove(before);
                byOffset.add(parked);
                if (wokenByOffset.remove(before)) {
                    wokenByOffset.add(parked);
                }
            }
        } else if (!parked.isEmpty()) {
            indexByKey.put(parked.key(), ranges.size());
            ranges.add(parked);
            byOffset.add(parked);
            messageCount += parked.count();
            oddKeyCount += (int) (parked.key() & 1);
            wake(parked.key());
        }
    }

    private void remove(int index) {
        ParkedKey removed = ranges.get(index);
        ParkedKey last = ranges.remove(ranges.size() - 1);
        if (index < ranges.size()) {
            ranges.set(index, last);
            indexByKey.put(last.key(), index);
        }
        indexByKey.remove(removed.key());
        byOffset.remove(removed);
        rest(removed);
        messageCount -= removed.count();
        oddKeyCount -= (int) (removed.key() & 1);
        onUnparked.accept(removed.key());
    }

    /** Forgets the messages before the offset, and returns whether there may have been any. */
    public boolean dropBefore(long offset) {
        boolean hasAny = firstOffset() < offset;
        while (firstOffset() < offset) {
            put(current(byOffset.first()).within(offset, NONE));
        }
        return hasAny;
    }

    private ParkedKey current(ParkedKey outdated) {
        return Objects.requireNonNull(get(outdated.key()));
    }

    /** Notes that a key, if it is parked, may now need a refill. */
    void wake(long key) {
        ParkedKey parked = get(key);
        if (parked != null && woken.add(key)) {
            wokenByOffset.add(parked);
        }
    }

    void wakeAll() {
        ranges.forEach(parked -> wake(parked.key()));
    }

    /** Counts the keys that have come to rest. While it stays the same, waking a key again has no effect. */
    long restCount() {
        return restCount;
    }

    private void rest(ParkedKey parked) {
        restCount++;
        woken.remove(parked.key());
        wokenByOffset.remove(parked);
    }

    boolean hasWoken() {
        return !woken.isEmpty();
    }

    /**
     * Returns the first offset of a woken key that needs a refill, or {@link #NONE}. A key that needs none rests until it is
     * woken again.
     *
     * @param isOldest whether to choose the key with the oldest message, instead of the one that has waited longest
     */
    long refillOffset(LongPredicate needsRefill, boolean isOldest) {
        while (hasWoken()) {
            ParkedKey next = isOldest
                    ? wokenByOffset.first()
                    : Objects.requireNonNull(get(woken.iterator().next()));
            if (needsRefill.test(next.key())) {
                return next.fromOffset();
            }
            rest(next);
        }
        return NONE;
    }

    /** Sends the key that has waited longest to the end of the line. */
    void rotate() {
        if (hasWoken()) {
            requeue(woken.iterator().next());
        }
    }

    private void requeue(long key) {
        if (woken.remove(key)) {
            woken.add(key);
        }
    }

    /** Returns how many messages each parked key may have in the window. Half of the free room is for other keys. */
    int share(int freeCount) {
        return Math.max(1, Math.min(REFILL_MAX, freeCount / 2 / Math.max(1, Math.min(SHARES_MAX, keyCount()))));
    }

    /** Starts a scan. Until it has ended, only the message that it is about to see may be parked. */
    Scan scan(long fromOffset, LongPredicate room) {
        return new Scan(fromOffset, room);
    }

    /** One pass over consecutive messages. It serves every key that has no parked message before them. */
    final class Scan {
        private final long fromOffset;
        private final LongPredicate room;

        /** The keys that have left a message behind. */
        private final Set<Long> full = new HashSet<>();

        private Scan(long fromOffset, LongPredicate room) {
            this.fromOffset = fromOffset;
            this.room = room;
        }

        /** Returns whether the caller must add the message to the window. Call for every message, in order. */
        boolean unpark(long key, long offset) {
            ParkedKey parked = get(key);
            if (parked == null
                    || !parked.contains(key, offset)
                    || parked.fromOffset() < fromOffset
                    || full.contains(key)) {
                return false;
            }
            boolean hasRoom = room.test(key);
            if (hasRoom) {
                put(new ParkedKey(key, offset + 1, parked.endOffset(), parked.count() - 1));
                requeue(key);
            } else {
                put(parked.within(offset, NONE));
                full.add(key);
            }
            return hasRoom;
        }

        /** Returns whether a key that still has room may have a message at the offset. */
        boolean needs(long offset) {
            for (ParkedKey each : startingBefore(offset + 1).descendingSet()) {
                if (!full.contains(each.key()) && contains(each.key(), offset)) {
                    return true;
                }
            }
            return false;
        }

        /** @param endOffset the offset after the last scanned message */
        void end(long endOffset) {
            for (ParkedKey each : List.copyOf(startingBefore(endOffset))) {
                if (!full.contains(each.key())) {
                    put(current(each).within(endOffset, NONE));
                }
            }
        }

        private NavigableSet<ParkedKey> startingBefore(long endOffset) {
            return byOffset.subSet(bound(fromOffset), true, bound(Math.max(fromOffset, endOffset)), false);
        }

        private static ParkedKey bound(long offset) {
            return new ParkedKey(Long.MIN_VALUE, offset, offset, 0);
        }
    }
}
