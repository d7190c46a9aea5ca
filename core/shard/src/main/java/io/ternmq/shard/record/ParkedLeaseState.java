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
                .takeWhile(entry -> entry.offset() < HEADER_OFFSET / 2)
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

    /** Returns the entries that describe the parked keys; none if there is none. */
    public static List<InFlightMessage> entries(long nextOffset, List<ParkedKey> parked, String header) {
        if (parked.isEmpty()) {
            return List.of();
        }
        List<InFlightMessage> entries = new ArrayList<>();
        entries.add(new InFlightMessage(HEADER_OFFSET, header.length(), nextOffset));
        header.chars().forEach(character -> add(entries, character));
        for (ParkedKey each : parked) {
            add(entries, each.key() >>> Integer.SIZE, each.key() & LOW_BITS);
            add(entries, each.fromOffset(), each.endOffset(), each.count());
        }
        return entries;
    }

    private static void add(List<InFlightMessage> entries, long... values) {
        for (long value : values) {
            entries.add(new InFlightMessage(HEADER_OFFSET + entries.size(), 0, value));
        }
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
