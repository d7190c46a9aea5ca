package io.ternmq.server.client;

import io.ternmq.AllocationStrategies;
import io.ternmq.AllocationStrategy;
import io.ternmq.Filter;
import io.ternmq.Partition;
import io.ternmq.StartAt;
import io.ternmq.client.member.Presence;
import io.ternmq.client.route.TopicRoute;
import io.ternmq.engine.MemberTerms;
import io.ternmq.engine.OffsetRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/** The queues assigned to this member, and its offsets in them. Confined to the member's thread. */
final class AssignedQueues {

    private final AllocationStrategy strategy = AllocationStrategies.average();
    private final Map<Partition, QueueProgress> progressByQueue = new TreeMap<>();
    private final Servers servers;
    private final MemberTerms terms;
    private final String topic;
    private final Topics topics;
    /**
     * The queues that existed when this member joined. Newer queues are read from the beginning, so that no message is
     * skipped.
     */
    private final Set<Partition> firstQueues = new HashSet<>();

    private boolean hasBegun;
    private boolean topicIsThere;

    /** @param topic the subscribed topic, as opposed to the retry topic */
    AssignedQueues(Servers servers, MemberTerms terms, String topic) {
        this.servers = servers;
        this.terms = terms;
        this.topic = topic;
        this.topics = new Topics(servers);
    }

    Collection<QueueProgress> all() {
        return progressByQueue.values();
    }

    /** Records that the topic did not exist at join time, so all its queues count as new. */
    void beginBeforeTopic() {
        hasBegun = true;
    }

    /** Returns whether the topic existed at the last rebalance; its first message may create it. */
    boolean isTopicThere() {
        return topicIsThere;
    }

    /**
     * Recomputes the assignment.
     *
     * @param clientId this member
     * @param seat the membership, which knows the other members
     * @return the revoked queues
     */
    List<QueueProgress> rebalance(String clientId, Presence.Seat seat) {
        Map<Partition, Filter> mine = new TreeMap<>();
        for (Map.Entry<String, Filter> wanted : terms.topics().entrySet()) {
            List<Partition> queues =
                    topics.find(wanted.getKey()).map(TopicRoute::readable).orElse(List.of());
            if (wanted.getKey().equals(topic)) {
                topicIsThere = !queues.isEmpty();
                if (!hasBegun) {
                    firstQueues.addAll(queues);
                }
            }
            strategy.allocate(clientId, seat.clients(), queues).forEach(queue -> mine.put(queue, wanted.getValue()));
        }
        hasBegun = true;
        List<QueueProgress> lost = new ArrayList<>();
        progressByQueue.values().removeIf(progress -> !mine.containsKey(progress.queue()) && lost.add(progress));
        mine.forEach((queue, filter) -> progressByQueue.computeIfAbsent(queue, added -> begin(added, filter)));
        return lost;
    }

    private QueueProgress begin(Partition queue, Filter filter) {
        OptionalLong committed = servers.await(servers.offsets().committed(terms.group(), queue));
        if (committed.isPresent()) {
            return new QueueProgress(queue, filter, committed.getAsLong(), committed.getAsLong());
        }
        OffsetRange range = servers.await(servers.offsets().range(queue));
        boolean fromEnd = terms.start() == StartAt.LATEST && firstQueues.contains(queue);
        return new QueueProgress(queue, filter, fromEnd ? range.end() : range.begin(), -1);
    }

    /** Commits the offsets that changed since the last commit. */
    void commit(Collection<QueueProgress> which) {
        Map<Partition, Long> offsets = new HashMap<>();
        for (QueueProgress progress : which) {
            if (progress.offsetToCommit() >= 0) {
                offsets.put(progress.queue(), progress.offsetToCommit());
            }
        }
        servers.await(servers.offsets().commit(terms.group(), offsets));
        for (QueueProgress progress : which) {
            Long offset = offsets.get(progress.queue());
            if (offset != null) {
                progress.committed(offset);
            }
        }
    }
}
