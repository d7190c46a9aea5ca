/**
 * Consuming by lease (POP in RocketMQ): the shard delivers a message to one consumer of a group and hides it from the
 * others until a deadline. Acknowledgements may arrive in any order. A message that is not acknowledged in time is
 * redelivered, and is dead-lettered after the last attempt. No rebalance is needed when consumers join or leave.
 * <pre>
 *   offsets of a queue, as a group sees them:
 *    acknowledged    floor                  next                    mark
 *   ─────────────────┴──────────────────────┴───────────────────────┴──────────►
 *                      acknowledged, except   never delivered, but assumed
 *                      in-flight messages     to be in flight after a crash
 *   in-flight message: HELD ──deadline──► READY ──redelivered──► HELD
 *                       │ │                  │
 *                       │ ├─last attempt─────┼──► EXHAUSTED ──► dead-letter topic
 *                       │ ├─long retry delay─┼──► DELAYED ────► retry topic, via a timer
 *                       └───acknowledged─────┴──► CLOSED
 * </pre>
 *
 * <p><b>Memory.</b> In-flight messages use heap, so {@link io.ternmq.shard.lease.InFlightLimit} bounds them across
 * all groups, and a message whose retry is at least a minute away moves to disk
 * ({@link io.ternmq.shard.lease.FailedMessages}).
 *
 * <p><b>Ranges.</b> Most messages are acknowledged soon after their first delivery. Until anything else happens to
 * them, or their queue's changes are recorded, they are bits in a {@link io.ternmq.shard.lease.LeaseRange}.
 *
 * <p><b>Order.</b> In an ordered queue, only the first in-flight message of an ordering key may be delivered,
 * together with its direct successors ({@link io.ternmq.protocol.window.DeliveryWindow}). A request gets one key, unless its
 * consumer handles several keys separately. The backlog of a key that fills the in-flight limit waits in the log
 * ({@link io.ternmq.shard.lease.QueueParking}).
 *
 * <p>The index does not show which messages have ordering keys, and reading them twice would slow down those without.
 * So for {@link io.ternmq.protocol.receive.Ordering#KEYS}, a queue starts unordered, and the read for the response
 * checks each message ({@link io.ternmq.shard.lease.KeyDetector}). At the first key nothing is sent: the leases are
 * released, and the queue is ordered until it is evicted as idle.
 *
 * <p><b>Fair keys.</b> A fair group reads ahead in every queue, and its keys take turns across the queues
 * ({@link io.ternmq.shard.lease.FairSelection}). Their limits are in {@link io.ternmq.shard.lease.FairGroups}.
 *
 * <p><b>Lanes.</b> Lanes route canary traffic. A message's {@link io.ternmq.shard.lease.Audience} says which
 * consumers may receive it. Without lanes, no message is read to determine this. While the topic has an active lane
 * ({@link io.ternmq.shard.lease.Lanes}), new messages are read ({@link io.ternmq.shard.lease.RoutingReader}) and listed by
 * audience. A lane consumer receives its lane's messages. A base
 * consumer, which has no lane, receives messages without a lane and those of lanes without consumers. No data moves
 * when a lane opens or ends.
 *
 * <p><b>Restarts.</b> The floor is the group's committed offset, and the mark is the delivery high-water mark. Changes
 * to in-flight messages are recorded once per second ({@link io.ternmq.shard.record.LeasesChanged}), and the mark is
 * advanced before a delivery passes it ({@link io.ternmq.shard.record.HandOutMarked}). A crash therefore loses at
 * most the last second of acknowledgements, and a message being processed is not redelivered before its lease expires.
 *
 * <p>Start at {@link io.ternmq.shard.lease.Leases}.
 */
@NullMarked
package io.ternmq.shard.lease;

import org.jspecify.annotations.NullMarked;
