/**
 * Protocol-independent services shared by the protocol adapters: access to the shard, reader threads, consumer
 * validation and transaction checks. Start at {@link io.ternmq.broker.core.Broker}.
 */
@NullMarked
package io.ternmq.broker.core;

import org.jspecify.annotations.NullMarked;
