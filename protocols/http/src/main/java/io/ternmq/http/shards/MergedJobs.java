package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Presents the jobs of several shards as one job. Like the shards' jobs, this mapping is lost on a leader change.
 * Thread-safe.
 */
final class MergedJobs {
    /** The oldest jobs beyond this limit are evicted. */
    private static final int JOBS_MAX = 1_000;

    private static final String ITEMS = "items";
    private static final String ID = "id";
    private static final String STATE = "state";
    /** In order of precedence for the merged state. */
    private static final List<String> STATES = List.of("running", "failed", "stopped", "done");

    private static final Merge JOB =
            Merge.first().sum("total", "done", "failed").all("failures");

    /** Maps a merged job id to the job id in each broker. */
    private final Map<Long, Map<String, Long>> parts = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, Map<String, Long>> eldest) {
            return size() > JOBS_MAX;
        }
    };

    private long lastId;

    private synchronized long put(Map<String, Long> ids) {
        parts.put(++lastId, ids);
        return lastId;
    }

    private synchronized long idOf(String broker, long id) {
        for (Map.Entry<Long, Map<String, Long>> job : parts.entrySet()) {
            if (Objects.equals(job.getValue().get(broker), id)) {
                return job.getKey();
            }
        }
        return put(Map.of(broker, id));
    }

    private synchronized @Nullable Map<String, Long> find(String id) {
        try {
            return parts.get(Long.parseLong(id));
        } catch (NumberFormatException e) {
            return null;
        }
    }

    /** Starts a job in each shard that has work to do. */
    CompletableFuture<ClusterResponse> start(Shards cluster, ShardRequest request) {
        JsonNode ids = request.body().length() == 0
                ? Json.mapper().createObjectNode()
                : Json.read(request.body().getBytes(), JsonNode.class).path("ids");
        if (ids.isArray() && (ids.isEmpty() || ids.size() > DeadLetterAdmin.IDS_MAX)) {
            throw new ProblemException(
                    Problem.invalidValue("ids", ids.size() + " ids", "1.." + DeadLetterAdmin.IDS_MAX));
        }
        return ids.isArray()
                ? startSome(cluster, request, (ArrayNode) ids)
                : cluster.client().request(cluster.shards(), request).thenApplyAsync(this::started, cluster.executor());
    }

    /**
     * Sends each shard the ids of the messages it stores. Unknown ids go to the metadata shard, which reports them as
     * failures.
     */
    private CompletableFuture<ClusterResponse> startSome(Shards cluster, ShardRequest request, ArrayNode ids) {
        Map<ShardAddress, ArrayNode> byShard = new LinkedHashMap<>();
        CompletableFuture<Void> found = CompletableFuture.completedFuture(null);
        for (JsonNode id : ids) {
            ShardRequest lookup = request.newGet(request.parentPath(1) + "/" + ShardRequest.escaped(id.asText()));
            found = found.thenCompose(before -> MessageLookup.find(cluster, lookup)
                    .thenAccept(response -> byShard.computeIfAbsent(
                                    response.isSuccess() ? response.from() : cluster.metadataShard(),
                                    shard -> Json.mapper().createArrayNode())
                            .add(id)));
        }
        return found.thenCompose(all -> {
                    return ShardResponses.whenAll(byShard.entrySet().stream()
                            .map(part -> cluster.request(part.getKey(), withIds(request, part.getValue())))
                            .toList());
                })
                .thenApplyAsync(this::started, cluster.executor());
    }

    private static ShardRequest withIds(ShardRequest request, ArrayNode ids) {
        ObjectNode body = (ObjectNode) Json.read(request.body().getBytes(), JsonNode.class);
        body.set("ids", ids);
        return request.withBody(Buffer.buffer(Json.bytes(body)));
    }

    private ClusterResponse started(List<ShardResponse> responses) {
        List<ShardResponse> done = ShardResponses.successful(responses);
        Map<String, Long> ids = new TreeMap<>();
        done.forEach(response ->
                ids.put(response.from().broker(), response.json().path(ID).longValue()));
        ObjectNode job = merged(done.stream().map(ShardResponse::json).toList()).put(ID, put(ids));
        return ClusterResponse.of(done.get(0).status(), job, responses);
    }

    private static ObjectNode merged(List<ObjectNode> jobs) {
        ObjectNode merged = jobs.get(0);
        List<String> states = jobs.stream().map(job -> job.path(STATE).asText()).toList();
        jobs.subList(1, jobs.size()).forEach(job -> JOB.apply(merged, job));
        return merged.put(
                STATE, STATES.stream().filter(states::contains).findFirst().orElse(states.get(0)));
    }

    /** Lists all jobs, newest first. */
    CompletableFuture<ClusterResponse> list(Shards cluster, ShardRequest request) {
        return cluster.requestAll(request, responses -> {
            Map<Long, List<ObjectNode>> byId = new TreeMap<>((one, other) -> Long.compare(other, one));
            for (ShardResponse response : ShardResponses.successful(responses)) {
                List<JsonNode> jobs = new ArrayList<>();
                response.json().path(ITEMS).forEach(job -> jobs.add(0, job)); // so that the newest gets the highest id
                for (JsonNode job : jobs) {
                    long id = idOf(response.from().broker(), job.path(ID).longValue());
                    byId.computeIfAbsent(id, missing -> new ArrayList<>()).add((ObjectNode) job);
                }
            }
            List<ObjectNode> all = new ArrayList<>();
            byId.forEach((id, jobs) -> all.add(merged(jobs).put(ID, id)));
            return ClusterResponse.of(ClusterResponse.list(all), responses);
        });
    }

    /**
     * Returns the strategy that forwards a request to every shard that runs the job.
     *
     * @param partsAfterId the number of path segments after the job id
     */
    ClusterOperation each(int partsAfterId) {
        return (cluster, request) -> {
            String jobPath = request.parentPath(partsAfterId);
            String id = jobPath.substring(jobPath.lastIndexOf('/') + 1);
            Map<String, Long> jobs = find(id);
            if (jobs == null) {
                throw new ProblemException(Problem.of(
                        404,
                        "unknown-message",
                        "Not found",
                        "job: " + id + " (expected: a running or recently finished job)"));
            }
            String prefix = request.parentPath(partsAfterId + 1);
            String rest = request.path().substring(jobPath.length());
            List<CompletableFuture<ShardResponse>> futures = cluster.shards().stream()
                    .filter(shard -> jobs.containsKey(shard.broker()))
                    .map(shard ->
                            cluster.request(shard, request.withPath(prefix + "/" + jobs.get(shard.broker()) + rest)))
                    .toList();
            return ShardResponses.whenAll(futures)
                    .thenApplyAsync(responses -> mergeResponses(Long.parseLong(id), responses), cluster.executor());
        };
    }

    private static ClusterResponse mergeResponses(long id, List<ShardResponse> responses) {
        List<ShardResponse> done = ShardResponses.successful(responses);
        if (done.get(0).json().has(ITEMS)) {
            List<ObjectNode> outcomes = new ArrayList<>();
            for (ShardResponse response : done) {
                response.json()
                        .path(ITEMS)
                        .forEach(item -> outcomes.add(((ObjectNode) item)
                                .put(ShardRequest.BROKER, response.from().broker())));
            }
            return ClusterResponse.of(ClusterResponse.list(outcomes), responses);
        }
        return ClusterResponse.of(
                merged(done.stream().map(ShardResponse::json).toList()).put(ID, id), responses);
    }
}
