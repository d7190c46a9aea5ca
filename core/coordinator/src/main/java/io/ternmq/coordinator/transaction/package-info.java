/** The coordinator of Kafka's transactions, which runs a two-phase commit from the metadata shard's leader. Start at {@link io.ternmq.coordinator.transaction.CoordinatedTransactions}. */
@NullMarked
package io.ternmq.coordinator.transaction;

import org.jspecify.annotations.NullMarked;
