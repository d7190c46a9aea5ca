package io.ternmq.remoting.route;

import io.ternmq.broker.access.OtherShard;
import io.ternmq.broker.catalog.Names;
import io.ternmq.broker.catalog.Permission;
import io.ternmq.broker.catalog.SettingKey;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.catalog.TopicConfig;
import io.ternmq.broker.manage.ShardedTopics;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.access.BrokerAccess;
import io.ternmq.remoting.access.BrokerIdentity;
import io.ternmq.remoting.body.JsonBody;
import io.ternmq.remoting.body.JsonObject;
import io.ternmq.remoting.connection.Exchange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Handles route lookups and topic listings. */
public final class RouteRequests {
    /** The key-value namespace in which clients store a topic's queue order. */
    private static final String ORDER_NAMESPACE = "ORDER_TOPIC_CONFIG";

    private static final String DETOUR_SUFFIX = "-2";

    private static final String REPLY_TOPIC_SUFFIX = "_REPLY_TOPIC";

    private final BrokerAccess access;
    private final ShardedTopics topics;

    public RouteRequests(BrokerAccess access) {
        this.access = access;
        this.topics = new ShardedTopics(access.broker());
    }

    public void route(Exchange exchange, RemotingFrame request) {
        String topic = request.getRequired("topic");
        if (!exchange.connection().principal().isKnown()) {
            exchange.succeed(JsonObject.of("brokerDatas", List.of(broker()))
                    .with("queueDatas", List.of(queues(1, 1, Permission.ALL)))); // The same route whether or not the topic exists.
            return;
        }
        topics.whenCopied(topic, exchange.connection()::later, () -> route(exchange, topic));
    }

    private void route(Exchange exchange, String topic) {
        List<JsonBody> allQueues = new ArrayList<>();
        List<JsonBody> brokers = new ArrayList<>();
        JsonBody queues = queues(topic);
        if (queues != null) {
            allQueues.add(queues);
            brokers.add(broker());
        }
        TopicConfig config = topics.configIn(access.catalog(), topic);
        String proxy = access.broker().replicas().proxy();
        if (queues != null
                && config != null
                && !proxy.isEmpty()
                && access.broker().writes().isOpen()) {
            addDetour(access.identity().brokerName(), proxy, config, allQueues, brokers);
        }
        if (!isForMaking(topic)) {
            access.broker().otherShards().forEach(shard -> addShard(shard, topic, allQueues, brokers));
        }
        if (allQueues.isEmpty()) {
            exchange.answer(ResponseCode.TOPIC_NOT_EXIST, "no route for the topic '" + topic + "'");
            return;
        }
        exchange.succeed(JsonObject.of("brokerDatas", brokers)
                .with("filterServerTable", Map.of())
                .with("orderTopicConf", access.catalog().setting(new SettingKey(ORDER_NAMESPACE, topic)))
                .with("queueDatas", allQueues));
    }

    /**
     * After a failed send RocketMQ's producers try another broker name, but no other address of the same broker. So each shard has a
     * second, write-only name at a node that forwards to the leader. It is always listed, with all write queues: clients hash keys over
     * the whole list, and each queue must get an equal share whichever nodes are up.
     */
    private void addDetour(
            String shard, String address, TopicConfig config, List<JsonBody> queues, List<JsonBody> brokers) {
        if (Permission.isWritable(config.permission())) {
            queues.add(queues(shard + DETOUR_SUFFIX, 0, config.writeQueues(), Permission.WRITE));
            brokers.add(broker(shard + DETOUR_SUFFIX, address));
        }
    }

    /**
     * Returns whether the route leads to topic creation, which happens on the metadata shard and is replicated to the
     * others.
     */
    private boolean isForMaking(String topic) {
        return topic.equals(Names.TEMPLATE_TOPIC) || isNamesake(topic) || isForReplies(topic);
    }

    /** Lists all queues of a peer shard as readable, because this shard cannot see which retired queues are empty. */
    private void addShard(OtherShard shard, String name, List<JsonBody> queues, List<JsonBody> brokers) {
        TopicConfig config = topics.configIn(shard.catalog(), name);
        if (config == null) {
            return;
        }
        Topic topic = shard.catalog().topic(name);
        int readQueues = topic == null ? config.readQueues() : topic.queueCount();
        queues.add(queues(shard.brokerName(), readQueues, config.writeQueues(), config.permission()));
        brokers.add(broker(shard.brokerName(), shard.address()));
        addDetour(shard.brokerName(), shard.detour(), config, queues, brokers);
    }

    private @Nullable JsonBody queues(String name) {
        TopicConfig config = topics.configIn(access.catalog(), name);
        if (config == null) {
            return isNamesake(name) || isForReplies(name) ? queues(1, 1, Permission.ALL) : null;
        }
        if (name.equals(Names.TEMPLATE_TOPIC) && !access.creation().topics()) {
            return null;
        }
        Topic topic = access.catalog().topic(name);
        return queues(
                topic == null ? config.readQueues() : access.broker().readableQueues(topic),
                config.writeQueues(),
                access.broker().writes().isOpen() ? config.permission() : config.permission() & ~Permission.WRITE);
    }

    private JsonBody queues(int readQueues, int writeQueues, int permission) {
        return queues(access.identity().brokerName(), readQueues, writeQueues, permission);
    }

    private static JsonBody queues(String brokerName, int readQueues, int writeQueues, int permission) {
        return JsonObject.of("brokerName", brokerName)
                .with("perm", permission)
                .with("readQueueNums", readQueues)
                .with("topicSysFlag", 0)
                .with("writeQueueNums", writeQueues);
    }

    /** Replies go directly to the requester and are not stored, so their topic need not exist. */
    private boolean isForReplies(String name) {
        return name.equals(access.identity().clusterName() + REPLY_TOPIC_SUFFIX);
    }

    /**
     * Returns whether the name is the cluster or broker name, whose route clients use to find brokers for topic
     * creation. That route has no more queues than an auto-created topic.
     */
    private boolean isNamesake(String name) {
        return name.equals(access.identity().clusterName())
                || name.equals(access.identity().brokerName());
    }

    private JsonBody broker() {
        return broker(access.identity().brokerName(), access.identity().address());
    }

    private JsonBody broker(String name, String address) {
        return JsonObject.of("brokerAddrs", Map.of("0", address))
                .with("brokerName", name)
                .with("cluster", access.identity().clusterName())
                .with("enableActingMaster", false);
    }

    /** Lists the brokers of the cluster: one for each shard. */
    public void cluster(Exchange exchange, RemotingFrame request) {
        BrokerIdentity identity = access.identity();
        Map<String, JsonBody> brokers = new TreeMap<>(Map.of(identity.brokerName(), broker()));
        access.broker()
                .otherShards()
                .forEach(shard -> brokers.put(shard.brokerName(), broker(shard.brokerName(), shard.address())));
        exchange.succeed(JsonObject.of("brokerAddrTable", brokers)
                .with("clusterAddrTable", Map.of(identity.clusterName(), List.copyOf(brokers.keySet()))));
    }

    public void topics(Exchange exchange, RemotingFrame request) {
        list(exchange, name -> true);
    }

    public void topicsOfCluster(Exchange exchange, RemotingFrame request) {
        boolean isThis = request.getRequired("cluster").equals(access.identity().clusterName());
        list(exchange, name -> isThis);
    }

    public void systemTopics(Exchange exchange, RemotingFrame request) {
        list(exchange, Names::isSystemTopic);
    }

    /** Returns an empty list, for topic kinds that TernMQ does not support. */
    public void noTopics(Exchange exchange, RemotingFrame request) {
        list(exchange, name -> false);
    }

    private void list(Exchange exchange, Predicate<String> isListed) {
        exchange.succeed(JsonObject.of(
                "topicList",
                Stream.concat(
                                Stream.of(access.catalog()),
                                access.broker().otherShards().stream().map(OtherShard::catalog))
                        .flatMap(catalog -> catalog.topics().stream())
                        .map(Topic::name)
                        .filter(isListed)
                        .distinct()
                        .sorted()
                        .toList()));
    }

    /** Lists the cluster name and broker name, which clients treat as system topics. */
    public void namesakes(Exchange exchange, RemotingFrame request) {
        BrokerIdentity identity = access.identity();
        exchange.succeed(JsonObject.of("brokerAddr", identity.address())
                .with("topicList", new TreeSet<>(List.of(identity.clusterName(), identity.brokerName()))));
    }
}
