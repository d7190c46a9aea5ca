package io.ternmq.protocol.window;

import io.ternmq.protocol.partition.OrderGate;
import io.ternmq.protocol.partition.Unfinished;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * The hashes under which an {@link OrderGate} lists an unfinished message.
 *
 * <p>A fair group lists the chain and not the ordering key, because a paused fair key would otherwise hold back all others
 * that use the same ordering key. A chain's hash depends on the header, which can change. The list therefore also names
 * the header, and has the complement of the ordering key for the windows that use another one.
 */
public final class GateKeys {
    /** Stands for parked messages whose ordering keys are unknown to the windows that use another header. */
    private static final long PARKED = Long.MIN_VALUE;

    /** Stands for messages that are parked by an earlier header, whose keys no other window can be sure to recognize. */
    private static final long PARKED_EARLIER = Long.MIN_VALUE + 1;

    private GateKeys() {}

    /** @param groupHeader empty unless the group is fair */
    public static void listParked(ParkedKey parked, String parkedHeader, String groupHeader, Set<Long> listed) {
        listed.add(parked.key());
        if (!parkedHeader.isEmpty()) {
            listed.add(parkedHeader.equals(groupHeader) ? PARKED : PARKED_EARLIER);
            listed.add(hash(parkedHeader));
        }
    }

    /** @param header the group's header if the chain's hash is based on it, or else empty */
    public static void list(long orderingKey, long chainKey, String header, Set<Long> listed) {
        if (header.isEmpty()) {
            listed.add(orderingKey);
        } else {
            listed.add(chainKey);
            listed.add(~orderingKey);
            listed.add(hash(header));
        }
    }

    /**
     * Returns whether a message must wait for its ordering key, whatever its fair key is.
     *
     * @param header as in {@link #list}
     */
    public static boolean holdsOrderingKey(long orderingKey, String header, LongPredicate listed) {
        return listed.test(orderingKey)
                || listed.test(PARKED_EARLIER)
                || ((listed.test(~orderingKey) || listed.test(PARKED))
                        && (header.isEmpty() || !listed.test(hash(header))));
    }

    private static long hash(String header) {
        return Long.reverse(Unfinished.hash(header));
    }
}
