package io.ternmq.broker.assignment;

import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.PeerShard;
import io.ternmq.broker.receive.LeaseRequest;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.shard.catalog.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** A topic's partitions across all shards, in an order that is the same on every shard. */
final class ClusterPartitions {
    private static final String LOCAL = "";

    private final List<Assignments.Queue> partitions = new ArrayList<>();
    private final List<String> brokers = new ArrayList<>();

    ClusterPartitions(Broker broker, Topic topic) {
        List<PeerShard> peers = broker.peerShards();
        if (peers.isEmpty()) {
            add(LOCAL, broker.readableQueues(topic));
            return;
        }
        PartitionMap map = broker.partitionMap(topic.name());
        // the peers are sorted by shard number; insert this shard at the gap in their numbers
        int number = 0;
        for (PeerShard peer : peers) {
            if (peer.number() > number && map.hasShard(number)) {
                add(LOCAL, map.queueCount(number, topic.queueCount()));
            }
            Topic peerTopic = peer.catalog().topic(topic.name());
            if (peerTopic != null && map.hasShard(peer.number())) {
                add(peer.brokerName(), map.queueCount(peer.number(), peerTopic.queueCount()));
            }
            number = peer.number() + 1;
        }
        if (number == peers.size() && map.hasShard(number)) {
            add(LOCAL, map.queueCount(number, topic.queueCount()));
        }
    }

    private void add(String brokerName, int count) {
        brokers.add(brokerName);
        IntStream.range(0, count).forEach(id -> partitions.add(new Assignments.Queue(brokerName, id)));
    }

    int count() {
        return partitions.size();
    }

    List<Assignments.Queue> all() {
        return partitions;
    }

    /**
     * @param indexes 0 to {@link #count}-1, or only {@link LeaseRequest#ANY_QUEUE}, which yields one wildcard partition per shard
     */
    List<Assignments.Queue> at(List<Integer> indexes) {
        return indexes.equals(List.of(LeaseRequest.ANY_QUEUE))
                ? brokers.stream()
                        .map(name -> new Assignments.Queue(name, LeaseRequest.ANY_QUEUE))
                        .toList()
                : indexes.stream().map(partitions::get).toList();
    }
}
