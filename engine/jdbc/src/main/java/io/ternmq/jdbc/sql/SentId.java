package io.ternmq.jdbc.sql;

import io.ternmq.protocol.message.IdDigest;
import java.nio.ByteBuffer;

/**
 * A message id in a topic's deduplication window.
 *
 * @param high the first half of a hash of topic and id
 * @param low its second half
 * @param windowMs how long the id is remembered
 */
public record SentId(long high, long low, long windowMs) {

    /** @param topic the topic's database id, so that a recreated topic starts with an empty window */
    public static SentId of(int topic, String id, long windowMs) {
        ByteBuffer hash = ByteBuffer.wrap(IdDigest.of(topic + " " + id));
        return new SentId(hash.getLong() >>> 1, hash.getLong() >>> 1, windowMs);
    }

    /** Returns the id without its window, so that two ids of one row are equal. */
    public SentId row() {
        return windowMs == 0 ? this : new SentId(high, low, 0);
    }
}
