package io.ternmq.runtime.read;

import io.ternmq.Partition;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Runs the same request on several partitions concurrently. */
public final class EachPartition {

    private EachPartition() {}

    /** Completes with all results, or fails if any request fails. */
    public static <T> CompletableFuture<Map<Partition, T>> ask(
            Iterable<Partition> partitions, Function<Partition, CompletableFuture<T>> question) {
        Map<Partition, CompletableFuture<T>> asked = new HashMap<>();
        partitions.forEach(partition -> asked.put(partition, question.apply(partition)));
        return CompletableFuture.allOf(asked.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(nothing -> {
                    Map<Partition, T> answers = new HashMap<>();
                    asked.forEach((partition, answer) -> answers.put(partition, answer.join()));
                    return answers;
                });
    }
}
