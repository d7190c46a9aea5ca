package io.ternmq.shard.record;

import io.ternmq.protocol.message.KeyHash;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Identifies a message within a topic by a 128-bit hash of its unique key, which makes collisions negligible.
 *
 * @param hash the key index hash
 * @param check a second hash of the same key
 */
public record MessageId(long hash, long check) {
    /**
     * Prepended to the topic name for the second hash. The result cannot be a real topic name, because topic names
     * cannot contain a colon.
     */
    private static final String CHECK_PREFIX = ":";

    public static MessageId of(String topic, String uniqueKey) {
        byte[] bytes = uniqueKey.getBytes(StandardCharsets.UTF_8);
        return of(topic, new UnsafeBuffer(bytes), 0, bytes.length);
    }

    public static MessageId of(String topic, DirectBuffer buffer, int index, int length) {
        return new MessageId(
                KeyHash.of(KeyHash.topicSeed(topic), buffer, index, length),
                KeyHash.of(KeyHash.topicSeed(CHECK_PREFIX + topic), buffer, index, length));
    }

    void encode(RecordOutput out) {
        out.longValue(hash).longValue(check);
    }

    static MessageId decode(RecordInput in) {
        return new MessageId(in.longValue(), in.longValue());
    }
}
