package io.ternmq.broker.core;

import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.state.GroupRows;
import io.ternmq.shard.state.StateWrite;
import java.util.List;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Stores since when each group has been unused in one shard. A review writes the row {@link GroupRows#UNUSED} for a group
 * without members, and the group's next use deletes it. So a busy group causes no writes, and a group without the row
 * counts as used. Thread-safe.
 */
public record GroupUse(Broker broker) {
    public static final long REVIEW_MS = 10 * 60_000;

    private static final int ROWS_PER_COMMAND = 64;

    void onUse(String group) {
        StateTable table = broker.catalog().table();
        if (table.count(GroupRows.UNUSED) > 0 && table.contains(GroupRows.UNUSED.key(group))) {
            broker.submitQuietly(StateCommand.write(Outcome.ignored(), decision -> {
                decision.requireSpace(Decision.RECORDS_BYTES);
                decision.delete(GroupRows.UNUSED.key(group));
                return true;
            }));
        }
    }

    /** Begins to bring the rows up to date. The next review repeats a write that fails. */
    public void review() {
        if (!broker.catalog().featureLevel().has(Feature.UNUSED_GROUPS)) {
            return;
        }
        StateTable table = broker.catalog().table();
        broker.catalog().groups().stream()
                .map(GroupConfig::name)
                .filter(group -> Names.isConsumerGroup(group)
                        && hasMembers(group) == table.contains(GroupRows.UNUSED.key(group)))
                .gather(Gatherers.windowFixed(ROWS_PER_COMMAND))
                .forEach(groups -> broker.submitQuietly(
                        StateCommand.write(Outcome.ignored(), decision -> review(decision, groups))));
    }

    private boolean review(Decision decision, List<String> groups) {
        decision.requireSpace(Decision.RECORDS_BYTES);
        for (String group : groups) {
            StateKey<Long> key = GroupRows.UNUSED.key(group);
            var write = new StateWrite(decision.state(), key, decision.nowMs());
            if (hasMembers(group)) {
                decision.delete(key);
            } else if (decision.state().groups().get(group) != null
                    && !decision.state().table().contains(key)
                    && write.fitsForClient()) {
                decision.put(write);
            }
        }
        return true;
    }

    /** Returns null if the group is in use, or no review has seen it unused yet. */
    public @Nullable Long unusedSinceMs(StateTable table, String group) {
        return hasMembers(group) || GroupRows.hasPendingOffsets(table, group)
                ? null
                : table.get(GroupRows.UNUSED.key(group));
    }

    boolean hasMembers(String group) {
        return broker.membership().isOnline(group)
                || !broker.membership().pollers().of(group).isEmpty()
                || broker.coordinatedMembers().count(group) > 0;
    }
}
