package io.ternmq.cli.client;

import io.ternmq.AllocationStrategies;
import io.ternmq.AllocationStrategy;
import io.ternmq.Filter;
import io.ternmq.Partition;
import io.ternmq.StartAt;
import io.ternmq.client.member.ClientRegistration;
import io.ternmq.engine.MemberOptions;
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
    private final CliConnection connection;
    private final MemberOptions options;
    private final String topic;
    /**
     * The queues that existed when this member joined. Newer queues are read from the beginning, so that no message is
     * skipped.
     */
    private final Set<Partition> initialQueues = new HashSet<>();

    private boolean hasBegun;
    private boolean topicExists;

    /** @param topic the subscribed topic, as opposed to the retry topic */
    AssignedQueues(CliConnection connection, MemberOptions options, String topic) {
        this.connection = connection;
        this.options = options;
        this.topic = topic;
    }

    Collection<QueueProgress> all() {
        return progressByQueue.values();
    }

    /** Records that the topic did not exist at join time, so all its queues count as new. */
    void beginBeforeTopic() {
        hasBegun = true;
    }

    /**
     * Returns whether the topic existed at the last rebalance. A missing topic may appear later, because the first
     * message sent to it can create it.
     */
    boolean topicExists() {
        return topicExists;
    }

    /**
     * @param membership this member's registration in the group, which supplies the ids of all members
     * @return the queues that are no longer assigned to this member
     */
    List<QueueProgress> rebalance(String clientId, ClientRegistration.Membership membership) {
        Map<Partition, Filter> assigned = new TreeMap<>();
        for (Map.Entry<String, Filter> wanted : options.topics().entrySet()) {
            List<Partition> queues = connection.readableQueues(wanted.getKey());
            if (wanted.getKey().equals(topic)) {
                topicExists = !queues.isEmpty();
                if (!hasBegun) {
                    initialQueues.addAll(queues);
                }
            }
            strategy.allocate(clientId, membership.clients(), queues)
                    .forEach(queue -> assigned.put(queue, wanted.getValue()));
        }
        hasBegun = true;
        List<QueueProgress> revoked = new ArrayList<>();
        progressByQueue.values().removeIf(progress -> !assigned.containsKey(progress.queue()) && revoked.add(progress));
        assigned.forEach((queue, filter) -> progressByQueue.computeIfAbsent(queue, added -> begin(added, filter)));
        return revoked;
    }

    private QueueProgress begin(Partition queue, Filter filter) {
        OptionalLong committed = connection.await(connection.offsets().committed(options.group(), queue));
        if (committed.isPresent()) {
            return new QueueProgress(queue, filter, committed.getAsLong(), committed.getAsLong());
        }
        OffsetRange range = connection.await(connection.offsets().range(queue));
        boolean fromEnd = options.start() == StartAt.LATEST && initialQueues.contains(queue);
        return new QueueProgress(queue, filter, fromEnd ? range.end() : range.begin(), -1);
    }

    /** Commits the offsets that changed since the last commit. */
    void commit(Collection<QueueProgress> queues) {
        Map<Partition, Long> offsets = new HashMap<>();
        for (QueueProgress progress : queues) {
            if (progress.offsetToCommit() >= 0) {
                offsets.put(progress.queue(), progress.offsetToCommit());
            }
        }
        connection.await(connection.offsets().commit(options.group(), offsets));
        for (QueueProgress progress : queues) {
            Long offset = offsets.get(progress.queue());
            if (offset != null) {
                progress.committed(offset);
            }
        }
    }
}
