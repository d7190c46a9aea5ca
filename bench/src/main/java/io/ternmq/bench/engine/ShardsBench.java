package io.ternmq.bench.engine;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Median;
import io.ternmq.bench.measure.Options;
import io.ternmq.bench.measure.ProcessGroup;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Compares two shards in one process with one, in alternating rounds. Each shard is an embedded queue, with one thread
 * that sends asynchronously and without fsync. For two shards, also prints the costs per message that limit scaling to
 * more cores: the total CPU time, the CPU time of the shards' writer threads, and the GC pause time.
 * <pre>
 *   --work DIR   --count 1000000 messages a shard and round   --rounds 3   --size 100
 * </pre>
 */
public final class ShardsBench {
    private final Options options;
    private final PrintStream out;
    private final ProcessGroup self =
            new ProcessGroup(List.of(ProcessHandle.current().pid()));
    private final int count;
    private final Message message;

    public ShardsBench(Options options, PrintStream out) {
        this.options = options;
        this.out = out;
        count = options.count("count", 1_000_000) / EmbeddedBench.CHUNK * EmbeddedBench.CHUNK;
        message = Message.to("bench").body(new byte[options.count("size", 100)]);
    }

    public int run() throws IOException, InterruptedException, ExecutionException {
        int rounds = options.count("rounds", 3);
        double[] one = new double[rounds];
        double[] two = new double[rounds];
        double cpuSeconds = 0;
        double writerSeconds = 0;
        double pauseSeconds = 0;
        try (WorkDirectory directory = WorkDirectory.of(options);
                TernMQ first = EmbeddedBench.open(directory.path().resolve("first"), "async");
                TernMQ second = EmbeddedBench.open(directory.path().resolve("second"), "async")) {
            options.rejectUnknown();
            double unusedWarmUp = send(List.of(first, second));
            for (int round = 0; round < rounds; round++) {
                one[round] = send(List.of(first));
                cpuSeconds -= self.cpuSeconds();
                writerSeconds -= writerSeconds();
                pauseSeconds -= pauseSeconds();
                two[round] = send(List.of(first, second));
                cpuSeconds += self.cpuSeconds();
                writerSeconds += writerSeconds();
                pauseSeconds += pauseSeconds();
            }
        }
        double millions = 2.0 * rounds * count / 1e6;
        out.println(new JsonLine()
                .put("tool", "shards")
                .put("one_msg_s", Median.of(one))
                .put("two_msg_s", Median.of(two))
                .put("ratio", Median.of(two) / Median.of(one))
                .put("cpu_us", cpuSeconds / millions)
                .put("writer_us", writerSeconds / millions)
                .put("pause_us", pauseSeconds / millions));
        out.flush();
        return 0;
    }

    /** Returns the total throughput of all queues, in messages per second. */
    private double send(List<TernMQ> queues) throws InterruptedException, ExecutionException {
        List<Callable<Double>> senders = queues.stream()
                .<Callable<Double>>map(mq -> () -> EmbeddedBench.sendAsync(mq, message, count))
                .toList();
        ExecutorService threads = Executors.newFixedThreadPool(senders.size());
        try {
            Stopwatch stopwatch = new Stopwatch();
            for (Future<Double> sender : threads.invokeAll(senders)) {
                var _ = sender.get();
            }
            return queues.size() * (count / stopwatch.seconds());
        } finally {
            threads.shutdown();
        }
    }

    private static double writerSeconds() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return Arrays.stream(threads.dumpAllThreads(false, false, 0))
                        .filter(thread -> thread.getThreadName().equals("tern-shard"))
                        .mapToLong(thread -> threads.getThreadCpuTime(thread.getThreadId()))
                        .sum()
                / 1e9;
    }

    private static double pauseSeconds() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                        .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                        .sum()
                / 1e3;
    }
}
