package io.ternmq.pubsub;

import io.ternmq.node.Cancellable;
import io.ternmq.node.ShardHandle;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.command.Decision;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the group of a shared subscription start at the current end of every shard.
 *
 * <p>For each shard other than the metadata shard, the start is first stored in the metadata shard as a log position.
 * The position is later converted to offsets in the shard that it
 * refers to. Subscribing therefore does not depend on that shard's leader. Older releases kept a group's progress in
 * the same rows.
 *
 * <p>The metadata shard's own row only records that the group has started. Offsets cannot tell, because a group has
 * none while its topic does not exist. Version 0.1 ignores that row.
 */
public final class GroupStarts {
    private static final Logger LOG = LoggerFactory.getLogger(GroupStarts.class);

    /** By shard and group. */
    private static final StateType<Long> POSITIONS = StateType.of(StateKind.MQTT_GROUP_START, Long.class);

    private static final long RETRY_MS = 1_000;

    private final PubSubContext context;
    private final StateStore store;

    private final List<HomeLink> links;
    private final RateLimitedLog warnings;

    /** The keys of the stored start positions that are currently being converted to group offsets. */
    private final Set<StateKey<Long>> starting = new HashSet<>();

    GroupStarts(PubSubContext context, StateStore store, List<HomeLink> links) {
        this.context = context;
        this.store = store;

        this.links = links;
        this.warnings = new RateLimitedLog(LOG, context::nowMs);
        AtomicBatch orphans = store.newBatch();
        store.table().keys(POSITIONS).stream()
                .filter(key -> context.catalog().group(key.name(1)) == null)
                .forEach(orphans::remove);
        store.store(orphans, new LoggingCallback<>("the cleanup of deleted groups"));
    }

    private static StateKey<Long> key(int shard, String group) {
        return POSITIONS.key(Integer.toString(shard), group);
    }

    /** @param endPosition returns the end of another shard's log */
    void startAtEnd(AtomicBatch batch, String group, String topic, IntToLongFunction endPosition) {
        boolean isNew = context.catalog().group(group) == null;
        AtomicBatch positions = store.newBatch();
        for (int shard = 1; shard <= links.size(); shard++) {
            if (isNew || store.table().get(key(shard, group)) == null) {
                positions.put(key(shard, group), endPosition.applyAsLong(shard));
            }
        }
        // Store the end positions only for a new group. If an existing group has no offsets in a shard, that shard got
        // the topic after the group started, so the group must not skip any message there.
        StateKey<Long> started = key(0, group);
        AtomicBatch start = store.newBatch();
        start.putForClient(started, 0L);
        start.ifNotStarted(group, topic, positions);
        start.startGroup(group, topic, Decision::nextOffset);
        // The row of a deleted group stays until the next restart.
        batch.ifValue(started, row -> isNew || row == null, start);
    }

    /**
     * Returns the shards in which the group's start offsets are not set yet, and begins to set them. The group must
     * not receive from those shards until then.
     */
    public BitSet pendingShards(String group, String topic) {
        BitSet pending = new BitSet();
        for (int shard = 1; shard <= links.size(); shard++) {
            StateKey<Long> key = key(shard, group);
            Long position = store.table().get(key);
            if (position != null) {
                pending.set(shard);
                if (starting.add(key)) {
                    start(shard, key, new StartGroup(group, topic, position));
                }
            }
        }
        return pending;
    }

    private void start(int number, StateKey<Long> key, StartGroup request) {
        ShardHandle shard = context.shard().node().router().shard(number);
        Callback<AtomicBatch> removed = Callback.of(stored -> starting.remove(key), failure -> {
            warnings.warn(
                    "start",
                    "The group '" + request.group() + "' cannot receive from " + shard.brokerName() + " yet: "
                            + failure.detail());
            context.later(RETRY_MS, () -> starting.remove(key));
        });
        Cancellable unused = shard.call(context, request, removed.after(started -> {
            AtomicBatch batch = store.newBatch();
            batch.remove(key);
            store.store(batch, removed);
        }));
    }
}
