/**
 * Publish and subscribe across shards, for the MQTT adapter. Sessions live with the leader of the metadata shard, on
 * one event loop. Start at {@link io.ternmq.pubsub.PubSub}.
 * <pre>
 *   Publisher, HomeLink    store a message in its home shard, atomically with its retained copy and packet id
 *   LogTailers             reads each message of all shards once, for all subscribers
 *   StateStore             the rows and queues of sessions, in the metadata shard
 *   GroupStarts            sets the start offsets of a shared subscription in every shard
 * </pre>
 */
@NullMarked
package io.ternmq.pubsub;

import org.jspecify.annotations.NullMarked;
