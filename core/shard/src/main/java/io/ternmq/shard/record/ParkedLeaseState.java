package io.ternmq.shard.record;

import io.ternmq.protocol.window.ParkedKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A {@link QueueLeaseState} with its parked keys decoded.
 *
 * <p>While keys are parked, the stored next offset is the first parked offset, and everything beyond it is stored as
 * in-flight entries with negative offsets. A version without parking closes those entries and redelivers from the first
 * parked offset, so it loses nothing.
 * <pre>
 *   entry offset     content
 *   -1 - n           the in-flight message at offset n
 *   -2^62            in visibleMs: the actual next offset; in attempts: the length of the header's name
 *   -2^62 + 1 ...    in visibleMs, one entry for each character of that name; then five entries for each key: hash
 *                    (high and low 32 bits), from, end, count
 * </pre>
 *
 * @param nextOffset lower offsets are acknowledged, unless they are in flight or parked
 * @param open the in-flight messages. Entries that a version without parking has outdated keep their negative offsets
 * @param header the header by which a fair group has parked its keys, or empty
 */
public record ParkedLeaseState(long nextOffset, List<InFlightMessage> open, List<ParkedKey> parked, String header) {
    /** The offset of the entry that a state has only while keys are parked. */
    public static final long HEADER_OFFSET = -(1L << 62);

    public static final int ENTRIES_PER_KEY = 5;

    private static final long LOW_BITS = 0xffff_ffffL;

    /** @param stored with its entries in offset order */
    public static ParkedLeaseState of(QueueLeaseState stored) {
        List<InFlightMessage> entries = stored.open();
        if (entries.isEmpty()
                || entries.get(0).offset() != HEADER_OFFSET
                || entries.get(entries.size() - 1).offset() >= stored.nextOffset()) {
            return new ParkedLeaseState(stored.nextOffset(), entries, List.of(), "");
        }
        long[] values = entries.stream()
                .takeWhile(entry -> isKeyEntry(entry.offset()))
                .mapToLong(InFlightMessage::visibleMs)
                .toArray();
        List<ParkedKey> parked = new ArrayList<>();
        StringBuilder header = new StringBuilder();
        for (int i = 1; i <= entries.get(0).attempts(); i++) {
            header.append((char) values[i]);
        }
        for (int i = 1 + header.length(); i < values.length; i += ENTRIES_PER_KEY) {
            long key = (values[i] << Integer.SIZE) | values[i + 1];
            parked.add(new ParkedKey(key, values[i + 2], values[i + 3], values[i + 4]));
        }
        List<InFlightMessage> open = entries.stream()
                .skip(values.length)
                .map(entry -> new InFlightMessage(messageOffset(entry.offset()), entry.attempts(), entry.visibleMs()))
                .sorted(Comparator.comparingLong(InFlightMessage::offset))
                .toList();
        return new ParkedLeaseState(values[0], open, parked, header.toString());
    }

    /** Returns the number of entries that describe the parked keys. */
    public static int entryCount(List<ParkedKey> parked, String header) {
        return parked.isEmpty() ? 0 : 1 + header.length() + ENTRIES_PER_KEY * parked.size();
    }

    /**
     * Returns the entries that describe the parked keys, without those that are stored already.
     *
     * @param stored the keys that are stored under the same header
     */
    public static List<InFlightMessage> changedEntries(
            long nextOffset, List<ParkedKey> parked, String header, List<ParkedKey> stored) {
        List<InFlightMessage> entries = new ArrayList<>();
        if (!parked.isEmpty()) {
            entries.add(new InFlightMessage(HEADER_OFFSET, header.length(), nextOffset));
        }
        for (int i = 0; !parked.isEmpty() && stored.isEmpty() && i < header.length(); i++) {
            entries.add(new InFlightMessage(HEADER_OFFSET + 1 + i, 0, header.charAt(i)));
        }
        for (int i = 0; i < parked.size(); i++) {
            if (i < stored.size() && parked.get(i).equals(stored.get(i))) {
                continue;
            }
            long[] values = values(parked.get(i));
            long[] before = i < stored.size() ? values(stored.get(i)) : null;
            long offset = HEADER_OFFSET + 1 + header.length() + (long) ENTRIES_PER_KEY * i;
            for (int n = 0; n < ENTRIES_PER_KEY; n++) {
                if (before == null || before[n] != values[n]) {
                    entries.add(new InFlightMessage(offset + n, 0, values[n]));
                }
            }
        }
        return entries;
    }

    private static long[] values(ParkedKey key) {
        return new long[] {
            key.key() >>> Integer.SIZE, key.key() & LOW_BITS, key.fromOffset(), key.endOffset(), key.count()
        };
    }

    /** Returns whether an entry describes parked keys, and is no message. */
    public static boolean isKeyEntry(long entryOffset) {
        return entryOffset < HEADER_OFFSET / 2;
    }

    public static long entryOffset(long messageOffset, long firstParkedOffset) {
        return messageOffset < firstParkedOffset ? messageOffset : -1 - messageOffset;
    }

    private static long messageOffset(long entryOffset) {
        return entryOffset >= 0 ? entryOffset : -1 - entryOffset;
    }

    public long parkedCount() {
        return parked.stream().mapToLong(ParkedKey::count).sum();
    }
}
