package io.ternmq.broker.core;

import io.ternmq.broker.member.ConsumerGroupView;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.member.ConsumerKind;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.state.HeapBytes;
import org.jspecify.annotations.Nullable;

/** Checks, for all protocols, which groups may consume which topics. Thread-safe. */
public final class ConsumerRules {
    private final Broker broker;
    private final CreationRules creation;

    public ConsumerRules(Broker broker, CreationRules creation) {
        this.broker = broker;
        this.creation = creation;
    }

    /**
     * Returns the group if its members may consume, auto-creating it if that is enabled.
     *
     * @throws RejectedException if the group may not consume
     */
    public GroupConfig group(String name) {
        GroupConfig group = find(name);
        if (group == null && creation.groups(name) && !hasMemoryFor(name)) {
            throw RejectedException.overBudget(broker.memory(), MemoryUse.METADATA);
        }
        if (group == null) {
            throw RejectedException.unknownGroup(name);
        }
        if (!group.consumeEnabled()) {
            throw new RejectedException(ErrorCode.NOT_PERMITTED, "the group '" + name + "' may not consume");
        }
        if (!group.broadcastEnabled() && isBroadcasting(name)) {
            throw new RejectedException(ErrorCode.NOT_PERMITTED, "the group '" + name + "' may not broadcast");
        }
        return group;
    }

    /**
     * Returns the topic if it is readable.
     *
     * @throws RejectedException if it does not exist or is not readable
     */
    public Topic topic(String name) {
        Topic topic = broker.shard().catalog().topic(name);
        if (topic == null) {
            throw RejectedException.unknownTopic(name);
        }
        if (!Permission.isReadable(topic.config().permission())) {
            throw new RejectedException(ErrorCode.NOT_PERMITTED, "the topic '" + name + "' is not readable");
        }
        return topic;
    }

    /** Like {@link #topic}, and also checks that the queue exists. */
    public Topic queue(String name, int queueId) {
        Topic topic = topic(name);
        if (!topic.hasQueue(queueId)) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL,
                    "queueId: " + queueId + " (expected: 0.." + (topic.queueCount() - 1) + " of '" + name + "')");
        }
        return topic;
    }

    /** Returns the group, auto-creating it if that is enabled; otherwise null if it does not exist. */
    public @Nullable GroupConfig find(String name) {
        GroupConfig known = broker.shard().catalog().group(name);
        if (known != null || !creation.groups(name) || !hasMemoryFor(name)) {
            return known;
        }
        try {
            GroupConfig created = GroupConfig.of(name);
            broker.submitQuietly(StateCommands.putGroupIfAbsent(created, Outcome.ignored()));
            return created;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /**
     * Returns whether the memory budget has room for a new group. Returns true for an invalid name, so that the
     * request is rejected for its name rather than for lack of memory.
     */
    private boolean hasMemoryFor(String group) {
        try {
            return broker.memory().hasCapacity(MemoryUse.METADATA, HeapBytes.of(GroupConfig.of(group)));
        } catch (IllegalArgumentException invalidName) {
            return true;
        }
    }

    private boolean isBroadcasting(String group) {
        ConsumerGroupView members = broker.membership().consumers(group);
        return members != null && members.kind().sharing() == ConsumerKind.Sharing.BROADCASTING;
    }
}
