package io.ternmq.node.messaging;

import io.ternmq.broker.admin.ShardedTopics;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.PeerShard;
import io.ternmq.node.Caller;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardIdentity;
import io.ternmq.node.ShardRouter;
import io.ternmq.protocol.attribute.MessageType;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Provides a topic's routes, as one shard sees them, to clients that connect to each shard directly. A route says
 * where the topic's partitions are. Thread-safe.
 */
public final class TopicRoutes {
    /** RocketMQ's permission bits. */
    public static final int WRITE = Permission.WRITE;

    public static final int ALL_PERMISSIONS = Permission.ALL;

    /** The key-value namespace in which clients store a topic's queue order. */
    private static final String ORDER_NAMESPACE = "ORDER_TOPIC_CONFIG";

    private final int number;
    private final ShardIdentity identity;
    private final Broker broker;
    private final ShardedTopics topics;
    private final ShardRouter router;

    /**
     * A topic's partitions in one shard.
     *
     * @param proxyAddress a node that forwards to the shard's leader; empty if there is none
     * @param followers the addresses of the followers that serve reads, by broker id
     * @param portOffset the difference between the port numbers of the route's shard and those of the local shard
     * @param readableQueues at least {@code readQueues}: retired partitions stay readable until they are drained
     * @param permission as configured, whether or not this shard {@linkplain #offersWrites offers writes}
     */
    public record ShardRoute(
            int shard,
            PartitionMap map,
            String brokerName,
            String address,
            String proxyAddress,
            Map<Integer, String> followers,
            int portOffset,
            int readQueues,
            int readableQueues,
            int writeQueues,
            int permission) {
        public boolean isReadable() {
            return Permission.isReadable(permission);
        }

        public boolean isWritable() {
            return Permission.isWritable(permission);
        }
    }

    TopicRoutes(LocalShard shard) {
        this.number = shard.number();
        this.identity = shard.identity();
        this.broker = shard.broker();
        this.router = shard.node().router();
        this.topics = new ShardedTopics(broker);
    }

    /** Runs {@code next} on the caller's loop once every shard has the topic, or after a short while. */
    public void whenReplicated(String topic, Caller caller, Runnable next) {
        topics.whenReplicated(topic, (delayMs, step) -> caller.later(delayMs, step::finish), next::run);
    }

    /**
     * Returns the topic's route in this shard. Returns null if the shard neither has the topic nor will get it by
     * replication, or is not in its partition map.
     */
    public @Nullable ShardRoute local(String name) {
        return local(name, topics.shared(name));
    }

    /** Returns the routes of all shards for one version of the topic, this shard's first. */
    public List<ShardRoute> all(String name) {
        Topic shared = topics.shared(name);
        return Stream.concat(Stream.ofNullable(local(name, shared)), others(name, shared).stream())
                .toList();
    }

    private @Nullable ShardRoute local(String name, @Nullable Topic shared) {
        Topic topic = broker.catalog().topic(name);
        TopicConfig config = config(shared, topic);
        PartitionMap map = partitionMap(name, shared);
        if (config == null
                || !map.hasShard(number)
                || (name.equals(Names.TEMPLATE_TOPIC) && !identity.creation().topics())) {
            return null;
        }
        return new ShardRoute(
                number,
                map,
                identity.brokerName(),
                identity.address(),
                broker.replicas().proxy(),
                broker.followerReads().addresses(number, 0),
                0,
                map.queueCount(number, config.readQueues()),
                map.queueCount(number, topic == null ? config.readQueues() : broker.readableQueues(topic)),
                map.queueCount(number, config.writeQueues()),
                config.permission());
    }

    /**
     * Returns the topic's routes in the other shards. All their retired partitions count as readable, even empty ones.
     * The template topic has the shards of a new topic, because clients select the first partitions from its route.
     */
    private List<ShardRoute> others(String name, @Nullable Topic shared) {
        boolean isTemplate = name.equals(Names.TEMPLATE_TOPIC);
        if (isTemplate && local(name) == null) {
            return List.of();
        }
        int newShardCount = isTemplate ? router.metadata().catalog().shardCount() : 0;
        PartitionMap map = newShardCount > 0 ? PartitionMap.over(newShardCount) : partitionMap(name, shared);
        List<ShardRoute> routes = new ArrayList<>();
        for (PeerShard shard : broker.peerShards()) {
            Catalog catalog = isTemplate ? broker.catalog() : shard.catalog();
            Topic topic = catalog.topic(name);
            TopicConfig config = config(shared, topic);
            if (config != null && map.hasShard(shard.number())) {
                routes.add(new ShardRoute(
                        shard.number(),
                        map,
                        shard.brokerName(),
                        shard.address(),
                        shard.proxyAddress(),
                        broker.followerReads().addresses(shard.number(), shard.portOffset()),
                        shard.portOffset(),
                        map.queueCount(shard.number(), config.readQueues()),
                        map.queueCount(shard.number(), topic == null ? config.readQueues() : topic.queueCount()),
                        map.queueCount(shard.number(), config.writeQueues()),
                        config.permission()));
            }
        }
        return Collections.unmodifiableList(routes);
    }

    /** Returns the configuration that a topic has, or will soon have, in a shard. */
    private static @Nullable TopicConfig config(@Nullable Topic shared, @Nullable Topic own) {
        return shared != null ? shared.config() : own == null ? null : own.config();
    }

    private PartitionMap partitionMap(String name, @Nullable Topic shared) {
        return shared == null ? partitionMap(name) : topics.partitionMap(shared);
    }

    public PartitionMap partitionMap(String topic) {
        return broker.partitionMap(topic);
    }

    /** Returns false while an operator has withdrawn this shard from the producers' routes. */
    public boolean offersWrites() {
        return broker.writes().isOpen();
    }

    public boolean exists(String topic) {
        return broker.catalog().topic(topic) != null;
    }

    /** Returns the message types that the topic accepts; empty if this shard lacks it. */
    public Set<MessageType> acceptedTypes(String name) {
        Topic topic = broker.catalog().topic(name);
        return topic == null ? Set.of() : MessageType.acceptedBy(topic.config().attributes());
    }

    /** Returns the partition order that RocketMQ's tools have stored for the topic, or null. */
    public @Nullable String partitionOrder(String topic) {
        return broker.catalog().setting(new SettingKey(ORDER_NAMESPACE, topic));
    }

    /** Returns the addresses of all shards, sorted by broker name. */
    public Map<String, String> brokers() {
        Map<String, String> addresses = new TreeMap<>(Map.of(identity.brokerName(), identity.address()));
        broker.peerShards().forEach(shard -> addresses.put(shard.brokerName(), shard.address()));
        return addresses;
    }

    /** Returns the topics of all shards, sorted. */
    public List<String> topicNames() {
        return Stream.concat(
                        Stream.of(broker.catalog()),
                        broker.peerShards().stream().map(PeerShard::catalog))
                .flatMap(catalog -> catalog.topics().stream())
                .map(Topic::name)
                .distinct()
                .sorted()
                .toList();
    }

    public List<String> systemTopicNames() {
        return topicNames().stream().filter(Names::isSystemTopic).toList();
    }
}
