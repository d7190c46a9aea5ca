package io.ternmq.runtime.read;

import io.ternmq.Partition;
import io.ternmq.engine.Futures;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Runs the same request on several partitions concurrently. */
public final class EachPartition {

    private EachPartition() {}

    /** Completes with all results, or fails if any request fails. */
    public static <T> CompletableFuture<Map<Partition, T>> query(
            Iterable<Partition> partitions, Function<Partition, CompletableFuture<T>> request) {
        Map<Partition, CompletableFuture<T>> futures = new HashMap<>();
        partitions.forEach(partition -> futures.put(partition, request.apply(partition)));
        return Futures.all(futures.values()).thenApply(nothing -> {
            Map<Partition, T> results = new HashMap<>();
            futures.forEach((partition, response) -> results.put(partition, response.join()));
            return results;
        });
    }
}
