package io.ternmq.engine;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a read.
 *
 * @param messages in offset order; empty if none arrived in time
 * @param nextOffset the offset for the next read
 * @param history see {@link ReadRequest#history}
 */
public record ReadResponse(
        List<StoredMessage> messages,
        long nextOffset,
        @Nullable Object history) {

    public ReadResponse(List<StoredMessage> messages, long nextOffset) {
        this(messages, nextOffset, null);
    }
}
