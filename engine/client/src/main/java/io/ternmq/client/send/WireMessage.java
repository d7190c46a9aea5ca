package io.ternmq.client.send;

import io.ternmq.Partition;

/**
 * A message encoded for sending.
 *
 * @param id the client-generated message id
 * @param properties as encoded by {@link io.ternmq.client.message.PropertiesText}
 * @param body possibly compressed
 * @param flag RocketMQ's application-defined flag
 * @param sysFlag bits of {@link io.ternmq.protocol.message.SysFlag}
 * @param bornMs the creation time in epoch milliseconds
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record WireMessage(
        Partition partition, String id, byte[] properties, byte[] body, int flag, int sysFlag, long bornMs) {

    /** The size of a batch entry without its properties and body. */
    static final int BATCHED_FIXED_BYTES = 5 * Integer.BYTES + Short.BYTES;

    int bytes() {
        return properties.length + body.length;
    }

    int batchedBytes() {
        return BATCHED_FIXED_BYTES + bytes();
    }

    WireMessage withSysFlag(int bits) {
        return new WireMessage(partition, id, properties, body, flag, sysFlag | bits, bornMs);
    }
}
