package io.ternmq.broker.assignment;

import io.ternmq.broker.access.Broker;
import io.ternmq.broker.access.OtherShard;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.receive.Take;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** A topic's queues across all shards, in an order that is the same on every shard. */
final class ClusterQueues {
    private static final String HERE = "";

    private final List<Assignments.Queue> queues = new ArrayList<>();
    private final List<String> brokers = new ArrayList<>();

    ClusterQueues(Broker broker, Topic topic) {
        List<OtherShard> others = broker.otherShards();
        if (others.isEmpty()) {
            add(HERE, broker.readableQueues(topic));
            return;
        }
        int number = 0; // this shard's number is the gap in the peer numbers
        for (OtherShard other : others) {
            if (other.number() > number && !brokers.contains(HERE)) {
                add(HERE, topic.queueCount());
            }
            Topic there = other.catalog().topic(topic.name());
            if (there != null) {
                add(other.brokerName(), there.queueCount());
            }
            number = other.number() + 1;
        }
        if (!brokers.contains(HERE)) {
            add(HERE, topic.queueCount());
        }
    }

    private void add(String brokerName, int count) {
        brokers.add(brokerName);
        IntStream.range(0, count).forEach(id -> queues.add(new Assignments.Queue(brokerName, id)));
    }

    int count() {
        return queues.size();
    }

    List<Assignments.Queue> all() {
        return queues;
    }

    /**
     * @param indexes 0 to {@link #count}-1, or only {@link Take#ANY_QUEUE}, which yields one wildcard queue per shard
     */
    List<Assignments.Queue> at(List<Integer> indexes) {
        return indexes.equals(List.of(Take.ANY_QUEUE))
                ? brokers.stream()
                        .map(name -> new Assignments.Queue(name, Take.ANY_QUEUE))
                        .toList()
                : indexes.stream().map(queues::get).toList();
    }
}
