/**
 * What all layers share: RocketMQ's message record and remoting frames, and the values and callbacks that pass between
 * an adapter and a shard. Nothing here gives access to a shard, and nothing blocks.
 */
@NullMarked
package io.ternmq.protocol;

import org.jspecify.annotations.NullMarked;
