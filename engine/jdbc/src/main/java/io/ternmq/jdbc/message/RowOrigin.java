package io.ternmq.jdbc.message;

import io.ternmq.engine.StoredFields;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.PropertyNames;
import java.util.Map;

/**
 * The source of a delivered message, needed to reply to it or send it back.
 *
 * @param group the id of the receiving group; 0 for a read without a group
 * @param topic the topic of the row, which may be a retry or dead-letter topic
 * @param all its user and system properties
 */
public record RowOrigin(int group, String topic, int part, long pos, Map<String, String> all) implements StoredFields {

    /** @param message read by this engine */
    public static RowOrigin of(StoredMessage message) {
        return (RowOrigin) message.origin();
    }

    @Override
    public Map<String, String> reserved() {
        return all;
    }

    @Override
    public int flag() {
        return 0;
    }

    @Override
    public boolean isPacked() {
        return false;
    }

    /**
     * Returns {@code part:pos} of the original message. For a copy in the retry topic, this is not the copy's own
     * partition and offset.
     */
    public String first() {
        return all.getOrDefault(PropertyNames.ORIGIN_MESSAGE_ID, part + ":" + pos);
    }
}
