package io.ternmq.protocol.send;

/**
 * Ties a batch to the one before it, so that a sender can have several batches in flight for a partition. The shard
 * rejects a batch as busy unless it has accepted the previous one. Links are not stored.
 *
 * @param id unique for each attempt to append a batch
 * @param previousId {@link #NONE} if the sender has no earlier batch in flight
 * @param isRetry whether an idempotent producer has gone back to this batch after a rejection, which shows that it has
 *     no earlier one to store
 */
public record BatchLink(long id, long previousId, boolean isRetry) {
    public static final long NONE = 0;
}
