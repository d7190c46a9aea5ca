package io.ternmq.pubsub;

import io.ternmq.admin.NameEscaping;
import io.ternmq.node.Cancellable;
import io.ternmq.node.ShardHandle;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.shard.catalog.Deletion;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.state.GroupStartRows;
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
 */
public final class GroupStarts {
    private static final Logger LOG = LoggerFactory.getLogger(GroupStarts.class);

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
        store.table().keys(GroupStartRows.TYPE).stream()
                .filter(key -> context.catalog().group(key.name(1)) == null)
                .forEach(orphans::remove);
        store.store(orphans, new LoggingCallback<>("the cleanup of deleted groups"));
    }

    /** @param endPosition returns the end of another shard's log */
    void startAtEnd(AtomicBatch batch, String group, String topic, IntToLongFunction endPosition) {
        boolean isNew = context.catalog().group(group) == null;
        AtomicBatch positions = store.newBatch();
        for (int shard = 1; shard <= links.size(); shard++) {
            if (isNew || store.table().get(GroupStartRows.position(shard, group)) == null) {
                positions.put(GroupStartRows.position(shard, group), endPosition.applyAsLong(shard));
            }
        }
        // Store the end positions only for a new group. If an existing group has no offsets in a shard, that shard got
        // the topic after the group started, so the group must not skip any message there.
        StateKey<Long> started = GroupStartRows.started(group);
        long topicHash = topic.hashCode();
        AtomicBatch start = store.newBatch();
        start.putForClient(started, topicHash);
        start.ifNotStarted(group, topic, positions);
        start.startGroup(group, topic, Decision::nextOffset);
        // A leader of version 0.1 leaves the row of a deleted group, and a filter can be mapped to another topic.
        batch.ifValue(started, row -> isNew || row == null || row != topicHash, start);
    }

    /** Returns the groups that shared subscriptions have started, except those to which someone has given settings. */
    public List<String> temporaryGroups() {
        return GroupStartRows.startedGroups(store.table()).stream()
                .filter(group -> GroupConfig.of(group).equals(context.catalog().group(group)))
                .toList();
    }

    /** Deletes a temporary group in all shards, unless it has got settings or another protocol's consumer. */
    public void delete(String group, Callback<Boolean> callback) {
        context.shard()
                .adminExecutor()
                .submit(
                        context.client(),
                        admin -> {
                            boolean isDeleted = admin.groups().get(group).members() == 0
                                    && admin.tombstones()
                                            .deleteGroupIf(
                                                    group,
                                                    decision -> GroupConfig.of(group)
                                                            .equals(decision.state()
                                                                    .groups()
                                                                    .get(group)));
                            if (isDeleted) {
                                LOG.info(
                                        "Deleted the group '{}' and its offsets: no MQTT session has its shared subscription",
                                        NameEscaping.unescapeGroup(group));
                            }
                            return isDeleted;
                        },
                        callback);
    }

    /**
     * Returns the shards in which the group's start offsets are not set yet, and begins to set them. The group must
     * not receive from those shards until then.
     */
    public BitSet pendingShards(String group, String topic) {
        BitSet pending = new BitSet();
        // A shard that has yet to apply the deletion of an earlier group would delete the new offsets with it.
        boolean isDeleting = store.table().contains(Deletion.Kind.GROUP_WITH_OFFSETS.tombstone(group));
        for (int shard = 1; shard <= links.size(); shard++) {
            StateKey<Long> key = GroupStartRows.position(shard, group);
            Long position = store.table().get(key);
            if (position != null) {
                pending.set(shard);
                if (!isDeleting && starting.add(key)) {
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
        Cancellable _ = shard.call(context, request, removed.after(started -> {
            AtomicBatch batch = store.newBatch();
            batch.remove(key);
            store.store(batch, removed);
        }));
    }
}
