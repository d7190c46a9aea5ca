/**
 * Protocol-independent services shared by the protocol adapters: access to the shard, reader threads, consumer
 * validation and transaction checks. Start at {@link io.ternmq.broker.access.Broker}.
 */
@NullMarked
package io.ternmq.broker.access;

import org.jspecify.annotations.NullMarked;
