package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.shard.timer.RecallHandle;
import io.vertx.core.http.HttpMethod;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Maps each operation to its strategy in a multi-shard cluster. */
final class ClusterOperations {
    private static final String TOPICS = HttpCall.BASE + "/topics";
    private static final String TOPIC = TOPICS + "/{topic}";
    private static final String MESSAGES = TOPIC + "/messages";
    private static final String GROUPS = HttpCall.BASE + "/groups";
    private static final String GROUP = GROUPS + "/{group}";
    private static final String DEAD = HttpCall.BASE + "/dead-letters";
    private static final String DEAD_OF_GROUP = GROUP + "/dead-letters";
    private static final String JOBS = HttpCall.BASE + "/jobs";
    private static final String TIMED = HttpCall.BASE + "/timed-messages";
    private static final String TRANSACTIONS = HttpCall.BASE + "/transactions";

    /** The topic sub-path that event streams poll. */
    private static final String NEWS = "/news";

    private static final int LISTED_DEFAULT = 50;
    private static final int IN_FLIGHT_DEFAULT = 100;
    private static final int COMPATIBILITY_DEFAULT = 100;

    private static final Merge TOPIC_VIEW = Merge.first()
            .sum("messages", "bytes", "sentPerSecond", "sentLastHour", "waiting")
            .max("groups");
    private static final Merge PROGRESS =
            Merge.first().sum("lagMessages").max("lagSeconds").all("partitions");
    /** Clients connect to all shards, so members are not summed. */
    private static final Merge GROUP_VIEW = Merge.first()
            .sum("lagMessages", "givenPerSecond", "deadLetters")
            .max("lagSeconds", "members")
            .byKey("topics", "topic", PROGRESS);

    private static final Merge STATS = Merge.first()
            .sum(
                    "sentMessages",
                    "givenMessages",
                    "sentPerSecond",
                    "givenPerSecond",
                    "lagMessages",
                    "deadLetters",
                    "timedMessages",
                    "undecidedTransactions",
                    "logBytes")
            .max("topics", "groups", "oldestWaitingSeconds");

    /** The resources that only the metadata shard has, by first path segment. */
    private static final Set<String> METADATA_RESOURCES =
            Set.of("users", "tokens", "schedules", "schedule-times", "alerts", "key-values", "definitions");

    private static final Set<String> SENDS = Set.of(MESSAGES, MESSAGES + "/batch", "/pub");

    private final Map<String, ClusterOperation> strategies = new HashMap<>();
    private final MergedJobs jobs = new MergedJobs();

    /**
     * @param name the cluster name
     * @param clockMs monotonic milliseconds
     */
    ClusterOperations(String name, LongSupplier clockMs) {
        put("GET", "/metrics", new MergedMetrics(name));
        RoundRobinReceiver receiver = new RoundRobinReceiver(clockMs);
        put("POST", GROUP + "/take", receiver::receive);
        List.of("acknowledge", "give-back", "extend")
                .forEach(
                        action -> put("POST", HttpCall.BASE + "/leases/{lease}/" + action, RoundRobinReceiver::settle));
        topics();
        messages();
        groups();
        deadLetters();
        pendingMessages();
        compatibilityRoutes();
        put("GET", HttpCall.BASE + "/audit", new MergedAudit());
        put("GET", HttpCall.BASE + "/stats", new MergedObject(STATS));
        put("GET", HttpCall.BASE + "/health", (cluster, request) -> cluster.requestAll(request, MergedHealth::health));
        put(
                "GET",
                HttpCall.BASE + "/attention",
                (cluster, request) -> cluster.requestAll(request, MergedHealth::attention));
        put("GET", HttpCall.BASE + "/history", new MergedHistory());
        put("PUT", HttpCall.BASE + "/server/writes", new BroadcastChange(Merge.first()));
        put(
                "GET",
                HttpCall.BASE + "/cluster/nodes",
                (cluster, request) -> cluster.requestAll(request, responses -> MergedNodes.list(cluster, responses)));
    }

    /** Returns the operation's strategy; null if the local response is valid for the whole cluster. */
    @Nullable
    ClusterOperation of(Operation operation) {
        return strategies.get(operation.method().name() + " " + operation.path());
    }

    /** Returns the strategy for a GET of the path. */
    ClusterOperation forRead(String path) {
        return Objects.requireNonNull(strategies.get("GET " + path), path);
    }

    /** Returns whether the operation streams, reading from the whole cluster repeatedly. */
    static boolean isStreaming(Operation operation) {
        return operation.path().equals(HttpCall.BASE + "/events")
                || operation.path().endsWith("/export");
    }

    /** Returns whether the operation sends messages, for which {@link ShardSendRouter} chooses a shard. */
    static boolean isSend(Operation operation) {
        return operation.method().equals(HttpMethod.POST) && SENDS.contains(operation.path());
    }

    /** Returns whether only the metadata shard can handle the operation. */
    static boolean isMetadataOperation(Operation operation) {
        return METADATA_RESOURCES.contains(operation.group())
                || (operation.group().equals("cluster") && !operation.method().equals(HttpMethod.GET));
    }

    private void put(String method, String path, ClusterOperation strategy) {
        strategies.put(method + " " + path, strategy);
    }

    /** The LiteMQ and GoMQ routes. */
    private void compatibilityRoutes() {
        String brokerPath = HttpCall.BASE + "/broker";
        put("GET", brokerPath + "/stats", new MergedObject(STATS));
        put("GET", HttpCall.BASE + "/nameserver/stats", new MergedObject(STATS));
        put("GET", brokerPath + "/topics", new PagesByName(TOPIC_VIEW, Map.of()));
        put(
                "POST",
                brokerPath + "/topics/{topic}",
                ReplicatedChange.topic(ClusterOperations::forwardToMetadataShard, TOPIC_VIEW));
        put(
                "DELETE",
                brokerPath + "/topics/{topic}",
                ReplicatedChange.topic(new BroadcastChange(TOPIC_VIEW), TOPIC_VIEW));
        put("GET", "/messages", MergedList.all(MergedList.byTime("stored").reversed(), COMPATIBILITY_DEFAULT));
    }

    private void topics() {
        put(
                "GET",
                TOPICS,
                new PagesByName(
                        TOPIC_VIEW, Map.of("rate", "sentPerSecond", "messages", "messages", "waiting", "waiting")));
        put("POST", TOPICS, ReplicatedChange.topic(ClusterOperations::forwardToMetadataShard, TOPIC_VIEW));
        put("GET", TOPIC, new MergedObject(TOPIC_VIEW));
        put("PUT", TOPIC, ReplicatedChange.topic(ClusterOperations::forwardToMetadataShard, TOPIC_VIEW));
        put("DELETE", TOPIC, ReplicatedChange.topic(new BroadcastChange(TOPIC_VIEW), TOPIC_VIEW));
        put("GET", TOPIC + "/partitions", new ConcatenatedPages());
        put(
                "GET",
                TOPIC + "/groups",
                MergedList.keyed(Merge.first().sum("lagMessages").max("lagSeconds", "members"), "group"));
    }

    private void messages() {
        put("GET", MESSAGES, new MergedMessagePages());
        put("GET", TOPIC + NEWS, new MergedTail());
        put("GET", MESSAGES + "/{id}", new MessageLookup(0));
        put("GET", MESSAGES + "/{id}/trace", new MessageLookup(1));
        put("POST", MESSAGES + "/{id}/resend", new MessageLookup(1));
        put(
                "GET",
                HttpCall.BASE + "/messages",
                MergedList.all(MergedList.byTime("stored").reversed(), LISTED_DEFAULT));
    }

    private void groups() {
        put("GET", GROUPS, new PagesByName(GROUP_VIEW, Map.of("lag", "lagMessages")));
        put("GET", GROUP, new MergedObject(GROUP_VIEW));
        put("PUT", GROUP, ReplicatedChange.group(ClusterOperations::forwardToMetadataShard, GROUP_VIEW));
        put("DELETE", GROUP, ReplicatedChange.group(new BroadcastChange(GROUP_VIEW), GROUP_VIEW));
        put("GET", GROUP + "/members", new MergedMembers());
        put(
                "GET",
                GROUP + "/members/{client}",
                (cluster, request) -> cluster.requestAll(request, ClusterOperations::any));
        put("POST", GROUP + "/members/{client}/consume", ClusterOperations::consume);
        put("GET", HttpCall.BASE + "/connections", new MergedMembers());
        put("GET", GROUP + "/lanes", MergedList.keyed(Merge.first(), "topic", "lane"));
        put("POST", GROUP + "/reset", ClusterOperations::reset);
        put("POST", GROUP + "/copy", new BroadcastChange(GROUP_VIEW));
        put("GET", GROUP + "/in-flight", MergedList.all(MergedList.byTime("since"), IN_FLIGHT_DEFAULT));
        put("POST", GROUP + "/skip", ClusterOperations::requireShard);
        put("PUT", GROUP + "/mode", new BroadcastChange(Merge.first()));
    }

    private void deadLetters() {
        put("GET", DEAD, MergedList.keyed(Merge.first().sum("count", "left"), "group"));
        put("GET", DEAD + "/messages", new MergedMessagePages());
        put("GET", DEAD_OF_GROUP, new MergedMessagePages());
        put("DELETE", DEAD_OF_GROUP, new BroadcastChange(Merge.first().sum("count", "left")));
        put("GET", DEAD_OF_GROUP + "/{id}", new MessageLookup(0));
        put("POST", DEAD_OF_GROUP + "/{id}/redrive", new MessageLookup(1));
        put("POST", DEAD_OF_GROUP + "/redrive", jobs::start);
        put("GET", JOBS, jobs::list);
        put("GET", JOBS + "/{job}", jobs.each(0));
        put("GET", JOBS + "/{job}/outcomes", jobs.each(1));
        put("DELETE", JOBS + "/{job}", jobs.each(0));
    }

    private void pendingMessages() {
        put("GET", TIMED, MergedList.all(MergedList.byTime("deliverAt"), LISTED_DEFAULT));
        put("GET", TIMED + "/counts", MergedList.keyed(Merge.first().sum("count"), "topic"));
        put("DELETE", TIMED + "/{handle}", (cluster, request) -> byHandle(cluster, request, 0));
        put("POST", TIMED + "/{handle}/move", (cluster, request) -> byHandle(cluster, request, 1));
        put("GET", TRANSACTIONS, MergedList.all(MergedList.byTime("nextCheck"), LISTED_DEFAULT));
        put("POST", TRANSACTIONS + "/{transaction}/commit", ClusterOperations::requireShard);
        put("POST", TRANSACTIONS + "/{transaction}/rollback", ClusterOperations::requireShard);
    }

    /** Forwards the request to the metadata shard. */
    static CompletableFuture<ClusterResponse> forwardToMetadataShard(Shards cluster, ShardRequest request) {
        return cluster.request(cluster.metadataShard(), request).thenApply(ClusterResponse::of);
    }

    /** A partition belongs to one shard; a reset by time or to either end applies to all shards. */
    private static CompletableFuture<ClusterResponse> reset(Shards cluster, ShardRequest request) {
        JsonNode body = Json.read(request.body().getBytes(), JsonNode.class);
        return body.hasNonNull("partition")
                ? requireShard(cluster, request)
                : new BroadcastChange(Merge.first().sum("again", "skipped").all("partitions"))
                        .execute(cluster, request);
    }

    /** Rejects a request that applies to a single shard but does not name it. */
    private static CompletableFuture<ClusterResponse> requireShard(Shards cluster, ShardRequest request) {
        throw new ProblemException(
                Problem.invalidValue(ShardRequest.BROKER, "missing", "a parameter with one of " + cluster.brokers()));
    }

    /** Any response will do, since a client reports the same state to every shard. */
    private static ClusterResponse any(List<ShardResponse> responses) {
        return ClusterResponse.of(ShardResponses.successful(responses).get(0));
    }

    /** The shard that stores the message delivers it to the member. */
    private static CompletableFuture<ClusterResponse> consume(Shards cluster, ShardRequest request) {
        JsonNode body = Json.read(request.body().getBytes(), JsonNode.class);
        String message = TOPICS + "/" + ShardRequest.escaped(body.path("topic").asText()) + "/messages/"
                + ShardRequest.escaped(body.path("id").asText());
        return MessageLookup.find(cluster, request.newGet(message))
                .thenCompose(found -> found.isSuccess()
                        ? cluster.request(found.from(), request)
                        : CompletableFuture.completedFuture(found))
                .thenApply(ClusterResponse::of);
    }

    /** Routes by the broker name in the handle. */
    private static CompletableFuture<ClusterResponse> byHandle(
            Shards cluster, ShardRequest request, int partsAfterHandle) {
        String handlePath = request.parentPath(partsAfterHandle);
        RecallHandle handle = RecallHandle.decode(ShardRequest.lastSegment(handlePath));
        ShardAddress shard = cluster.shards().stream()
                .filter(one -> handle != null && one.broker().equals(handle.brokerName()))
                .findFirst()
                .orElseGet(cluster::metadataShard);
        return cluster.request(shard, request).thenApply(ClusterResponse::of);
    }
}
