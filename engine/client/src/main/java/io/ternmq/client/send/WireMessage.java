package io.ternmq.client.send;

import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.protocol.remoting.StoredOffset;
import java.util.Optional;

/**
 * A message encoded for sending.
 *
 * @param id the client-generated message id
 * @param properties as encoded by {@link io.ternmq.client.message.PropertiesText}
 * @param body possibly compressed
 * @param flag RocketMQ's application-defined flag
 * @param sysFlag bits of {@link io.ternmq.protocol.message.SysFlag}
 * @param bornMs the creation time in epoch milliseconds
 * @param routeSize see {@link io.ternmq.engine.OutgoingMessage#routeSize}
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record WireMessage(
        Partition partition,
        String id,
        byte[] properties,
        byte[] body,
        int flag,
        int sysFlag,
        long bornMs,
        int routeSize) {

    /** The size of a batch entry without its properties and body. */
    static final int BATCHED_FIXED_BYTES = 5 * Integer.BYTES + Short.BYTES;

    /** The memory that a pending send holds besides its properties and body. */
    private static final int HELD_FIXED_BYTES = 256;

    public WireMessage(
            Partition partition, String id, byte[] properties, byte[] body, int flag, int sysFlag, long bornMs) {
        this(partition, id, properties, body, flag, sysFlag, bornMs, 0);
    }

    int heldBytes() {
        return HELD_FIXED_BYTES + bytes();
    }

    SendReceipt receipt(StoredOffset place, Optional<String> recallHandle) {
        return receipt(id, place, recallHandle);
    }

    /** Returns a receipt for the message with the given id, which was sent to the same partition as this one. */
    SendReceipt receipt(String otherId, StoredOffset place, Optional<String> recallHandle) {
        boolean isSameBroker = place.broker().isEmpty();
        Partition stored = isSameBroker && place.queueId() == partition.id()
                ? partition
                : new Partition(partition.topic(), isSameBroker ? partition.broker() : place.broker(), place.queueId());
        return new SendReceipt(otherId, stored, place.offset(), recallHandle);
    }

    int bytes() {
        return properties.length + body.length;
    }

    int batchedBytes() {
        return BATCHED_FIXED_BYTES + bytes();
    }

    WireMessage bornAt(long epochMs) {
        return new WireMessage(partition, id, properties, body, flag, sysFlag, epochMs, routeSize);
    }

    WireMessage withSysFlag(int bits) {
        return new WireMessage(partition, id, properties, body, flag, sysFlag | bits, bornMs, routeSize);
    }
}
