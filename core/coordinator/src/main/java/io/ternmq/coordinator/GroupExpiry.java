package io.ternmq.coordinator;

import io.ternmq.admin.NameEscaping;
import io.ternmq.broker.admin.AdminService;
import io.ternmq.log.index.Holes;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.node.LocalShard;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.state.GroupRows;
import io.ternmq.shard.state.RetentionHold;
import io.ternmq.shard.state.StateWrite;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the groups that Kafka's clients have stopped using, with their offsets. A group stays unless every shard shows
 * that nobody else relies on it. It also stays if its next consumer could not create it again as it is, or if it has a
 * backlog and has ever committed. Runs on the metadata shard's leader. Thread-safe.
 */
final class GroupExpiry {
    private static final Logger LOG = LoggerFactory.getLogger(GroupExpiry.class);
    private static final long PERIOD_MS_MAX = TimeUnit.MINUTES.toMillis(10);
    private static final int PERIODS_MIN = 4;

    private final LocalShard shard;
    private final long retentionMs;
    private final UnsubscribedTopics topics;

    /** The time between checks, and between updates of a group's row. */
    private final long periodMs;

    GroupExpiry(LocalShard shard, long retentionMs) {
        this.shard = shard;
        this.retentionMs = retentionMs;
        this.topics = new UnsubscribedTopics(shard, retentionMs);
        this.periodMs = Math.min(PERIOD_MS_MAX, retentionMs / PERIODS_MIN);
    }

    /** Checks the groups periodically, for as long as this node leads the shard. */
    void start() {
        shard.adminExecutor().schedulePeriodic(periodMs, this::expire);
    }

    /** Restarts the group's retention time. */
    void noteUse(Decision decision, String group) {
        StateKey<Long> key = GroupRows.LAST_USED.key(group);
        if (decision.state().table().getOrDefault(key, 0L) + periodMs < decision.nowMs()
                && decision.state().groups().get(group) != null) {
            note(decision, key, decision.nowMs());
        }
    }

    /** Stops the retention time of a group that has members. */
    static void suspend(Decision decision, String group) {
        decision.delete(GroupRows.LAST_USED.key(group));
    }

    /** Writes a row that expiry needs. Without room for a new one, the group stays. */
    static <V> void note(Decision decision, StateKey<V> key, V value) {
        var write = new StateWrite(decision.state(), key, value);
        if (write.fitsForClient()) {
            decision.requireSpace(Decision.RECORDS_BYTES);
            decision.append(write.record());
        }
    }

    static boolean hasOnlyKafkaOffsets(Decision decision, String group) {
        return decision.state().table().contains(GroupRows.KAFKA_ONLY.key(group))
                || decision.progress().topics(group).isEmpty();
    }

    /** Returns whether a shard has no sign of the group's use by another protocol. */
    static boolean isKafkaOnly(LocalShard shard, Decision decision, String group) {
        return hasOnlyKafkaOffsets(decision, group)
                && !GroupRows.hasPendingOffsets(decision.state().table(), group)
                && !decision.progress().hasBuffered(group)
                && shard.broker().membership().consumers(group) == null
                && Stream.of(Names.retryTopic(group), Names.deadLetterTopic(group))
                        .flatMap(name ->
                                Stream.ofNullable(decision.state().topics().get(name)))
                        .flatMapToInt(topic -> IntStream.of(topic.queueNos()))
                        .allMatch(queueNo -> decision.nextOffset(queueNo) == 0);
    }

    /** Returns whether the group has not consumed all messages of the topic. */
    static boolean hasBacklog(LocalShard shard, Decision decision, String group, String name) {
        Topic topic = decision.state().topics().get(name);
        QueueIndex queues = shard.broker().shard().queues();
        return topic != null
                && IntStream.range(0, topic.queueCount()).anyMatch(queueId -> {
                    int queueNo = topic.queueNo(queueId);
                    long next = Math.max(
                            queues.minOffset(queueNo), decision.progress().get(group, name, queueId));
                    return Holes.skip(queues, queueNo, next) < decision.nextOffset(queueNo);
                });
    }

    private void expire(AdminService admin) {
        Catalog catalog = shard.broker().catalog();
        for (StateKey<Long> key : catalog.table().keys(GroupRows.LAST_USED)) {
            String group = key.name(0);
            // The shard's writer decides again, because a client may have returned meanwhile.
            Predicate<Decision> isStillDue = decision ->
                    isDue(decision.state().table(), decision.state().groups().get(group))
                            && isKafkaOnly(shard, decision, group);
            if (!isDue(catalog.table(), catalog.group(group))) {
                continue;
            }
            // A group that has never committed cannot return to its backlog.
            List<String> held = catalog.featureLevel().has(Feature.TEMPORARY_GROUPS)
                            && topics.offsetSums(group).isEmpty()
                    ? List.of()
                    : List.copyOf(topics.heldBy(group).keySet());
            if (allShardsAgree(new ShardOffsets.CheckGroupExpiry(group, false, held))
                    && allShardsAgree(new ShardOffsets.CheckGroupExpiry(group, true, held))
                    && admin.tombstones().deleteGroupIf(group, isStillDue)) {
                LOG.info(
                        "Deleted the group '{}' and its offsets: unused for kafka.offsets-retention",
                        NameEscaping.unescapeGroup(group));
            }
        }
        if (catalog.featureLevel().has(Feature.RETENTION_HOLDS)) {
            shard.broker().coordinatedMembers().groups().stream()
                    .filter(group -> GroupConfig.of(group).equals(catalog.group(group)))
                    .forEach(topics::expire);
        }
    }

    private boolean isDue(StateTable table, @Nullable GroupConfig group) {
        if (group == null
                || !group.equals(GroupConfig.of(group.name()))
                || !shard.identity().creation().groups(group.name())
                || !table.ids(StateKind.GROUP_MEMBER, group.name()).isEmpty()) {
            return false;
        }
        Long usedMs = table.get(GroupRows.LAST_USED.key(group.name()));
        return usedMs != null
                && shard.broker().shard().retentionAgeMs(usedMs) >= retentionMs + periodMs
                && shard.timeMs()
                        >= RetentionHold.expiresMs(shard.broker().catalog(), usedMs, usedMs + retentionMs + periodMs);
    }

    /** Throws if a shard does not respond. */
    private boolean allShardsAgree(ShardOffsets.CheckGroupExpiry check) {
        return !topics.askAll(check).contains(false);
    }
}
