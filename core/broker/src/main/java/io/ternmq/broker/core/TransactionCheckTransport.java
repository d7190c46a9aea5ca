package io.ternmq.broker.core;

import io.ternmq.shard.claim.Connection;

/** Sends transaction checks to the producers of one protocol. Called on reader threads. */
public interface TransactionCheckTransport {
    /** Returns whether the connection uses this protocol and is open. */
    boolean supports(Connection producer);

    /** Returns whether the connection accepts more writes. If not, no check is sent. */
    boolean isWritable(Connection producer);

    /**
     * Sends a check. If this throws, nothing was sent and the callback does not run.
     *
     * @param position the log position that identifies the half message
     * @param message the half message's record, as its producer sent it
     * @param onWritten runs once, when the check has been written or dropped
     */
    void sendCheck(Connection producer, long position, long offset, byte[] message, Runnable onWritten);
}
