package io.ternmq.server.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Prints the bystanders' p99 from a send to its delivery beside each neighbour, and their p99 alone on the same server.
 * {@code bench/run bystander} runs it.
 */
class BystanderBenchmark {
    /** For each protocol. */
    private static final int SAMPLES = Integer.getInteger("ternmq.samples", 300);

    private static final long PAUSE_MS = 10;

    private final Map<Bystander, Queue<Long>> latencies = new ConcurrentHashMap<>();

    @SuppressWarnings("try") // the bystanders work for as long as they are open
    @ParameterizedTest
    @MethodSource("io.ternmq.server.isolation.BystanderTest#neighbours")
    void measure(Neighbour neighbour, @TempDir Path folder) throws Exception {
        try (Testbed testbed = Testbed.process(folder);
                var bystanders = new Bystanders(testbed.entry(0), "present", PAUSE_MS, this::record)) {
            double unusedWarmUp = p99Ms(SAMPLES / 3);
            double aloneMs = p99Ms(SAMPLES);
            try (var disturbance = new Disturbance(neighbour, new Host("127.0.0.2", testbed.entry(0)), "neighbour")) {
                disturbance.awaitFullSwing();
                double besideMs = p99Ms(SAMPLES);
                System.out.printf(
                        Locale.ROOT,
                        "bystander p99: %6.1f ms alone, %7.1f ms = %5.1f x beside %s%n",
                        aloneMs,
                        besideMs,
                        besideMs / aloneMs,
                        neighbour);
                assertThat(aloneMs).isPositive();
            }
        }
    }

    private void record(Bystander bystander, long nanos) {
        latencies
                .computeIfAbsent(bystander, first -> new ConcurrentLinkedQueue<>())
                .add(nanos);
    }

    /** Each protocol counts with the same number of exchanges, so that a slow one is not hidden by the others. */
    private double p99Ms(int count) {
        latencies.clear();
        await().atMost(Duration.ofMinutes(5))
                .until(() -> latencies.size() == Bystander.values().length
                        && latencies.values().stream().allMatch(each -> each.size() >= count));
        long[] all = latencies.values().stream()
                .flatMap(each -> each.stream().limit(count))
                .mapToLong(Long::longValue)
                .toArray();
        Arrays.sort(all);
        return all[all.length * 99 / 100] / 1e6;
    }
}
