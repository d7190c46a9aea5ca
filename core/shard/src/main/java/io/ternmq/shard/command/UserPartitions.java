package io.ternmq.shard.command;

import io.ternmq.admin.Role;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.UserQuota;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.state.StateWrite;
import org.jspecify.annotations.Nullable;

/**
 * Records which user has created which partitions, and enforces the quota on them. A partition counts for the user who
 * added it until its topic is deleted. Metadata shard only.
 */
public final class UserPartitions {
    /** By user and topic. */
    static final StateType<Integer> ROWS = StateType.of(StateKind.USER_PARTITIONS, Integer.class);

    private UserPartitions() {}

    /** Returns the partitions that count for the user. Callable from any thread. */
    public static long count(StateTable table, String user) {
        return table.keys(ROWS, user).stream()
                .mapToLong(key -> table.getOrDefault(key, 0))
                .sum();
    }

    /**
     * Makes a command that may create or grow the topic count for the user, and be rejected beyond its quota.
     *
     * @param quota null if the user has none. Its partitions are still recorded, for a quota that is set later.
     */
    public static <T> Command charge(StateCommand<T> command, String topic, Principal user, @Nullable UserQuota quota) {
        boolean isLimited = quota != null && quota.partitionsMax() != UserQuota.UNLIMITED;
        if (user.name().isEmpty()
                || !Names.isShardedTopic(topic)
                || Names.isInternalTopic(topic)
                || (user.role() == Role.ADMIN && !isLimited)) {
            return command;
        }
        return command.surroundedBy(decision -> {
            int before = partitionCount(decision, topic);
            return () -> {
                int added = partitionCount(decision, topic) - before;
                if (added > 0) {
                    add(
                            decision,
                            ROWS.key(quota == null ? user.name() : quota.holder(), topic),
                            added,
                            isLimited ? quota : null);
                }
            };
        });
    }

    private static int partitionCount(Decision decision, String name) {
        Topic topic = decision.state().topics().get(name);
        if (topic == null) {
            return 0;
        }
        PartitionMap map = decision.state().shardCount().mapOf(topic);
        return map == null ? topic.queueCount() : map.count();
    }

    private static void add(Decision decision, StateKey<Integer> key, int added, @Nullable UserQuota quota) {
        StateTable table = decision.state().table();
        var write = new StateWrite(decision.state(), key, table.getOrDefault(key, 0) + added);
        if (quota != null) {
            long count = count(table, key.name(0)) + added;
            if (count > quota.partitionsMax()) {
                throw quota.tooManyPartitions(count);
            }
            write.requireCapacity(true);
        }
        if (write.fitsForClient()) {
            decision.put(write);
        }
    }

    /** Frees the partitions of a topic that is being deleted. */
    static void remove(Decision decision, String topic) {
        for (String user : decision.state().table().firstNames(StateKind.USER_PARTITIONS)) {
            decision.delete(ROWS.key(user, topic));
        }
    }
}
