package io.ternmq.admin;

import java.util.List;

/** Index entries of a partition, with its offset range. */
public record IndexPage(long begin, long end, List<Entry> messages) {
    /** @param sizeBytes the record size; 0 if the message no longer exists */
    public record Entry(long position, int sizeBytes, int tagHash) {}
}
