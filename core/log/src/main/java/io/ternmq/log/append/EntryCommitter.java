package io.ternmq.log.append;

import java.nio.ByteBuffer;

/** Commits sealed entries to a replicated log. Called synchronously on the log's writer thread. */
@FunctionalInterface
public interface EntryCommitter {
    /**
     * Blocks until the entries are committed.
     *
     * @param entries whole entries; valid only during the call
     * @throws RuntimeException if the outcome is unknown; the log must then be closed and reopened
     */
    void commit(ByteBuffer entries);

    /**
     * Blocks until this node is confirmed to still be the leader, so that it may respond to requests that wrote no log
     * entry. Returns immediately if the log is not replicated.
     *
     * @throws RuntimeException if another node may be the leader; the log must then be closed and reopened
     */
    default void confirmLeadership() {}
}
