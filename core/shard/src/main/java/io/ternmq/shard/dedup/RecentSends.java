package io.ternmq.shard.dedup;

import io.ternmq.protocol.batch.BatchTrailer;
import io.ternmq.protocol.batch.StoredBatch;
import io.ternmq.protocol.message.KeyHash;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.UniqueKeyLocator;
import io.ternmq.protocol.message.UniqueKeys;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A ring buffer of the log positions of recent messages, indexed by a hash of unique key and body. Leaders and
 * followers both maintain it. The buffer is allocated in pages, and a page is freed once its sends are too old to be
 * retried. Memory use therefore follows the send rate. Not thread-safe.
 * <pre>
 *   newest[bucket] ─► send number ─► earlierBy[slot] ─► previous send in the bucket ─► …
 * </pre>
 */
public final class RecentSends {
    static final int NONE = -1;

    /** The sender number of messages stored by another node. */
    static final int OTHER_NODE = 0;

    /** The hash of a message without a unique key. */
    static final long NO_HASH = 0;

    private static final int HEAP_BYTES_PER_SEND = 512;
    private static final int COUNT_MIN = 1 << 10;
    private static final int COUNT_MAX = 1 << 22;
    private static final int SENDS_PER_PAGE = 1 << 10;
    private static final long BODY_MIX = 0x9E3779B97F4A7C15L;

    private static final class Page {
        final long[] hashes;
        final long[] positions;
        final int[] senders;

        /**
         * The low 32 bits of each message's born timestamp. That is enough, because the timestamps being compared are
         * close together.
         */
        final int[] sentMs;

        final int[] earlierBy;
        long lastStoredMs;

        Page(int count) {
            hashes = new long[count];
            positions = new long[count];
            senders = new int[count];
            sentMs = new int[count];
            earlierBy = new int[count];
        }
    }

    private final @Nullable Page[] pages;
    private final int pageShift;
    private final int pageMask;

    /**
     * For each hash bucket, the low 32 bits of the sequence number of its newest send. After 2^32 further sends, a
     * stale value may point to a send in another bucket. That is harmless, because the hash of that send will not
     * match.
     */
    private final int[] newest;

    private final int mask;
    private final MessageRecord record = new MessageRecord();
    private final UniqueKeyLocator keys = new UniqueKeyLocator();
    private long count;
    private boolean hasBatches;

    /** Sends before this number have expired. */
    private long oldest = 1;

    private @Nullable Page spare;
    private int lastSender = OTHER_NODE;

    /** @param countMax the capacity; a power of two */
    RecentSends(int countMax) {
        if (Integer.bitCount(countMax) != 1) {
            throw new IllegalArgumentException("countMax: " + countMax + " (expected: a power of two)");
        }
        int perPage = Math.min(countMax, SENDS_PER_PAGE);
        pages = new Page[countMax / perPage];
        pageShift = Integer.numberOfTrailingZeros(perPage);
        pageMask = perPage - 1;
        newest = new int[countMax];
        mask = countMax - 1;
    }

    /** Creates an instance sized for the heap: at most one 32-byte entry per 512 bytes of heap. */
    public static RecentSends forHeap(long heapBytes) {
        long count = Math.max(COUNT_MIN, Math.min(COUNT_MAX, heapBytes / HEAP_BYTES_PER_SEND));
        return new RecentSends((int) Long.highestOneBit(count));
    }

    /** Adds a message that was replicated from another node or replayed at startup. */
    public void add(DirectBuffer buffer, int index, int length, long position) {
        record.wrap(buffer, index, length);
        if (record.isBatch()) {
            BatchTrailer trailer = StoredBatch.trailer(record);
            if (trailer != null) {
                addBatch(idHashes(trailer), position, OTHER_NODE, record.bornTimestamp(), record.storeTimestamp());
            }
            return;
        }
        int properties = record.propertiesIndex();
        if (keys.locate(buffer, properties, index + length - properties)) { // the properties are the last field
            add(
                    hash(buffer, index, keys.keyIndex(), keys.keyLength()),
                    position,
                    OTHER_NODE,
                    record.bornTimestamp(),
                    record.storeTimestamp());
        }
    }

    void add(long hash, long position, int sender, long bornMs, long storedMs) {
        count++;
        int slot = (int) count & mask;
        int i = slot & pageMask;
        if (i == 0 || count == 1) {
            beginPage(storedMs);
        }
        Page page = page(slot);
        int bucket = bucket(hash);
        int distance = (int) count - newest[bucket];
        page.hashes[i] = hash;
        page.positions[i] = position;
        page.senders[i] = sender;
        page.sentMs[i] = (int) bornMs;
        page.earlierBy[i] = distance > 0 ? distance : Integer.MAX_VALUE;
        page.lastStoredMs = storedMs;
        newest[bucket] = (int) count;
    }

    /** The messages of a batch are hashed without their bodies, so that a follower need not decompress it. */
    void addBatch(long[] idHashes, long position, int sender, long bornMs, long storedMs) {
        hasBatches = true;
        for (int i = 0; i < idHashes.length; i++) {
            add(idHashes[i], position + i, sender, bornMs, storedMs);
        }
    }

    boolean hasBatches() {
        return hasBatches;
    }

    private void beginPage(long nowMs) {
        oldest = Math.max(oldest, count - mask - 1);
        while (oldest < count && page((int) oldest & mask).lastStoredMs < nowMs - RetriedSends.WINDOW_MS) {
            int expired = ((int) oldest & mask) >>> pageShift;
            spare = pages[expired];
            pages[expired] = null;
            oldest = (oldest | pageMask) + 1;
        }
        int next = ((int) count & mask) >>> pageShift;
        if (pages[next] == null) {
            pages[next] = spare == null ? new Page(pageMask + 1) : spare;
            spare = null;
        }
    }

    private Page page(int slot) {
        return Objects.requireNonNull(pages[slot >>> pageShift]);
    }

    /** Returns how many sends fit into the pages that are allocated now. */
    int allocatedCount() {
        return (int) Arrays.stream(pages).filter(Objects::nonNull).count() << pageShift;
    }

    /**
     * Iterates over the messages with a hash, newest first.
     *
     * @param after the previous result, or {@link #NONE} to start
     * @return the next slot, or {@link #NONE}
     */
    int find(long hash, int after) {
        long number = after == NONE
                ? count - Integer.toUnsignedLong((int) count - newest[bucket(hash)])
                : number(after) - page(after).earlierBy[after & pageMask];
        while (number >= oldest && number >= count - mask) {
            int slot = (int) number & mask;
            Page page = page(slot);
            if (page.hashes[slot & pageMask] == hash) {
                return slot;
            }
            number -= page.earlierBy[slot & pageMask];
        }
        return NONE;
    }

    private long number(int slot) {
        return count - (((int) count - slot) & mask);
    }

    private int bucket(long hash) {
        return (int) (hash ^ (hash >>> Integer.SIZE)) & mask;
    }

    long hashAt(int slot) {
        return page(slot).hashes[slot & pageMask];
    }

    long position(int slot) {
        return page(slot).positions[slot & pageMask];
    }

    int sender(int slot) {
        return page(slot).senders[slot & pageMask];
    }

    /**
     * Returns whether a send with the given born timestamp was overtaken by the send in the slot, that is, whether it
     * was created earlier.
     */
    boolean isOvertaken(int slot, long bornMs) {
        return (int) bornMs - page(slot).sentMs[slot & pageMask] < 0;
    }

    /** Records that the message was acknowledged again, to the given sender. */
    void markAcknowledged(int slot, int sender, long bornMs) {
        page(slot).senders[slot & pageMask] = sender;
        page(slot).sentMs[slot & pageMask] = (int) bornMs;
    }

    /** Returns a new sender number. This process never reuses one, even after a leader change. */
    int newSender() {
        return ++lastSender;
    }

    /**
     * Hashes a message's unique key and body, independently of the queue that holds it.
     *
     * @param index the record's index in the buffer
     * @param keyIndex the unique key's index in the buffer
     */
    static long hash(DirectBuffer buffer, int index, int keyIndex, int keyLength) {
        int crc = buffer.getInt(index + MessageRecordLayout.BODY_CRC, ByteOrder.BIG_ENDIAN);
        long hash = toggleBody(KeyHash.of(0, buffer, keyIndex, keyLength), crc);
        return hash == NO_HASH ? 1 : hash;
    }

    /** Adds a body's checksum to the hash of an id, or removes it again. */
    static long toggleBody(long hash, int bodyCrc) {
        return hash ^ (bodyCrc * BODY_MIX);
    }

    static long[] idHashes(BatchTrailer trailer) {
        byte[] id = new byte[UniqueKeys.LENGTH];
        var view = new UnsafeBuffer(id);
        long[] hashes = new long[trailer.count()];
        for (int i = 0; i < hashes.length; i++) {
            trailer.writeId(i, id);
            hashes[i] = KeyHash.of(0, view, 0, id.length);
        }
        return hashes;
    }
}
