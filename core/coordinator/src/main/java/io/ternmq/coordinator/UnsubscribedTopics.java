package io.ternmq.coordinator;

import io.ternmq.admin.NameEscaping;
import io.ternmq.broker.admin.ShardAccess;
import io.ternmq.broker.member.CoordinatedMember;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.state.GroupRows;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes a Kafka group's offsets in the topics that its members no longer subscribe to, as Kafka does. A backlog
 * keeps them, because the members that consume it may only be down. Runs on an admin thread of the metadata shard's
 * leader.
 */
final class UnsubscribedTopics {
    /** By group and topic. */
    static final StateType<Unsubscribed> TYPE = StateType.of(StateKind.UNSUBSCRIBED, Unsubscribed.class);

    private static final Logger LOG = LoggerFactory.getLogger(UnsubscribedTopics.class);

    private final LocalShard shard;
    private final long retentionMs;

    /** @param offsetSum changes with a commit, which restarts the time */
    public record Unsubscribed(long sinceMs, long offsetSum) {}

    UnsubscribedTopics(LocalShard shard, long retentionMs) {
        this.shard = shard;
        this.retentionMs = retentionMs;
    }

    /** Returns the sum of the group's offsets in all shards, by each topic that it holds. Throws if a shard is away. */
    Map<String, Long> heldBy(String group) {
        Map<String, Long> sums = offsetSums(group);
        table().keys(GroupRows.SUBSCRIPTION, group).forEach(key -> sums.putIfAbsent(key.name(1), 0L));
        return sums;
    }

    /** Like {@link #heldBy}, without the topics in which the group has no offset. */
    Map<String, Long> offsetSums(String group) {
        Map<String, Long> sums = new HashMap<>();
        askAll(new ShardOffsets.ReadGroupOffsets(group, null, false)).stream()
                .flatMap(List::stream)
                .forEach(offset -> sums.merge(offset.topic(), offset.offset(), Long::sum));
        return sums;
    }

    /** Call periodically for a group that has members. */
    void expire(String group) {
        List<CoordinatedMember> members = shard.broker().coordinatedMembers().of(group);
        if (members.isEmpty()
                || members.stream().anyMatch(member -> member.partitions().isEmpty())) {
            return; // its subscriptions are not known
        }
        Map<String, Long> unsubscribed = heldBy(group);
        members.forEach(
                member -> unsubscribed.keySet().removeAll(member.partitions().keySet()));
        for (StateKey<Unsubscribed> key : table().keys(TYPE, group)) {
            if (!unsubscribed.containsKey(key.name(1))) {
                write(decision -> decision.delete(key));
            }
        }
        unsubscribed.forEach((topic, offsetSum) -> expire(group, topic, offsetSum));
    }

    private void expire(String group, String topic, long offsetSum) {
        StateKey<Unsubscribed> key = TYPE.key(group, topic);
        Unsubscribed known = table().get(key);
        if (known == null || known.offsetSum != offsetSum) {
            write(decision -> GroupExpiry.note(decision, key, new Unsubscribed(decision.nowMs(), offsetSum)));
        } else if (shard.broker().shard().retentionAgeMs(known.sinceMs) >= retentionMs
                && !askAll(new ShardOffsets.CheckTopicExpiry(group, topic, false))
                        .contains(false)
                && !askAll(new ShardOffsets.CheckTopicExpiry(group, topic, true))
                        .contains(false)) {
            LOG.info(
                    "Deleted the offsets of the group '{}' in the topic '{}': unsubscribed for kafka.offsets-retention",
                    NameEscaping.unescapeGroup(group),
                    NameEscaping.unescape(topic));
        }
    }

    /** The next period repeats a write that has failed. */
    private void write(Consumer<Decision> change) {
        boolean _ = shard.broker().shard().submit(StateCommand.write(Outcome.<Boolean>ignored(), decision -> {
            decision.requireSpace(Decision.RECORDS_BYTES);
            change.accept(decision);
            return true;
        }));
    }

    /** Throws if a shard does not respond. */
    <T> List<T> askAll(ShardRequest<T> request) {
        Node node = shard.node();
        return node.router().shards().stream()
                .map(each -> ShardAccess.await(node.callAsync(each, node.internalCaller(), request)))
                .toList();
    }

    private StateTable table() {
        return shard.broker().catalog().table();
    }
}
