package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.broker.send.RoundRobin;
import io.ternmq.http.call.TimeText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Receives over HTTP from the shards in turn, rotating the starting shard. Leases identify their shard: those of shard
 * 0 are unchanged, and the others are prefixed with the shard number. Thread-safe.
 */
final class RoundRobinReceiver {
    /** How long a request long-polls one shard before trying the next. */
    private static final long WAIT_MS = 250;

    private static final String WAIT = "wait";
    private static final String LEASE = "lease";
    private static final Pattern SHARD_LEASE_PATH = Pattern.compile("(.*/leases/)(\\d{1,3})\\.(.*)");

    private final LongSupplier clockMs;
    private final RoundRobin turns = new RoundRobin();

    /** @param clockMs monotonic milliseconds */
    RoundRobinReceiver(LongSupplier clockMs) {
        this.clockMs = clockMs;
    }

    CompletableFuture<ClusterResponse> receive(Shards cluster, ShardRequest request) {
        Duration wait = TimeText.duration(Objects.requireNonNullElse(request.get(WAIT), "0s"));
        long endMs = clockMs.getAsLong() + (wait == null ? 0 : wait.toMillis());
        int source =
                Objects.hash(request.path(), request.get("topic")); // a hash, because the names are not validated yet
        int first = turns.counter(Integer.toString(source)).getAndIncrement();
        return new Search(cluster, request, endMs, new ArrayList<>()).from(first, 0);
    }

    private final class Search {
        private final Shards cluster;
        private final ShardRequest request;
        private final long endMs;
        private final List<ShardResponse> responses;

        Search(Shards cluster, ShardRequest request, long endMs, List<ShardResponse> responses) {
            this.cluster = cluster;
            this.request = request;
            this.endMs = endMs;
            this.responses = responses;
        }

        /** The first round does not wait at any shard, since another one may have messages. */
        CompletableFuture<ClusterResponse> from(int first, int attempts) {
            int count = cluster.shards().size();
            long leftMs = endMs - clockMs.getAsLong();
            boolean isFirstRound = attempts < count;
            if (!isFirstRound && leftMs <= 0) {
                return CompletableFuture.completedFuture(emptyResponse());
            }
            ShardAddress shard = cluster.shards().get(Math.floorMod(first + attempts, count));
            if (cluster.client().isUnreachable(shard)) {
                recordResponse(ShardResponse.noResponse(shard, "no leader"));
                return cluster.shards().stream().allMatch(cluster.client()::isUnreachable)
                        ? CompletableFuture.completedFuture(emptyResponse())
                        : from(first, attempts + 1);
            }
            long waitMs = isFirstRound ? 0 : Math.min(leftMs, WAIT_MS);
            return cluster.request(
                            shard, request.with(WAIT, Duration.ofMillis(waitMs).toString()))
                    .thenCompose(response -> {
                        if (!response.isSuccess() && !response.isUnavailable()) {
                            throw response.problem();
                        }
                        ObjectNode result = response.isSuccess() ? response.json() : null;
                        if (result != null && !result.path("items").isEmpty()) {
                            result.path("items").forEach(item -> labelWithShard((ObjectNode) item, shard));
                            return CompletableFuture.completedFuture(ClusterResponse.of(result, List.of()));
                        }
                        recordResponse(response);
                        return from(first, attempts + 1);
                    });
        }

        /** Records the latest response of each shard. */
        private void recordResponse(ShardResponse response) {
            responses.removeIf(before -> before.from().equals(response.from()));
            responses.add(response);
        }

        private ClusterResponse emptyResponse() {
            List<ShardResponse> done = ShardResponses.successful(responses);
            ObjectNode result = done.get(0).json();
            ((ArrayNode) result.get("items")).removeAll();
            return ClusterResponse.of(result, responses);
        }

        private void labelWithShard(ObjectNode item, ShardAddress shard) {
            ((ObjectNode) item.get("message")).put(ShardRequest.BROKER, shard.broker());
            item.put(LEASE, withShardPrefix(item.get(LEASE), cluster.shards().indexOf(shard)));
        }
    }

    private static String withShardPrefix(JsonNode lease, int shard) {
        return shard == 0 ? lease.asText() : shard + "." + lease.asText();
    }

    /** Acknowledges, nacks or extends a lease in the shard that it names. */
    static CompletableFuture<ClusterResponse> settle(Shards cluster, ShardRequest request) {
        Matcher lease = SHARD_LEASE_PATH.matcher(request.path());
        int shard = lease.matches() ? Integer.parseInt(lease.group(2)) : 0;
        if (shard == 0 || shard >= cluster.shards().size()) {
            return cluster.request(cluster.metadataShard(), request).thenApply(ClusterResponse::of);
        }
        ShardRequest forwarded = request.withPath(lease.group(1) + lease.group(3));
        return cluster.request(cluster.shards().get(shard), forwarded).thenApply(response -> {
            ClusterResponse result = ClusterResponse.of(response);
            ObjectNode settled = response.json();
            return settled.has(LEASE)
                    ? ClusterResponse.of(
                            response.status(),
                            settled.put(LEASE, withShardPrefix(settled.get(LEASE), shard)),
                            List.of())
                    : result;
        });
    }
}
