package io.ternmq.protocol.window;

import io.ternmq.admin.common.FairPolicy;
import io.ternmq.protocol.partition.Unfinished;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link DeliveryWindow} needs to know of a message. The hashes are stored with {@link ParkedKeys}, so they must
 * never change. Without a {@linkplain ParkedKeys#header header}, all three are equal.
 *
 * @param orderingKey the hash of the ordering key
 * @param chainKey the hash of the ordering key and the header's value; even, if there is a header
 * @param backlogKey the hash of the header's value; odd, if there is a header
 * @param fairKey empty unless the group is fair
 * @param earlier the keys by the header of the window's {@link EarlierParking}, if it has one
 */
public record DeliveryKeys(
        long orderingKey,
        long chainKey,
        long backlogKey,
        String fairKey,
        @Nullable DeliveryKeys earlier) {

    private static final long FNV_BASIS = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    /** Returns the keys of a message in a group that is not fair. */
    public static DeliveryKeys of(long orderingKey) {
        return new DeliveryKeys(orderingKey, orderingKey, orderingKey, "", null);
    }

    /** @param header the header by which keys are parked, or empty */
    public static DeliveryKeys of(
            @Nullable String orderingKey, String header, Function<String, @Nullable String> headers) {
        long orderingHash = Unfinished.hash(orderingKey);
        if (header.isEmpty()) {
            return of(orderingHash);
        }
        String value = FairPolicy.keyOf(headers.apply(header));
        return of(orderingHash, value);
    }

    /** @param value of the header by which keys are parked */
    static DeliveryKeys of(long orderingHash, String value) {
        long hash = FNV_BASIS;
        for (int i = 0; i < value.length(); i++) {
            hash = (hash ^ value.charAt(i)) * FNV_PRIME;
        }
        return new DeliveryKeys(orderingHash, (hash * FNV_PRIME + orderingHash) << 1, (hash << 1) | 1, value, null);
    }

    boolean hasOrderingKey() {
        return orderingKey != Unfinished.hash(null);
    }

    DeliveryKeys withFairKey(String key) {
        return new DeliveryKeys(orderingKey, chainKey, backlogKey, key, earlier);
    }

    DeliveryKeys withEarlier(DeliveryKeys keys) {
        return new DeliveryKeys(orderingKey, chainKey, backlogKey, fairKey, keys);
    }

    public boolean isIn(ParkedKey parked, long offset) {
        return parked.contains(chainKey, offset) || parked.contains(backlogKey, offset);
    }
}
