package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.http.call.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Merges a metric's history over all shards. Shards sample independently, and late under load, so a point missing
 * between two others repeats the previous value; otherwise the sum would appear to drop.
 */
final class MergedHistory implements ClusterOperation {
    /** A gap of more than this many sampling steps means that the shard was down. */
    private static final int STEPS_MAX = 6;

    private static final String ITEMS = "items";
    private static final String TIME = "time";
    private static final String VALUE = "value";

    @Override
    public CompletableFuture<ClusterResponse> execute(Shards cluster, ShardRequest request) {
        boolean usesMax = "waiting".equals(request.get("figure"));
        return cluster.requestAll(request, responses -> {
            List<NavigableMap<Instant, Double>> shards = new ArrayList<>();
            NavigableSet<Instant> times = new TreeSet<>();
            for (ShardResponse response : ShardResponses.successful(responses)) {
                NavigableMap<Instant, Double> points = new TreeMap<>();
                for (JsonNode point : response.json().path(ITEMS)) {
                    points.put(
                            Instant.parse(point.path(TIME).asText()),
                            point.path(VALUE).doubleValue());
                }
                shards.add(points);
                times.addAll(points.keySet());
            }
            Duration gapMax = step(times).multipliedBy(STEPS_MAX);
            ObjectNode json = Json.mapper().createObjectNode();
            ArrayNode items = json.putArray(ITEMS);
            for (Instant time : times) {
                double all = 0;
                for (NavigableMap<Instant, Double> points : shards) {
                    double value = at(points, time, gapMax);
                    all = usesMax ? Math.max(all, value) : all + value;
                }
                items.addObject().put(TIME, time.toString()).put(VALUE, all);
            }
            return ClusterResponse.of(json, responses);
        });
    }

    private static Duration step(NavigableSet<Instant> times) {
        Duration least = Duration.ofDays(1);
        Instant before = null;
        for (Instant time : times) {
            if (before != null && Duration.between(before, time).compareTo(least) < 0) {
                least = Duration.between(before, time);
            }
            before = time;
        }
        return least;
    }

    private static double at(NavigableMap<Instant, Double> points, Instant time, Duration gapMax) {
        Map.Entry<Instant, Double> before = points.floorEntry(time);
        Instant next = points.ceilingKey(time);
        boolean isCovered = before != null
                && (before.getKey().equals(time)
                        || Duration.between(before.getKey(), next == null ? time : next)
                                        .compareTo(gapMax)
                                <= 0);
        return isCovered ? before.getValue() : 0;
    }
}
