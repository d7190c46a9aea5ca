/**
 * Sending, receiving and settling for all protocol adapters. {@link io.ternmq.node.messaging.Messaging} spans all
 * shards. {@link io.ternmq.node.messaging.ShardSession} gives zero-copy access to one shard that this node leads.
 */
@NullMarked
package io.ternmq.node.messaging;

import org.jspecify.annotations.NullMarked;
