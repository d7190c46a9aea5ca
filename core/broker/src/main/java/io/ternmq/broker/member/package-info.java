/**
 * Group membership: the connected producers and consumers, their groups and their subscriptions. None of this state is
 * persisted, since clients repeat it in every heartbeat. The state belongs to the process, not to a shard.
 *
 * <p>Start at {@link io.ternmq.broker.member.Membership}. Protocol adapters report heartbeats and lost connections to
 * that class, which notifies members of group changes through their {@link io.ternmq.protocol.member.Connection}.
 */
@NullMarked
package io.ternmq.broker.member;

import org.jspecify.annotations.NullMarked;
