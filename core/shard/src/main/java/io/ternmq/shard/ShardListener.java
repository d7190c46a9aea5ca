package io.ternmq.shard;

import io.ternmq.admin.problem.RetentionRules.Loss;
import io.ternmq.log.fault.LogListener;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.util.List;

/**
 * Receives shard events. Called on the shard thread unless stated otherwise; must return quickly and must not throw.
 */
public interface ShardListener extends LogListener {
    ShardListener NO_OP = new ShardListener() {};

    /** All commands of a batch have completed, so buffered responses can be flushed. */
    default void batchCompleted() {}

    /** A command failed unexpectedly. It was rejected, nothing was changed, and the shard keeps running. */
    default void commandFailed(Throwable cause) {}

    /**
     * The log has formats of this level, or is about to get them. Also called during recovery and on followers. May
     * write to the disk.
     */
    default void featureLevelRaised(FeatureLevel level) {}

    /** The shard is migrating the data of an older version. The text tells the operator what that means. */
    default void migrating(String notice) {}

    /** The shard stopped permanently: writes are rejected, reads still work. */
    default void shardStopped(Throwable cause) {}

    /** A delayed message was dropped because its topic or queue no longer exists. */
    default void delayedMessageDropped(String topic, int queueId) {}

    /**
     * A delayed message for the topic could not be delivered. It is kept in
     * {@link io.ternmq.protocol.naming.Names#UNDELIVERED_TOPIC}, or skipped if it cannot be copied either.
     */
    default void delayedMessageUndelivered(String topic, boolean isKept) {}

    /** A retention limit has deleted messages that groups had not consumed. */
    default void messagesExpired(List<Loss> losses) {}

    /** A pending half message is no longer readable and will never be delivered. */
    default void halfMessageLost(long position, String producerGroup) {}

    /**
     * Shard time is ahead of the wall clock, which was set back or was wrong earlier. Called when this starts, hourly
     * while it lasts, and with 0 when it ends.
     */
    default void timeAhead(long aheadMs) {}

    /**
     * The wall clock jumped forward, because it was adjusted or the machine was off. The jump does not count towards
     * the age of existing data, so retention deletes that data later.
     */
    default void clockJumped(long jumpMs) {}

    /**
     * Retention is blocked, because the retained message at the log position cannot be read. No segment is deleted
     * until the message becomes readable, expires or is purged, or the disk is full. Called once per message.
     */
    default void retentionBlocked(long position) {}
}
