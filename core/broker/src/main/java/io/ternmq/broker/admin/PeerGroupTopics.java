package io.ternmq.broker.admin;

import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.PeerShard;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.GroupConfig;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What groups consume in the other shards. A group gets offsets in a shard only when a consumer polls that shard, but
 * the shard's messages are part of the group's lag before that. Admin threads only.
 */
record PeerGroupTopics(Broker broker) {

    /** Returns the groups that only other shards have, as this node knows them. A shard auto-creates its own groups. */
    Map<String, GroupConfig> absentGroups() {
        Map<String, GroupConfig> absent = new HashMap<>();
        for (PeerShard peer : broker.peerShards()) {
            peer.catalog().groups().stream()
                    .filter(group -> broker.catalog().group(group.name()) == null)
                    .forEach(group -> absent.putIfAbsent(group.name(), group));
        }
        return absent;
    }

    /** Like {@link #of}, for the groups of all shards. */
    Map<String, Set<String>> ofAllGroups() {
        return of(broker.peerShards().stream()
                .flatMap(peer -> peer.catalog().groups().stream())
                .map(GroupConfig::name)
                .collect(Collectors.toSet()));
    }

    /** Returns, by group, this shard's topics that the group consumes in another shard. Omits groups without any. */
    Map<String, Set<String>> of(Collection<String> groups) {
        Map<String, Set<String>> topics = new HashMap<>();
        broker.peerConsumption().topics(groups).forEach((group, consumed) -> {
            Set<String> shared = consumed.stream().filter(this::hasPartitions).collect(Collectors.toSet());
            // MQTT's own group reads the other shards by log position, and never has offsets there.
            if (!shared.isEmpty() && !group.equals(Names.MQTT_GROUP)) {
                topics.put(group, shared);
            }
        });
        return topics;
    }

    private boolean hasPartitions(String topic) {
        return Names.isShardedTopic(topic)
                && broker.catalog().topic(topic) != null
                && !broker.isOutsidePartitionMap(topic);
    }
}
