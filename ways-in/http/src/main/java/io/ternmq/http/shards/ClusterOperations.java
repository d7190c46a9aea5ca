package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.broker.timer.RecallHandle;
import io.ternmq.http.call.Call;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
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
    private static final String TOPICS = Call.BASE + "/topics";
    private static final String TOPIC = TOPICS + "/{topic}";
    private static final String MESSAGES = TOPIC + "/messages";
    private static final String GROUPS = Call.BASE + "/groups";
    private static final String GROUP = GROUPS + "/{group}";
    private static final String DEAD = Call.BASE + "/dead-letters";
    private static final String DEAD_OF_GROUP = GROUP + "/dead-letters";
    private static final String JOBS = Call.BASE + "/jobs";
    private static final String TIMED = Call.BASE + "/timed-messages";
    private static final String TRANSACTIONS = Call.BASE + "/transactions";

    /** The topic sub-path that event streams poll. */
    private static final String NEWS = "/news";

    private static final int LISTED_DEFAULT = 50;
    private static final int HELD_DEFAULT = 100;
    private static final int FORMER_DEFAULT = 100;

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
    private static final Set<String> OF_THE_FIRST =
            Set.of("users", "tokens", "schedules", "schedule-times", "alerts", "key-values", "definitions");

    private static final Set<String> SENDS = Set.of(MESSAGES, MESSAGES + "/batch", "/pub");

    private final Map<String, ClusterOperation> rules = new HashMap<>();
    private final MergedJobs jobs = new MergedJobs();

    /**
     * @param name the cluster name
     * @param clockMs monotonic milliseconds
     */
    ClusterOperations(String name, LongSupplier clockMs) {
        put("GET", "/metrics", new MergedMetrics(name));
        RoundRobinTakes takes = new RoundRobinTakes(clockMs);
        put("POST", GROUP + "/take", takes::take);
        List.of("acknowledge", "give-back", "extend")
                .forEach(how -> put("POST", Call.BASE + "/leases/{lease}/" + how, RoundRobinTakes::settle));
        topics();
        messages();
        groups();
        deadLetters();
        waiting();
        formerPaths();
        put("GET", Call.BASE + "/audit", new MergedAudit());
        put("GET", Call.BASE + "/stats", new MergedObject(STATS));
        put("GET", Call.BASE + "/health", (cluster, request) -> cluster.all(request, MergedHealth::health));
        put("GET", Call.BASE + "/attention", (cluster, request) -> cluster.all(request, MergedHealth::attention));
        put("GET", Call.BASE + "/history", new MergedHistory());
        put("PUT", Call.BASE + "/server/writes", new ChangeInAll(Merge.first()));
        put(
                "GET",
                Call.BASE + "/cluster/nodes",
                (cluster, request) -> cluster.all(request, responses -> MergedNodes.list(cluster, responses)));
    }

    /** Returns the operation's strategy; null if the local response is valid for the whole cluster. */
    @Nullable
    ClusterOperation of(Operation operation) {
        return rules.get(operation.method().name() + " " + operation.path());
    }

    /** Returns the strategy for a GET of the path. */
    ClusterOperation ofLook(String path) {
        return Objects.requireNonNull(rules.get("GET " + path), path);
    }

    /** Returns whether the operation streams, reading from the whole cluster repeatedly. */
    static boolean looksAgain(Operation operation) {
        return operation.path().equals(Call.BASE + "/events")
                || operation.path().endsWith("/export");
    }

    /** Returns whether the operation sends messages, for which {@link ShardSendRouter} chooses a shard. */
    static boolean isSend(Operation operation) {
        return operation.method().equals(HttpMethod.POST) && SENDS.contains(operation.path());
    }

    /** Returns whether only the metadata shard can handle the operation. */
    static boolean isOfTheFirst(Operation operation) {
        return OF_THE_FIRST.contains(operation.group())
                || (operation.group().equals("cluster") && !operation.method().equals(HttpMethod.GET));
    }

    private void put(String method, String path, ClusterOperation rule) {
        rules.put(method + " " + path, rule);
    }

    /** The LiteMQ and GoMQ routes. */
    private void formerPaths() {
        String former = Call.BASE + "/broker";
        put("GET", former + "/stats", new MergedObject(STATS));
        put("GET", Call.BASE + "/nameserver/stats", new MergedObject(STATS));
        put("GET", former + "/topics", new PagesByName(TOPIC_VIEW, Map.of()));
        put("POST", former + "/topics/{topic}", CopiedChange.topic(ClusterOperations::first, TOPIC_VIEW));
        put("DELETE", former + "/topics/{topic}", CopiedChange.topic(new ChangeInAll(TOPIC_VIEW), TOPIC_VIEW));
        put("GET", "/messages", MergedList.all(MergedList.byTime("stored").reversed(), FORMER_DEFAULT));
    }

    private void topics() {
        put(
                "GET",
                TOPICS,
                new PagesByName(
                        TOPIC_VIEW, Map.of("rate", "sentPerSecond", "messages", "messages", "waiting", "waiting")));
        put("POST", TOPICS, CopiedChange.topic(ClusterOperations::first, TOPIC_VIEW));
        put("GET", TOPIC, new MergedObject(TOPIC_VIEW));
        put("PUT", TOPIC, CopiedChange.topic(ClusterOperations::first, TOPIC_VIEW));
        put("DELETE", TOPIC, CopiedChange.topic(new ChangeInAll(TOPIC_VIEW), TOPIC_VIEW));
        put("GET", TOPIC + "/partitions", new ConcatenatedPages());
        put(
                "GET",
                TOPIC + "/groups",
                MergedList.keyed(Merge.first().sum("lagMessages").max("lagSeconds", "members"), "group"));
    }

    private void messages() {
        put("GET", MESSAGES, new MessagePages());
        put("GET", TOPIC + NEWS, new MergedNews());
        put("GET", MESSAGES + "/{id}", new MessageLookup(0));
        put("GET", MESSAGES + "/{id}/trace", new MessageLookup(1));
        put("POST", MESSAGES + "/{id}/resend", new MessageLookup(1));
        put(
                "GET",
                Call.BASE + "/messages",
                MergedList.all(MergedList.byTime("stored").reversed(), LISTED_DEFAULT));
    }

    private void groups() {
        put("GET", GROUPS, new PagesByName(GROUP_VIEW, Map.of("lag", "lagMessages")));
        put("GET", GROUP, new MergedObject(GROUP_VIEW));
        put("PUT", GROUP, CopiedChange.group(ClusterOperations::first, GROUP_VIEW));
        put("DELETE", GROUP, CopiedChange.group(new ChangeInAll(GROUP_VIEW), GROUP_VIEW));
        put("GET", GROUP + "/members", new MergedMembers());
        put("GET", GROUP + "/members/{client}", (cluster, request) -> cluster.all(request, ClusterOperations::any));
        put("POST", GROUP + "/members/{client}/consume", ClusterOperations::consume);
        put("GET", Call.BASE + "/connections", new MergedMembers());
        put("GET", GROUP + "/lanes", MergedList.keyed(Merge.first(), "topic", "lane"));
        put("POST", GROUP + "/reset", ClusterOperations::reset);
        put("POST", GROUP + "/copy", new ChangeInAll(GROUP_VIEW));
        put("GET", GROUP + "/in-flight", MergedList.all(MergedList.byTime("since"), HELD_DEFAULT));
        put("POST", GROUP + "/skip", ClusterOperations::ofOne);
        put("PUT", GROUP + "/mode", new ChangeInAll(Merge.first()));
    }

    private void deadLetters() {
        put("GET", DEAD, MergedList.keyed(Merge.first().sum("count", "left"), "group"));
        put("GET", DEAD + "/messages", new MessagePages());
        put("GET", DEAD_OF_GROUP, new MessagePages());
        put("DELETE", DEAD_OF_GROUP, new ChangeInAll(Merge.first().sum("count", "left")));
        put("GET", DEAD_OF_GROUP + "/{id}", new MessageLookup(0));
        put("POST", DEAD_OF_GROUP + "/{id}/redrive", new MessageLookup(1));
        put("POST", DEAD_OF_GROUP + "/redrive", jobs::start);
        put("GET", JOBS, jobs::list);
        put("GET", JOBS + "/{job}", jobs.each(0));
        put("GET", JOBS + "/{job}/outcomes", jobs.each(1));
        put("DELETE", JOBS + "/{job}", jobs.each(0));
    }

    private void waiting() {
        put("GET", TIMED, MergedList.all(MergedList.byTime("deliverAt"), LISTED_DEFAULT));
        put("GET", TIMED + "/counts", MergedList.keyed(Merge.first().sum("count"), "topic"));
        put("DELETE", TIMED + "/{handle}", (cluster, request) -> byHandle(cluster, request, 0));
        put("POST", TIMED + "/{handle}/move", (cluster, request) -> byHandle(cluster, request, 1));
        put("GET", TRANSACTIONS, MergedList.all(MergedList.byTime("nextCheck"), LISTED_DEFAULT));
        put("POST", TRANSACTIONS + "/{transaction}/commit", ClusterOperations::ofOne);
        put("POST", TRANSACTIONS + "/{transaction}/rollback", ClusterOperations::ofOne);
    }

    /** Forwards the request to the metadata shard. */
    static CompletableFuture<ClusterResponse> first(Shards cluster, ShardRequest request) {
        return cluster.one(cluster.first(), request).thenApply(ClusterResponse::of);
    }

    /** A partition belongs to one shard; a reset by time or to either end applies to all shards. */
    private static CompletableFuture<ClusterResponse> reset(Shards cluster, ShardRequest request) {
        JsonNode wanted = Json.read(request.body().getBytes(), JsonNode.class);
        return wanted.hasNonNull("partition")
                ? ofOne(cluster, request)
                : new ChangeInAll(Merge.first().sum("again", "skipped").all("partitions")).answer(cluster, request);
    }

    /** Rejects a request that applies to a single shard but does not name it. */
    private static CompletableFuture<ClusterResponse> ofOne(Shards cluster, ShardRequest request) {
        throw new ProblemException(
                Problem.wrongValue(ShardRequest.BROKER, "missing", "a parameter with one of " + cluster.brokers()));
    }

    /** Any response will do, since a client reports the same state to every shard. */
    private static ClusterResponse any(List<ShardResponse> responses) {
        return ClusterResponse.of(ShardResponses.done(responses).get(0));
    }

    /** The shard that stores the message delivers it to the member. */
    private static CompletableFuture<ClusterResponse> consume(Shards cluster, ShardRequest request) {
        JsonNode body = Json.read(request.body().getBytes(), JsonNode.class);
        String message = TOPICS + "/" + ShardRequest.escaped(body.path("topic").asText()) + "/messages/"
                + ShardRequest.escaped(body.path("id").asText());
        return MessageLookup.find(cluster, request.look(message))
                .thenCompose(found ->
                        found.isDone() ? cluster.one(found.from(), request) : CompletableFuture.completedFuture(found))
                .thenApply(ClusterResponse::of);
    }

    /** Routes by the broker name in the handle. */
    private static CompletableFuture<ClusterResponse> byHandle(
            Shards cluster, ShardRequest request, int partsAfterHandle) {
        String above = request.parentPath(partsAfterHandle);
        RecallHandle handle = RecallHandle.decode(ShardRequest.name(above));
        ShardAddress shard = cluster.shards().stream()
                .filter(one -> handle != null && one.broker().equals(handle.brokerName()))
                .findFirst()
                .orElseGet(cluster::first);
        return cluster.one(shard, request).thenApply(ClusterResponse::of);
    }
}
