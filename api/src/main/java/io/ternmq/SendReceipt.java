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
 */
public record SendReceipt(String id, Partition partition, long offset, Optional<String> recallHandle) {}
