package io.ternmq.protocol.window;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What was parked before a {@link HeaderChange} whose new ranges also cover messages that were not.
 *
 * <p>It is stored among the parked keys, as empty ranges that each carry two numbers. Version 0.5 drops those, and so
 * delivers the covered messages again. The pairs of each change, the earliest first:
 * <pre>
 *   end offset, key count · header length, 0 · each character, 0 · for each key: the hash's halves · from, end
 * </pre>
 *
 * @param endOffset the window's next offset at the change
 * @param previous that of an earlier change, whose messages are still parked too
 * @param stored the stored form, which includes that of {@code previous}
 */
record EarlierParking(
        ParkedKeys parked, long endOffset, @Nullable EarlierParking previous, List<ParkedKey> stored) {

    /** Is added to the first number of a pair. It exceeds every offset, and the sum fits into a stored 48-bit value. */
    private static final long EMPTY_FROM = 1L << 46;

    private static final long LOW_BITS = 0xffff_ffffL;

    static EarlierParking of(ParkedKeys parked, long endOffset, @Nullable EarlierParking previous) {
        List<ParkedKey> stored = new ArrayList<>(previous == null ? List.of() : previous.stored);
        add(stored, endOffset, parked.keyCount());
        add(stored, parked.header().length(), 0);
        parked.header().chars().forEach(character -> add(stored, character, 0));
        for (ParkedKey each : parked.all()) {
            add(stored, each.key() >>> Integer.SIZE, each.key() & LOW_BITS);
            add(stored, each.fromOffset(), each.endOffset());
        }
        return new EarlierParking(parked, endOffset, previous, List.copyOf(stored));
    }

    /** Returns by how many ranges the stored form grows if these keys become the earlier ones. */
    static int storedCount(ParkedKeys parked) {
        return 2 + parked.header().length() + 2 * parked.keyCount();
    }

    private static void add(List<ParkedKey> stored, long first, long second) {
        stored.add(new ParkedKey(stored.size(), EMPTY_FROM + first, second, 0));
    }

    /** Returns null unless the ranges include a stored form. */
    static @Nullable EarlierParking restore(List<ParkedKey> ranges) {
        Iterator<ParkedKey> pairs =
                ranges.stream().filter(each -> each.fromOffset() >= EMPTY_FROM).iterator();
        EarlierParking earlier = null;
        while (pairs.hasNext()) {
            ParkedKey sizes = pairs.next();
            var header = new StringBuilder();
            for (long left = first(pairs.next()); left > 0; left--) {
                header.append((char) first(pairs.next()));
            }
            var parked = new ParkedKeys();
            parked.setHeader(header.toString());
            for (long left = sizes.endOffset(); left > 0; left--) {
                ParkedKey hash = pairs.next();
                ParkedKey range = pairs.next();
                parked.put(new ParkedKey(
                        (first(hash) << Integer.SIZE) | hash.endOffset(), first(range), range.endOffset(), 1));
            }
            earlier = of(parked, first(sizes), earlier);
        }
        return earlier;
    }

    private static long first(ParkedKey pair) {
        return pair.fromOffset() - EMPTY_FROM;
    }

    DeliveryKeys keysOf(@Nullable String orderingKey, Function<String, @Nullable String> headers) {
        DeliveryKeys keys = DeliveryKeys.of(orderingKey, parked.header(), headers);
        return previous == null ? keys : keys.withEarlier(previous.keysOf(orderingKey, headers));
    }

    /** Returns whether a message is acknowledged or in the window, whichever range covers it. */
    boolean excludes(DeliveryKeys keys, long offset) {
        DeliveryKeys earlier = keys.earlier();
        return earlier != null
                && offset < endOffset
                && (!parked.contains(earlier, offset) || (previous != null && previous.excludes(earlier, offset)));
    }
}
