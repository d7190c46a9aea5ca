package io.ternmq.jdbc.sql;

import org.jspecify.annotations.Nullable;

/**
 * A message that is due for delivery.
 *
 * @param size null unless an ordering key has chosen the partition
 */
public record DueMessage(WaitingKey key, int part, @Nullable TopicSize size) {

    public long seq() {
        return key.seq();
    }
}
