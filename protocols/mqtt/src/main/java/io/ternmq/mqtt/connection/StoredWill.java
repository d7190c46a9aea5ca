package io.ternmq.mqtt.connection;

import io.netty.buffer.ByteBufUtil;
import io.ternmq.mqtt.message.PublishContent;

/**
 * The stored form of a {@link LastWill}.
 *
 * @param content the result of {@link PublishContent#text}
 */
public record StoredWill(long dueMs, long delayS, String identity, String content) {

    /** Returns the size that limits count, which is the same at every feature level. */
    long sizeBytes() {
        return 2L * Long.BYTES + ByteBufUtil.utf8Bytes(identity) + ByteBufUtil.utf8Bytes(content);
    }
}
