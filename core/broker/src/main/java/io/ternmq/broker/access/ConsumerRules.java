package io.ternmq.broker.access;

import io.ternmq.broker.catalog.GroupConfig;
import io.ternmq.broker.catalog.Permission;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.command.StateCommands;
import io.ternmq.broker.member.ConsumerGroupView;
import io.ternmq.broker.member.ConsumerKind;
import io.ternmq.broker.memory.MemoryUse;
import io.ternmq.broker.state.HeapBytes;
import org.jspecify.annotations.Nullable;

/** Which groups may consume which topics, whatever protocol they speak. Thread-safe. */
public final class ConsumerRules {
    private final Broker broker;
    private final CreationRules creation;

    /** @param creation whether clients may make groups */
    public ConsumerRules(Broker broker, CreationRules creation) {
        this.broker = broker;
        this.creation = creation;
    }

    /**
     * Looks whether members of a group may consume; a group that is not there is made if clients may.
     *
     * @return the group
     * @throws RefusedException when they may not
     */
    public GroupConfig group(String name) {
        GroupConfig group = find(name);
        if (group == null && creation.groups(name) && !hasRoomFor(name)) {
            throw RefusedException.overBudget(broker.memory(), MemoryUse.METADATA);
        }
        if (group == null) {
            throw new RefusedException(Refusal.UNKNOWN_GROUP, "the group '" + name + "' does not exist");
        }
        if (!group.consumeEnabled()) {
            throw new RefusedException(Refusal.NOT_PERMITTED, "the group '" + name + "' may not consume");
        }
        if (!group.broadcastEnabled() && isBroadcasting(name)) {
            throw new RefusedException(Refusal.NOT_PERMITTED, "the group '" + name + "' may not broadcast");
        }
        return group;
    }

    /**
     * Looks whether a topic may be read.
     *
     * @return the topic
     * @throws RefusedException when there is none, or nobody may read it
     */
    public Topic topic(String name) {
        Topic topic = broker.shard().catalog().topic(name);
        if (topic == null) {
            throw new RefusedException(Refusal.UNKNOWN_TOPIC, "the topic '" + name + "' does not exist");
        }
        if (!Permission.isReadable(topic.config().permission())) {
            throw new RefusedException(Refusal.NOT_PERMITTED, "the topic '" + name + "' is not readable");
        }
        return topic;
    }

    /**
     * The same for one of its queues.
     *
     * @throws RefusedException also when it has no such queue
     */
    public Topic queue(String name, int queueId) {
        Topic topic = topic(name);
        if (!topic.hasQueue(queueId)) {
            throw new RefusedException(
                    Refusal.ILLEGAL,
                    "queueId: " + queueId + " (expected: 0.." + (topic.queueCount() - 1) + " of '" + name + "')");
        }
        return topic;
    }

    /** @return the group, which is made if clients may make groups; null where there is none */
    public @Nullable GroupConfig find(String name) {
        GroupConfig known = broker.shard().catalog().group(name);
        if (known != null || !creation.groups(name) || !hasRoomFor(name)) {
            return known;
        }
        try {
            GroupConfig made = GroupConfig.of(name);
            broker.submitQuietly(StateCommands.putGroupIfAbsent(made, new Ignored<>()));
            return made;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** A name that no group can have needs no room: it is rejected for what it is. */
    private boolean hasRoomFor(String group) {
        try {
            return broker.memory().hasRoom(MemoryUse.METADATA, HeapBytes.of(GroupConfig.of(group)));
        } catch (IllegalArgumentException invalidName) {
            return true;
        }
    }

    private boolean isBroadcasting(String group) {
        ConsumerGroupView members = broker.membership().consumers(group);
        return members != null && members.kind().sharing() == ConsumerKind.Sharing.BROADCASTING;
    }
}
