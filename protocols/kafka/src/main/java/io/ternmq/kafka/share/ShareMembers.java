package io.ternmq.kafka.share;

import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.node.Node;
import io.ternmq.node.messaging.TopicPartitions;
import io.ternmq.protocol.limit.MemoryUse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The members of share groups that send their heartbeats to this node. Every member gets all partitions of its topics,
 * so nothing here needs to be stored or agreed on. A connection has at most one member. Thread-safe.
 */
public final class ShareMembers {
    private static final long SESSION_TIMEOUT_MS = 45_000;
    private static final int MEMBER_BYTES = 2_048;
    private static final int TOPIC_BYTES = 256;

    private final Node node;
    private final Map<KafkaConnection, ShareMember> byConnection = new HashMap<>();
    private final Map<String, Map<KafkaConnection, ShareMember>> byGroup = new HashMap<>();

    /**
     * @param group the stored name
     * @param subscription Kafka's names of the topics
     * @param assignment the subscribed topics that exist
     */
    record ShareMember(
            String group,
            String id,
            int epoch,
            String clientId,
            String host,
            List<String> subscription,
            List<TopicPartitions> assignment,
            long seenMs) {
        private long bytes() {
            return MEMBER_BYTES
                    + subscription.stream()
                            .mapToLong(name -> TOPIC_BYTES + 2L * name.length())
                            .sum();
        }
    }

    public ShareMembers(Node node) {
        this.node = node;
    }

    /** Returns whether a group, given by its stored name, has members. */
    public boolean isActive(String group) {
        return !of(group).isEmpty();
    }

    synchronized List<ShareMember> of(String group) {
        long sinceMs = node.timeMs() - SESSION_TIMEOUT_MS;
        return byGroup.getOrDefault(group, Map.of()).values().stream()
                .filter(member -> member.seenMs >= sinceMs)
                .toList();
    }

    synchronized @Nullable ShareMember get(KafkaConnection client) {
        return byConnection.get(client);
    }

    /** @throws ShareException if the memory budget has no room for the member */
    synchronized void put(KafkaConnection client, ShareMember member) {
        ShareMember before = byConnection.get(client);
        if (before != null && before.bytes() >= member.bytes()) {
            node.memory().charge(MemoryUse.SUBSCRIPTIONS, member.bytes());
        } else if (!node.memory().tryCharge(MemoryUse.SUBSCRIPTIONS, client.owner(), member.bytes())) {
            throw new ShareException(
                    KafkaError.COORDINATOR_LOAD_IN_PROGRESS,
                    node.memory()
                            .reportRejection(
                                    MemoryUse.SUBSCRIPTIONS, client.owner().name()));
        }
        remove(client);
        byConnection.put(client, member);
        byGroup.computeIfAbsent(member.group, absent -> new HashMap<>()).put(client, member);
    }

    synchronized void remove(KafkaConnection client) {
        ShareMember member = byConnection.remove(client);
        if (member != null) {
            node.memory().release(MemoryUse.SUBSCRIPTIONS, member.bytes());
            byGroup.computeIfPresent(member.group, (group, members) -> {
                members.remove(client);
                return members.isEmpty() ? null : members;
            });
        }
    }
}
