package io.ternmq;

import java.util.Optional;

/**
 * Confirms that a message is stored.
 *
 * @param id the permanent message id, which consumers also see
 * @param partition the partition that holds the message; for a delayed message, the partition that will hold it once
 *     it is due
 * @param offset the offset in that partition; for a delayed message, the offset at which it is held until due
 * @param recallHandle the handle for cancelling a delayed message; empty if the message is not delayed or cannot be
 *     recalled
 * @param jobResult what the send of a {@linkplain Message#replacing keyed job} has done; empty for other messages. A
 *     job's partition and offset are -1, and it is cancelled by its key instead of a handle
 */
public record SendReceipt(
        String id, Partition partition, long offset, Optional<String> recallHandle, Optional<JobResult> jobResult) {
    /**
     * Creates the receipt of a message without a job key.
     *
     * @param id the message id
     * @param partition the message's partition
     * @param offset the message's offset
     * @param recallHandle the handle of a delayed message, or empty
     */
    public SendReceipt(String id, Partition partition, long offset, Optional<String> recallHandle) {
        this(id, partition, offset, recallHandle, Optional.empty());
    }
}
