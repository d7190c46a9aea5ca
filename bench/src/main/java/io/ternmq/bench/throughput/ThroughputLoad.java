package io.ternmq.bench.throughput;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.MachineDisks;
import io.ternmq.bench.measure.Options;
import io.ternmq.bench.measure.ProcessGroup;
import java.io.PrintStream;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages without waiting, and reads them. A first round warms up client and server. Prints one JSON line with
 * each step's throughput and its cost per message: CPU microseconds of servers and client, and bytes written to disk.
 * <pre>
 *   --client tern|kafka   --address ADDRESS   --pids PID,…   --messages 4000000   --warmup COUNT   --size 100
 *   --steps lease,offset  (after the sends)   --inflight 8192
 *   --rate COUNT          instead: the latency of sends at this rate, while a consumer reads by offset
 * </pre>
 */
public final class ThroughputLoad {
    private final PrintStream out;
    private final boolean isKafka;
    private final String address;
    private final ProcessGroup servers;
    private final ProcessGroup self =
            new ProcessGroup(List.of(ProcessHandle.current().pid()));
    private final int messages;
    private final int warmUpMessages;
    private final byte[] body;
    private final List<String> steps;
    private final int inFlightMax;
    private final int rate;

    private interface Step {
        void run() throws InterruptedException, ExecutionException;
    }

    public ThroughputLoad(Options options, PrintStream out) {
        this.out = out;
        isKafka = options.text("client", "tern").equals("kafka");
        address = options.text("address", isKafka ? "127.0.0.1:9092" : "tern://127.0.0.1:9876");
        servers = ProcessGroup.parse(options.text("pids", ""));
        messages = options.count("messages", 4_000_000);
        warmUpMessages = options.count("warmup", messages / 2);
        body = new byte[options.count("size", 100)];
        new Random(1).nextBytes(body);
        steps = List.of(options.text("steps", "lease,offset").split(",", -1));
        inFlightMax = options.count("inflight", 8_192);
        rate = options.count("rate", 0);
        options.rejectUnknown();
    }

    public int run() throws InterruptedException, ExecutionException {
        try (ThroughputClient client =
                isKafka ? new KafkaThroughputClient(address) : new TernThroughputClient(address, inFlightMax)) {
            // Latency runs warm up twice: the JVM deoptimizes code when the first round ends, and recompiling it during
            // the measurement would raise the p99.
            int rounds = rate > 0 ? 2 : 1;
            for (int i = 0; i < rounds; i++) {
                JsonLine unused = round(client, warmUpMessages / rounds);
            }
            out.println(round(client, messages));
        }
        out.flush();
        return 0;
    }

    private JsonLine round(ThroughputClient client, int count) throws InterruptedException, ExecutionException {
        String topic = "load-" + UUID.randomUUID();
        client.createTopic(topic);
        var line = new JsonLine();
        if (rate > 0) {
            var latenciesUs = new ConcurrentHistogram(3);
            var consumer = CompletableFuture.runAsync(
                    () -> client.readByOffset(topic, count), work -> new Thread(work).start());
            measure(line, "paced", count, () -> send(client, topic, count, latenciesUs));
            consumer.get();
            return line.put("p50_us", latenciesUs.getValueAtPercentile(50))
                    .put("p99_us", latenciesUs.getValueAtPercentile(99));
        }
        measure(line, "send", count, () -> send(client, topic, count, null));
        if (steps.contains("lease")) {
            measure(line, "lease", count, () -> client.readByLease(topic, count));
        }
        if (steps.contains("offset")) {
            measure(line, "offset", count, () -> client.readByOffset(topic, count));
        }
        return line;
    }

    private void measure(JsonLine line, String name, int count, Step step)
            throws InterruptedException, ExecutionException {
        double serverSeconds = servers.cpuSeconds();
        double clientSeconds = self.cpuSeconds();
        long diskBytes = MachineDisks.writtenBytes();
        long startNs = System.nanoTime();
        step.run();
        line.put(name + "_s", Math.round(count * 1e9 / (double) (System.nanoTime() - startNs)))
                .put(name + "_server_us", (servers.cpuSeconds() - serverSeconds) * 1e6 / count)
                .put(name + "_client_us", (self.cpuSeconds() - clientSeconds) * 1e6 / count)
                .put(name + "_disk_bytes", (MachineDisks.writtenBytes() - diskBytes) / count);
    }

    /** @param latenciesUs null to send at full speed; otherwise latency counts from each send's scheduled time */
    private void send(ThroughputClient client, String topic, int count, @Nullable Histogram latenciesUs)
            throws InterruptedException, ExecutionException {
        var left = new CountDownLatch(count);
        var failure = new AtomicReference<@Nullable Throwable>();
        Consumer<@Nullable Throwable> done = failed -> {
            if (failed != null) {
                failure.set(failed);
            }
            left.countDown();
        };
        long startNs = System.nanoTime();
        for (int i = 0; i < count; i++) {
            if (latenciesUs == null) {
                client.send(topic, body, done);
                continue;
            }
            long dueNs = startNs + TimeUnit.SECONDS.toNanos(i) / rate;
            for (long earlyNs = dueNs - System.nanoTime(); earlyNs > 0; earlyNs = dueNs - System.nanoTime()) {
                // Sleep at least 1 ms: on a virtual machine, shorter sleeps cost more than the sends. Oversleeping
                // counts as latency.
                LockSupport.parkNanos(Math.max(earlyNs, TimeUnit.MILLISECONDS.toNanos(1)));
            }
            client.send(topic, body, failed -> {
                latenciesUs.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - dueNs));
                done.accept(failed);
            });
        }
        if (!left.await(ThroughputClient.TIMEOUT_S, TimeUnit.SECONDS) || failure.get() != null) {
            throw new ExecutionException(left.getCount() + " sends have no response", failure.get());
        }
    }
}
