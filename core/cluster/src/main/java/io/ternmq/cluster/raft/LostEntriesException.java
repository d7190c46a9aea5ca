package io.ternmq.cluster.raft;

import java.io.IOException;

/** This member lacks Raft entries that it has confirmed, so its id must never be used again. */
public final class LostEntriesException extends IOException {
    private static final long serialVersionUID = 1L;

    LostEntriesException(long lastIndex, long confirmedIndex) {
        super("the Raft log ends at index " + lastIndex + " (expected: at least " + confirmedIndex
                + ", which this node has confirmed)");
    }
}
