package io.ternmq.shard.command;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.shard.state.GroupRows;
import io.ternmq.shard.state.PendingSubscriptions;
import io.ternmq.shard.state.Settings;
import io.ternmq.shard.state.StateWrite;
import java.util.Collection;
import java.util.List;

/** Makes a group hold a topic's messages from its subscription on, and not only from its first commit. */
public final class SubscribedTopics {
    /** The rows take at most this fraction of the state table, which all clients share. */
    private static final int TABLE_DIVISOR = 4;

    private final Decision decision;

    // The table and the memory account change only when the command ends.
    private int freeCount;
    private long addedBytes;

    private enum Result {
        DONE,
        TABLE_FULL,
        MEMORY_FULL,
        DISK_FULL
    }

    private SubscribedTopics(Decision decision) {
        this.decision = decision;
        this.freeCount =
                Settings.countMax() / TABLE_DIVISOR - decision.state().table().count(GroupRows.SUBSCRIPTION);
    }

    /** Returns the topics that a user's subscription may hold. Thread-safe. */
    public static List<String> permitted(Principal user, String group, Collection<String> topics) {
        return topics.stream()
                .filter(topic -> !Names.isRetryTopic(topic) && user.mayReceive(topic, group))
                .toList();
    }

    /** Returns a command that calls {@link #add} for a member of another protocol than Kafka's. Thread-safe. */
    public static Command command(String group, Collection<String> topics, Outcome<Boolean> outcome) {
        return StateCommand.write(outcome, decision -> {
            add(decision, group, topics);
            if (decision.hasSpace(Decision.RECORDS_BYTES)) {
                decision.delete(GroupRows.LAST_USED.key(group)); // Kafka's rules of expiry do not apply to this member
            }
            return true;
        });
    }

    /**
     * Stores the subscriptions that have no offset yet. A full table or disk is reported as such, and stops no
     * consumer: the subscriptions then become {@link PendingSubscriptions}.
     */
    public static void add(Decision decision, String group, Collection<String> topics) {
        var rows = new SubscribedTopics(decision);
        for (String topic : topics) {
            Result result = rows.store(decision.owner(), group, topic);
            if (result != Result.DONE) {
                decision.progress().subscriptions().add(decision.owner(), group, topic);
            }
            if (result == Result.TABLE_FULL) {
                decision.memory().limits().hit(LimitKind.TABLE_ENTRIES, group);
            } else if (result == Result.MEMORY_FULL) {
                var _ = decision.memory().reportRejection(MemoryUse.METADATA, group);
            }
        }
    }

    /** Stores the pending subscriptions that fit now. */
    public static void storePending(Decision decision) {
        var rows = new SubscribedTopics(decision);
        PendingSubscriptions pending = decision.progress().subscriptions();
        pending.all().forEach((each, owner) -> {
            if (rows.addedBytes < Decision.RECORDS_BYTES / 2
                    && rows.store(owner, each.group(), each.topic()) == Result.DONE) {
                pending.remove(each.group(), each.topic());
            }
        });
    }

    private Result store(Owner owner, String group, String topic) {
        var write = new StateWrite(decision.state(), GroupRows.SUBSCRIPTION.key(group, topic), true);
        if (!decision.featureLevel().has(Feature.RETENTION_HOLDS)
                || !Names.isConsumerGroup(group)
                || decision.state().groups().get(group) == null
                || !write.isChange()
                || decision.state().progress().contains(group, topic)) {
            return Result.DONE;
        }
        if (freeCount <= 0 || !write.fitsForClient()) {
            return Result.TABLE_FULL;
        }
        if (!decision.memory().admits(MemoryUse.METADATA, owner, addedBytes + write.growthBytes())) {
            return Result.MEMORY_FULL;
        }
        if (!decision.hasSpace(Decision.RECORDS_BYTES)) {
            return Result.DISK_FULL;
        }
        freeCount--;
        addedBytes += write.growthBytes();
        decision.put(write);
        return Result.DONE;
    }
}
