package io.ternmq.client.admin;

import io.netty.buffer.ByteBufUtil;
import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.TopicDescription;
import io.ternmq.UnavailableException;
import io.ternmq.UnsupportedException;
import io.ternmq.admin.MonitorAdmin.Health;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.offset.OffsetClient;
import io.ternmq.client.route.NameServers;
import io.ternmq.client.route.RouteCache;
import io.ternmq.client.route.TopicRoute;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.engine.Futures;
import io.ternmq.engine.Outcomes;
import io.ternmq.engine.ProtocolAdmin;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.runtime.message.Awaiting;
import io.ternmq.runtime.message.EpochMillis;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Admin operations on a remote server. Thread-safe. */
public final class RemotingAdmin implements ProtocolAdmin {

    private static final int READ_AND_WRITE = 6;
    private static final int PARTITIONS_MAX = 1_024;
    /**
     * How often to poll for the route of a new topic. Name servers learn of the topic shortly after the brokers have
     * created it.
     */
    private static final Duration ROUTE_POLL_INTERVAL = Duration.ofMillis(50);

    private static final int ROUTE_POLLS_MAX = 100;

    /** The timeout for awaiting a result. It is never reached, because each request has a shorter timeout. */
    private static final Duration AWAIT_MAX = Duration.ofDays(1);

    private final NameServers nameServers;
    private final Brokers brokers;
    private final ServerHealth health;
    private final Connections connections;
    private final RouteCache routes;
    private final OffsetClient offsetClient;
    private final long timeoutMs;

    public RemotingAdmin(
            NameServers nameServers,
            Connections connections,
            RouteCache routes,
            OffsetClient offsetClient,
            long timeoutMs) {
        this.nameServers = nameServers;
        this.brokers = new Brokers(nameServers, connections, timeoutMs);
        this.health = new ServerHealth(nameServers, brokers, connections, timeoutMs);
        this.connections = connections;
        this.routes = routes;
        this.offsetClient = offsetClient;
        this.timeoutMs = timeoutMs;
    }

    /** Returns the server's admin interface. Its operations are unsupported if the server is not TernMQ. */
    public ServerAdmin serverAdmin(Duration timeout) {
        String what = "administer the server";
        return new RemoteAdmin((request, isChange) -> Awaiting.get(
                nameServers.request(
                        () -> {
                            Call call = new Call(RequestCode.TERN_ADMIN_CALL, what, timeout.toMillis()).body(request);
                            return isChange ? call.notIdempotent() : call;
                        },
                        response -> switch (response.code()) {
                            case ResponseCode.SUCCESS -> ByteBufUtil.getBytes(response.body());
                            case ResponseCode.REQUEST_CODE_NOT_SUPPORTED ->
                                throw new UnsupportedException(
                                        "cannot " + what + ": it is not TernMQ, or an older version"
                                                + "; use a TernMQ server of this client's version or later");
                            default ->
                                throw isChange
                                        ? WireErrors.changeFailed(what, response)
                                        : WireErrors.rejected(what, response);
                        }),
                AWAIT_MAX));
    }

    @Override
    public CompletableFuture<List<String>> topics() {
        String what = "list the topics";
        CompletableFuture<List<String>> all = nameServers.request(
                () -> new Call(RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER, what, timeoutMs), response -> {
                    if (response.code() != ResponseCode.SUCCESS) {
                        throw WireErrors.rejected(what, response);
                    }
                    return JsonObject.read(response.body()).texts("topicList");
                });
        return all.thenCombine(
                namesOfBrokers(),
                (topics, brokerNames) -> topics.stream()
                        .filter(name -> !SystemNames.isTopic(name) && !brokerNames.contains(name))
                        .sorted()
                        .toList());
    }

    /**
     * Returns the names of all brokers and clusters. Each has a system topic of the same name, which listings must
     * hide.
     */
    private CompletableFuture<Set<String>> namesOfBrokers() {
        String what = "list the clusters";
        return nameServers.request(() -> new Call(RequestCode.GET_BROKER_CLUSTER_INFO, what, timeoutMs), response -> {
            JsonObject body = JsonObject.read(response.body());
            Set<String> names = new HashSet<>(body.object("brokerAddrTable").names());
            names.addAll(body.object("clusterAddrTable").names());
            return names;
        });
    }

    @Override
    public CompletableFuture<Map<Partition, Integer>> partitionNumbers(String topic) {
        routes.invalidate(topic);
        return routes.route(topic).thenApply(TopicRoute::numbers);
    }

    @Override
    public CompletableFuture<Optional<TopicDescription>> topic(String name) {
        routes.invalidate(name);
        return routes.route(name).thenCompose(route -> {
            if (route.brokers().isEmpty()) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            CompletableFuture<Long> messages = Futures.results(
                            route.readable().stream().map(offsetClient::range))
                    .thenApply(ranges -> ranges.stream()
                            .mapToLong(range -> range.end() - range.begin())
                            .sum());
            return messages.thenCombine(
                    countDelayed(name),
                    (stored, delayed) -> Optional.of(new TopicDescription(name, route.readable(), stored, delayed)));
        });
    }

    /** Counts a topic's pending delayed messages. A broker that does not support this query contributes zero. */
    public CompletableFuture<Long> countDelayed(String topic) {
        return brokers.each(broker -> new Call(RequestCode.GET_TIMER_METRICS, "count delayed messages", timeoutMs)
                        .to(
                                broker,
                                response -> response.code() == ResponseCode.SUCCESS
                                        ? JsonObject.read(response.body())
                                                .object("timingCount")
                                                .object(topic)
                                                .number("count", 0)
                                        : 0L))
                .thenApply(counts -> counts.stream().mapToLong(Long::longValue).sum());
    }

    @Override
    public CompletableFuture<Void> putTopic(String name, int partitions, Map<String, String> attributes) {
        if (partitions < 1 || partitions > PARTITIONS_MAX) {
            return CompletableFuture.failedFuture(new InvalidRequestException(
                    "partitions: " + partitions + " (expected: 1.." + PARTITIONS_MAX + ")"));
        }
        return routes.route(name)
                .thenCompose(before -> {
                    int readable = Math.max(partitions, highest(before.readable()));
                    return brokers.change(
                            () -> new Call(RequestCode.UPDATE_AND_CREATE_TOPIC, "create the topic " + name, timeoutMs)
                                    .field("topic", name)
                                    .field("defaultTopic", RouteCache.TEMPLATE_TOPIC)
                                    .field("readQueueNums", readable)
                                    .field("writeQueueNums", partitions)
                                    .field("perm", READ_AND_WRITE)
                                    .field("keepPerm", true)
                                    .field("topicFilterType", "SINGLE_TAG")
                                    .field("topicSysFlag", 0)
                                    .field("order", false)
                                    .field("attributes", changes(attributes)));
                })
                .thenCompose(created -> afterChange(awaitRoute(name, partitions, ROUTE_POLLS_MAX)));
    }

    private static <T> CompletableFuture<T> afterChange(CompletableFuture<T> step) {
        return step.exceptionallyCompose(failure -> CompletableFuture.failedFuture(Outcomes.partlyDone(failure)));
    }

    /** Formats attribute changes in the notation of RocketMQ's tools. */
    private static String changes(Map<String, String> attributes) {
        return attributes.entrySet().stream()
                .map(attribute -> attribute.getValue().isEmpty()
                        ? "-" + attribute.getKey()
                        : "+" + attribute.getKey() + "=" + attribute.getValue())
                .collect(Collectors.joining(","));
    }

    private static int highest(Collection<Partition> partitions) {
        return partitions.stream().mapToInt(Partition::id).max().orElse(-1) + 1;
    }

    private CompletableFuture<Void> awaitRoute(String name, int partitions, int pollsLeft) {
        routes.invalidate(name);
        return routes.route(name).thenCompose(route -> {
            boolean isReadOnly = route.writable().isEmpty() && highest(route.readable()) >= partitions;
            if (highest(route.writable()) == partitions || isReadOnly) {
                return CompletableFuture.completedFuture(null);
            }
            if (pollsLeft == 0) {
                throw new UnavailableException("topic " + name + ": created, but not yet visible on the name servers");
            }
            CompletableFuture<Void> later = new CompletableFuture<>();
            connections.schedule(ROUTE_POLL_INTERVAL, () -> later.complete(null));
            return later.thenCompose(now -> awaitRoute(name, partitions, pollsLeft - 1));
        });
    }

    @Override
    public CompletableFuture<Boolean> deleteTopic(String name) {
        routes.invalidate(name);
        return routes.route(name).thenCompose(route -> {
            if (route.brokers().isEmpty()) {
                return CompletableFuture.completedFuture(false);
            }
            String what = "delete the topic " + name;
            return brokers.change(
                            () -> new Call(RequestCode.DELETE_TOPIC_IN_BROKER, what, timeoutMs).field("topic", name))
                    .thenCompose(deleted -> afterChange(deleteRoutes(name, what)))
                    .thenApply(deleted -> {
                        routes.invalidate(name);
                        return true;
                    });
        });
    }

    /** A name server keeps routes only in memory, so one that is down has none to delete. */
    private CompletableFuture<Void> deleteRoutes(String topic, String what) {
        return nameServers
                .addresses()
                .thenCompose(addresses -> Futures.all(addresses.stream()
                        .map(address -> new Call(RequestCode.DELETE_TOPIC_IN_NAMESRV, what, timeoutMs)
                                .field("topic", topic)
                                .expect(connections.to(address))
                                .exceptionallyCompose(failure -> failure instanceof UnavailableException
                                        ? CompletableFuture.allOf()
                                        : CompletableFuture.failedFuture(failure)))));
    }

    @Override
    public CompletableFuture<List<String>> groups() {
        return brokers.each(broker -> new Call(
                                RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG, "list the groups", timeoutMs)
                        .expect(
                                broker,
                                response -> List.copyOf(JsonObject.read(response.body())
                                        .object("subscriptionGroupTable")
                                        .names())))
                .thenApply(all -> all.stream()
                        .flatMap(Collection::stream)
                        .filter(name -> !SystemNames.isGroup(name))
                        .distinct()
                        .sorted()
                        .toList());
    }

    @Override
    public CompletableFuture<Boolean> deleteGroup(String name) {
        return groups().thenCompose(known -> known.contains(name)
                ? brokers.change(() -> new Call(
                                        RequestCode.DELETE_SUBSCRIPTIONGROUP, "delete the group " + name, timeoutMs)
                                .field("groupName", name)
                                .field("cleanOffset", true)
                                .field("removeOffset", true))
                        .thenApply(deleted -> true)
                : CompletableFuture.completedFuture(false));
    }

    public CompletableFuture<Health> health(long nowMs) {
        return health.check(nowMs);
    }

    public CompletableFuture<String> destination() {
        return new DestinationLookup(brokers, connections, timeoutMs).find();
    }

    @Override
    public ScheduleAdmin schedules() {
        return new RemoteSchedules(brokers, connections, timeoutMs);
    }

    @Override
    public void forgetRoute(String topic) {
        routes.invalidate(topic);
    }

    @Override
    public CompletableFuture<Void> reset(String group, String topic, Instant time) {
        String what = "reset " + group + " in " + topic;
        return routes.route(topic).thenCompose(route -> {
            if (route.brokers().isEmpty()) {
                throw new InvalidRequestException("topic: '" + topic + "' (expected: one that exists)");
            }
            return Outcomes.ofParts(route.brokers().values().stream()
                            .map(broker -> new Call(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, what, timeoutMs)
                                    .field("topic", topic)
                                    .field("group", group)
                                    .field("timestamp", EpochMillis.ms(time))
                                    .field("isForce", true)
                                    .field("queueId", -1)
                                    .change()
                                    .to(connections.to(broker), response -> switch (response.code()) {
                                        case ResponseCode.SUCCESS -> true;
                                        case ResponseCode.CONSUMER_NOT_ONLINE -> false;
                                        default -> throw WireErrors.changeFailed(what, response);
                                    })
                                    .thenCompose(done -> done
                                            ? CompletableFuture.allOf()
                                            : commitOffsetsAt(group, route.readable(), time))))
                    .thenAccept(reset -> {});
        });
    }

    /**
     * Resets a group by committing its offsets directly. Some brokers delegate a reset to the group's consumers, and
     * so do nothing when no consumer is online.
     */
    private CompletableFuture<Void> commitOffsetsAt(String group, List<Partition> partitions, Instant time) {
        return Outcomes.ofParts(partitions.stream()
                        .map(partition -> offsetClient
                                .at(partition, time)
                                .thenCompose(offset -> offsetClient.commit(group, Map.of(partition, offset)))))
                .thenAccept(committed -> {});
    }
}
