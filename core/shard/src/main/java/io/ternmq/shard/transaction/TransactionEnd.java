package io.ternmq.shard.transaction;

/**
 * A producer's end-transaction request.
 *
 * @param id the half message's position, from the send response
 * @param offset the half message's offset, from the send response
 * @param producerGroup the requester's group, which must match the sender's
 */
public record TransactionEnd(long id, long offset, String producerGroup, Verdict verdict) {
    public enum Verdict {
        COMMIT,
        ROLL_BACK,
        /** The local transaction is still running; this resets the check count. */
        WORKING
    }
}
