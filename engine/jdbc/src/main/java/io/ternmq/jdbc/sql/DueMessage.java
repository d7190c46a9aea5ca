package io.ternmq.jdbc.sql;

import org.jspecify.annotations.Nullable;

/**
 * A message that is due for delivery.
 *
 * @param seq its key in {@code tern_waiting}
 * @param size null unless an ordering key has chosen the partition
 */
public record DueMessage(long seq, int part, @Nullable TopicSize size) {

    public DueMessage(long seq, int part) {
        this(seq, part, null);
    }
}
