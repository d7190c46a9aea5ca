package io.ternmq.protocol.filter;

import org.agrona.DirectBuffer;

/** Filters message records in place. Not thread-safe. */
@FunctionalInterface
public interface RecordFilter {
    /** Returns whether the message matches. The record must be valid. */
    boolean matches(DirectBuffer buffer, int index, int length);
}
