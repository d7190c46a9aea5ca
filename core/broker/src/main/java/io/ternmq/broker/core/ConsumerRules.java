package io.ternmq.broker.core;

import io.ternmq.broker.member.ConsumerGroupView;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.member.ConsumerKind;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.state.GroupRows;
import io.ternmq.shard.state.HeapBytes;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks, for all protocols, which groups may consume which topics. Thread-safe. */
public final class ConsumerRules {
    private final Broker broker;
    private final CreationRules creation;
    private final GroupUse use;
    private final boolean isCoordinator;

    public ConsumerRules(Broker broker, CreationRules creation) {
        this(broker, creation, false);
    }

    /** @param isCoordinator whether the callers are members of Kafka's consumer groups */
    public ConsumerRules(Broker broker, CreationRules creation, boolean isCoordinator) {
        this.isCoordinator = isCoordinator;
        this.broker = broker;
        this.creation = creation;
        this.use = new GroupUse(broker);
    }

    /**
     * Returns the group, auto-creating it if that is enabled. The members of a paused group wait, so it is accepted.
     *
     * @throws RejectedException if the group does not exist, or broadcasts although it may not
     */
    public GroupConfig group(Supplier<Owner> owner, String name) {
        GroupConfig group = find(owner, name);
        if (group == null && creation.groups(name) && !hasMemoryFor(owner.get(), name)) {
            throw RejectedException.overBudget(broker.memory(), MemoryUse.METADATA, owner.get());
        }
        if (group == null) {
            throw RejectedException.unknownGroup(name);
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

    /**
     * Returns the group, auto-creating it if that is enabled; otherwise null if it does not exist.
     *
     * @throws RejectedException if the name needs a higher feature level
     */
    public @Nullable GroupConfig find(Supplier<Owner> owner, String name) {
        broker.quietGroups().onUse(name);
        if (!isCoordinator) {
            exemptFromExpiry(name);
        }
        use.onUse(name);
        GroupConfig known = broker.shard().catalog().group(name);
        if (known != null || !creation.groups(name) || !hasMemoryFor(owner.get(), name)) {
            return known;
        }
        try {
            GroupConfig created = GroupConfig.of(name);
            broker.submitQuietly(
                    StateCommands.putGroupIfAbsent(created, Outcome.ignored()).ownedBy(owner.get()));
            return created;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /**
     * Returns whether the memory budget has room for a new group. Returns true for an invalid name, so that the
     * request is rejected for its name rather than for lack of memory.
     */
    private boolean hasMemoryFor(Owner owner, String group) {
        try {
            return broker.memory().admits(MemoryUse.METADATA, owner, HeapBytes.of(GroupConfig.of(group)));
        } catch (IllegalArgumentException invalidName) {
            return true;
        }
    }

    /** A consumer of another protocol relies on the group's offsets, even if it never moves them. */
    private void exemptFromExpiry(String group) {
        StateTable table = broker.catalog().table();
        if (table.count(GroupRows.KAFKA_ONLY) > 0 && table.contains(GroupRows.KAFKA_ONLY.key(group))) {
            broker.submitQuietly(StateCommand.write(Outcome.ignored(), decision -> {
                decision.requireSpace(Decision.RECORDS_BYTES);
                decision.delete(GroupRows.KAFKA_ONLY.key(group));
                return true;
            }));
        }
    }

    private boolean isBroadcasting(String group) {
        ConsumerGroupView members = broker.membership().consumers(group);
        return members != null && members.kind().sharing() == ConsumerKind.Sharing.BROADCASTING;
    }
}
