package io.ternmq.bench.throughput;

import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.TernMQ;
import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Options;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Fills the log of a cluster with five nodes and three replicas. Then threads send messages of 1 KB while the cluster
 * gets two more replicas and a second shard. Prints the longest send during each change, and the send rate before it
 * and during it. For replicas, that rate covers only the first copy, because a fourth replica has a cost of its own.
 *
 * <pre>
 *   --mb 1000 in the log   --threads 64   --warmup 20   --seconds 10 before each change
 * </pre>
 */
public final class GrowthLoad {
    private static final String ADDRESS = "tern://127.0.0.1:10911,127.0.0.1:11911,127.0.0.1:12911";
    private static final URI NODES = URI.create("http://127.0.0.1:10908/api/v1/cluster/nodes");
    private static final Pattern REPLICA = Pattern.compile("\"role\":\"(leader|follower)\"");
    private static final String TOPIC = "growth";
    private static final int BODY_BYTES = 1_024;
    private static final int FILL_BODY_BYTES = 100_000;
    private static final int FILL_IN_FLIGHT = 50;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final long POLL_MS = 250;
    private static final double PAUSE_MS_MAX = 1_000;
    private static final double COST_MAX = 0.2;

    private final PrintStream out;
    private final long logBytes;
    private final int threads;
    private final long warmUpMs;
    private final long phaseMs;
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong longestNs = new AtomicLong();
    private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
    private volatile boolean isOver;

    private record Sample(long nanos, long sent) {
        double secondsSince(Sample before) {
            return (double) (nanos - before.nanos) / 1e9;
        }

        double rateSince(Sample before) {
            return (double) (sent - before.sent) / secondsSince(before);
        }
    }

    public GrowthLoad(Options options, PrintStream out) {
        this.out = out;
        logBytes = options.count("mb", 1_000) * 1_000_000L;
        threads = options.count("threads", 64);
        warmUpMs = options.secondsAsMs("warmup", 20);
        phaseMs = options.secondsAsMs("seconds", 10);
        options.rejectUnknown();
    }

    public int run() throws IOException, InterruptedException {
        JsonLine line = new JsonLine().put("tool", "growth");
        try (TernMQ mq = TernMQ.at(ADDRESS).set("request.timeout", "60s").open()) {
            mq.admin().putTopic(TOPIC, ThroughputClient.PARTITIONS);
            Producer producer = mq.producer().timeout(TIMEOUT).open();
            fill(producer);
            List<Thread> senders = Stream.generate(() -> new Thread(() -> send(producer)))
                    .limit(threads)
                    .toList();
            senders.forEach(Thread::start);
            TimeUnit.MILLISECONDS.sleep(warmUpMs);
            boolean isMet = addReplicas(mq, line);
            isMet &= addShard(mq, line);
            line.put("targets", isMet ? "met" : "missed");
            isOver = true;
            for (Thread sender : senders) {
                sender.join();
            }
            requireNoFailure();
        }
        out.println(line);
        out.flush();
        return 0;
    }

    private void fill(Producer producer) {
        byte[] body = noise(FILL_BODY_BYTES);
        for (long bytes = 0; bytes < logBytes; bytes += FILL_IN_FLIGHT * FILL_BODY_BYTES) {
            Stream.generate(() -> producer.sendAsync(Message.to(TOPIC).body(body)))
                    .limit(FILL_IN_FLIGHT)
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    /** Returns bytes that cannot be compressed. */
    private static byte[] noise(int length) {
        var bytes = new byte[length];
        new Random(1).nextBytes(bytes);
        return bytes;
    }

    private void send(Producer producer) {
        byte[] body = noise(BODY_BYTES);
        try {
            while (!isOver) {
                long startNs = System.nanoTime();
                var _ = producer.send(Message.to(TOPIC).body(body));
                longestNs.accumulateAndGet(System.nanoTime() - startNs, Math::max);
                sent.incrementAndGet();
            }
        } catch (RuntimeException e) {
            failure.set(e);
        }
    }

    /** Returns whether the targets are met. */
    private boolean addReplicas(TernMQ mq, JsonLine line) throws IOException, InterruptedException {
        double before = measureBefore("replica_", line);
        Sample start = sample();
        var _ = mq.admin().setReplicas(5);
        awaitReplicas(4);
        Sample copied = sample();
        awaitReplicas(5);
        double cost = reportRate("replica_", before, start, copied, line);
        return reportPause("replica_", line) <= PAUSE_MS_MAX && cost <= COST_MAX;
    }

    /** A new shard copies no data, so only its pause has a target. */
    private boolean addShard(TernMQ mq, JsonLine line) throws InterruptedException {
        double before = measureBefore("shard_", line);
        Sample start = sample();
        var _ = mq.admin().addShard(2);
        double unusedCost = reportRate("shard_", before, start, sample(), line);
        return reportPause("shard_", line) <= PAUSE_MS_MAX;
    }

    private double measureBefore(String prefix, JsonLine line) throws InterruptedException {
        Sample start = sample();
        longestNs.set(0);
        TimeUnit.MILLISECONDS.sleep(phaseMs);
        double rate = sample().rateSince(start);
        line.put(prefix + "sends_before", rate)
                .put(prefix + "longest_ms_before", (double) longestNs.getAndSet(0) / 1e6);
        return rate;
    }

    /** Returns the share of the rate that was lost. */
    private static double reportRate(String prefix, double before, Sample start, Sample end, JsonLine line) {
        double cost = 1 - end.rateSince(start) / before;
        line.put(prefix + "s", end.secondsSince(start))
                .put(prefix + "sends_during", end.rateSince(start))
                .put(prefix + "cost_pct", 100 * cost);
        return cost;
    }

    /** Returns the longest send in milliseconds, once the sends that the change may have stalled have ended. */
    private double reportPause(String prefix, JsonLine line) throws InterruptedException {
        long stalledMax = sent.get() + threads;
        do {
            TimeUnit.SECONDS.sleep(2);
            requireNoFailure();
        } while (sent.get() <= stalledMax);
        double longestMs = (double) longestNs.get() / 1e6;
        line.put(prefix + "longest_ms", longestMs);
        return longestMs;
    }

    private void awaitReplicas(int count) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        while (replicaCount() < count) {
            if (System.nanoTime() - startNs > TIMEOUT.toNanos()) {
                throw new IOException("the shard has fewer than " + count + " replicas after " + TIMEOUT);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
        }
    }

    private static long replicaCount() throws IOException {
        try (InputStream in = NODES.toURL().openStream()) {
            return REPLICA.matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                    .results()
                    .count();
        }
    }

    private void requireNoFailure() {
        RuntimeException failed = failure.get();
        if (failed != null) {
            throw new IllegalStateException("a send failed", failed);
        }
    }

    private Sample sample() {
        return new Sample(System.nanoTime(), sent.get());
    }
}
