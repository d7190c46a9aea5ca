package io.ternmq.remoting.route;

import io.ternmq.broker.admin.ShardedTopics;
import io.ternmq.broker.core.PeerShard;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.body.JsonBody;
import io.ternmq.remoting.body.JsonObjectBody;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.context.BrokerIdentity;
import io.ternmq.remoting.context.RemotingContext;
import io.ternmq.shard.catalog.Names;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.SettingKey;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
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

    private static final String PROXY_SUFFIX = "-2";

    private static final String REPLY_TOPIC_SUFFIX = "_REPLY_TOPIC";

    private final RemotingContext context;
    private final ShardedTopics topics;

    public RouteRequests(RemotingContext context) {
        this.context = context;
        this.topics = new ShardedTopics(context.broker());
    }

    public void route(Exchange exchange, RemotingFrame request) {
        String topic = request.getRequired("topic");
        if (!exchange.connection().principal().isAuthenticated()) {
            exchange.succeed(JsonObjectBody.of("brokerDatas", List.of(broker()))
                    .with(
                            "queueDatas",
                            List.of(queues(1, 1, Permission.ALL)))); // The same route whether or not the topic exists.
            return;
        }
        topics.whenReplicated(topic, exchange.connection()::later, () -> route(exchange, topic));
    }

    private void route(Exchange exchange, String topic) {
        List<JsonBody> allQueues = new ArrayList<>();
        List<JsonBody> brokers = new ArrayList<>();
        JsonBody queues = queues(topic);
        if (queues != null) {
            allQueues.add(queues);
            brokers.add(broker());
        }
        TopicConfig config = topics.configIn(context.catalog(), topic);
        String proxy = context.broker().replicas().proxy();
        if (queues != null && config != null && context.broker().writes().isOpen()) {
            addProxyRoute(context.identity().brokerName(), proxy, config, allQueues, brokers);
        }
        if (!isForTopicCreation(topic)) {
            context.broker().peerShards().forEach(shard -> addShard(shard, topic, allQueues, brokers));
        }
        if (allQueues.isEmpty()) {
            exchange.respond(ResponseCode.TOPIC_NOT_EXIST, "no route for the topic '" + topic + "'");
            return;
        }
        exchange.succeed(JsonObjectBody.of("brokerDatas", brokers)
                .with("filterServerTable", Map.of())
                .with("orderTopicConf", context.catalog().setting(new SettingKey(ORDER_NAMESPACE, topic)))
                .with("queueDatas", allQueues));
    }

    /**
     * After a failed send RocketMQ's producers try another broker name, but no other address of the same broker. So each shard has a
     * second, write-only name at a node that forwards to the leader. It is always listed, with all write queues: clients hash keys over
     * the whole list, and each queue must get an equal share whichever nodes are up.
     */
    private void addProxyRoute(
            String shard, String address, TopicConfig config, List<JsonBody> queues, List<JsonBody> brokers) {
        if (!address.isEmpty() && Permission.isWritable(config.permission())) {
            queues.add(queues(shard + PROXY_SUFFIX, 0, config.writeQueues(), Permission.WRITE));
            brokers.add(broker(shard + PROXY_SUFFIX, address));
        }
    }

    /**
     * Returns whether the route leads to topic creation, which happens on the metadata shard and is replicated to the
     * others.
     */
    private boolean isForTopicCreation(String topic) {
        return topic.equals(Names.TEMPLATE_TOPIC) || isClusterOrBrokerName(topic) || isReplyTopic(topic);
    }

    /** Lists all queues of a peer shard as readable, because this shard cannot see which retired queues are empty. */
    private void addShard(PeerShard shard, String name, List<JsonBody> queues, List<JsonBody> brokers) {
        TopicConfig config = topics.configIn(shard.catalog(), name);
        if (config == null) {
            return;
        }
        Topic topic = shard.catalog().topic(name);
        int readQueues = topic == null ? config.readQueues() : topic.queueCount();
        queues.add(queues(shard.brokerName(), readQueues, config.writeQueues(), config.permission()));
        brokers.add(broker(shard.brokerName(), shard.address()));
        addProxyRoute(shard.brokerName(), shard.proxyAddress(), config, queues, brokers);
    }

    private @Nullable JsonBody queues(String name) {
        TopicConfig config = topics.configIn(context.catalog(), name);
        if (config == null) {
            return isClusterOrBrokerName(name) || isReplyTopic(name) ? queues(1, 1, Permission.ALL) : null;
        }
        if (name.equals(Names.TEMPLATE_TOPIC) && !context.creation().topics()) {
            return null;
        }
        Topic topic = context.catalog().topic(name);
        return queues(
                topic == null ? config.readQueues() : context.broker().readableQueues(topic),
                config.writeQueues(),
                context.broker().writes().isOpen() ? config.permission() : config.permission() & ~Permission.WRITE);
    }

    private JsonBody queues(int readQueues, int writeQueues, int permission) {
        return queues(context.identity().brokerName(), readQueues, writeQueues, permission);
    }

    private static JsonBody queues(String brokerName, int readQueues, int writeQueues, int permission) {
        return JsonObjectBody.of("brokerName", brokerName)
                .with("perm", permission)
                .with("readQueueNums", readQueues)
                .with("topicSysFlag", 0)
                .with("writeQueueNums", writeQueues);
    }

    /** Replies go directly to the requester and are not stored, so their topic need not exist. */
    private boolean isReplyTopic(String name) {
        return name.equals(context.identity().clusterName() + REPLY_TOPIC_SUFFIX);
    }

    /**
     * Returns whether the name is the cluster or broker name, whose route clients use to find brokers for topic
     * creation. That route has no more queues than an auto-created topic.
     */
    private boolean isClusterOrBrokerName(String name) {
        return name.equals(context.identity().clusterName())
                || name.equals(context.identity().brokerName());
    }

    private JsonBody broker() {
        return broker(context.identity().brokerName(), context.identity().address());
    }

    private JsonBody broker(String name, String address) {
        return JsonObjectBody.of("brokerAddrs", Map.of("0", address))
                .with("brokerName", name)
                .with("cluster", context.identity().clusterName())
                .with("enableActingMaster", false);
    }

    /** Lists the brokers of the cluster: one for each shard. */
    public void cluster(Exchange exchange, RemotingFrame request) {
        BrokerIdentity identity = context.identity();
        Map<String, JsonBody> brokers = new TreeMap<>(Map.of(identity.brokerName(), broker()));
        context.broker()
                .peerShards()
                .forEach(shard -> brokers.put(shard.brokerName(), broker(shard.brokerName(), shard.address())));
        exchange.succeed(JsonObjectBody.of("brokerAddrTable", brokers)
                .with("clusterAddrTable", Map.of(identity.clusterName(), List.copyOf(brokers.keySet()))));
    }

    public void topics(Exchange exchange, RemotingFrame request) {
        list(exchange, name -> true);
    }

    public void topicsOfCluster(Exchange exchange, RemotingFrame request) {
        boolean isThisCluster =
                request.getRequired("cluster").equals(context.identity().clusterName());
        list(exchange, name -> isThisCluster);
    }

    public void systemTopics(Exchange exchange, RemotingFrame request) {
        list(exchange, Names::isSystemTopic);
    }

    /** Returns an empty list, for topic kinds that TernMQ does not support. */
    public void noTopics(Exchange exchange, RemotingFrame request) {
        list(exchange, name -> false);
    }

    private void list(Exchange exchange, Predicate<String> isListed) {
        exchange.succeed(JsonObjectBody.of(
                "topicList",
                Stream.concat(
                                Stream.of(context.catalog()),
                                context.broker().peerShards().stream().map(PeerShard::catalog))
                        .flatMap(catalog -> catalog.topics().stream())
                        .map(Topic::name)
                        .filter(isListed)
                        .distinct()
                        .sorted()
                        .toList()));
    }

    /** Lists the cluster name and broker name, which clients treat as system topics. */
    public void clusterAndBrokerTopics(Exchange exchange, RemotingFrame request) {
        BrokerIdentity identity = context.identity();
        exchange.succeed(JsonObjectBody.of("brokerAddr", identity.address())
                .with("topicList", new TreeSet<>(List.of(identity.clusterName(), identity.brokerName()))));
    }
}
