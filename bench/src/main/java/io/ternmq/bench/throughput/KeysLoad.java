package io.ternmq.bench.throughput;

import io.ternmq.ConsumerBuilder;
import io.ternmq.Message;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.LiveHeap;
import io.ternmq.bench.measure.Median;
import io.ternmq.bench.measure.Options;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Measures a fair group with 16 handlers, and prints one JSON line.
 * <ul>
 *   <li>{@code wait}: one key has a backlog, first a tenth of the count and then all of it. Other keys send one job each,
 *       at random times. Counts the large key's jobs that start between such a send and its start, and measures the
 *       server's live heap.
 *   <li>{@code rate}: a fair and a plain group consume the same backlog of many keys in turn, with handlers that
 *       return at once.
 *   <li>{@code slow}: the same, and then with handlers that wait 5 ms.
 * </ul>
 * <pre>
 *   --address tern://127.0.0.1:9876   --pid SERVER   --work DIR   --count 1000000   --keys 1000   --rounds 3
 *   --parts wait,rate,slow
 * </pre>
 */
public final class KeysLoad {
    private static final int HANDLERS = 16;
    private static final String HEADER = "tenant";
    private static final String LARGE_KEY = "large";
    private static final byte[] BODY = new byte[100];
    private static final int SLOW_HANDLER_MS = 5;
    private static final int SMALL_JOBS = 200;
    private static final int ROUND_SECONDS_MAX = 4;

    private final PrintStream out;
    private final String address;
    private final String serverPid;
    private final Path work;
    private final int count;
    private final int keys;
    private final int rounds;
    private final List<String> parts;
    private final Random random = new Random(1);
    private final JsonLine line = new JsonLine().put("tool", "keys");

    public KeysLoad(Options options, PrintStream out) {
        this.out = out;
        address = options.text("address", "tern://127.0.0.1:9876");
        serverPid = options.text("pid", "");
        work = options.directory("work");
        count = options.count("count", 1_000_000);
        keys = options.count("keys", 1_000);
        rounds = options.count("rounds", 3);
        parts = options.someOf("parts", "wait,rate,slow", List.of("wait", "rate", "slow"));
        options.rejectUnknown();
    }

    public int run() throws InterruptedException, IOException {
        try (TernMQ mq = TernMQ.open(address)) {
            if (parts.contains("wait")) {
                double tenthMib = measureWaits(mq, count / 10, "tenth_");
                line.put("heap_ratio", measureWaits(mq, count, "") / tenthMib);
            }
            if (parts.contains("rate") || parts.contains("slow")) {
                String topic = backlog(mq, count, () -> "t" + random.nextInt(keys));
                double unusedWarmUp = consume(mq, topic, false, 0) + consume(mq, topic, true, 0);
                compareRates(mq, topic, 0, "");
                if (parts.contains("slow")) {
                    compareRates(mq, topic, SLOW_HANDLER_MS, "slow_");
                }
            }
        }
        out.println(line);
        out.flush();
        return 0;
    }

    private static String backlog(TernMQ mq, int size, Supplier<String> key) {
        String topic = "keys-" + UUID.randomUUID();
        mq.admin().putTopic(topic, ThroughputClient.PARTITIONS);
        TopicFill.send(mq, size, () -> job(topic, key.get()));
        return topic;
    }

    private static Message job(String topic, String key) {
        return Message.to(topic).property(HEADER, key).body(BODY);
    }

    private static ConsumerBuilder newGroup(TernMQ mq, boolean isFair) {
        String group = UUID.randomUUID().toString();
        if (isFair) {
            mq.admin().configureGroup(group, settings -> settings.fairBy(HEADER));
        }
        return mq.consumer(group).startAt(StartAt.EARLIEST).concurrency(HANDLERS);
    }

    /** Returns the server's live heap in MiB. */
    private double measureWaits(TernMQ mq, int size, String prefix) throws InterruptedException, IOException {
        String topic = backlog(mq, size, () -> LARGE_KEY);
        var largeStarts = new AtomicInteger();
        var atSmallStart = new LinkedBlockingQueue<Integer>();
        long startNs = System.nanoTime();
        Subscription subscription = newGroup(mq, true)
                .on(topic, message -> {
                    if (message.property(HEADER).orElseThrow().equals(LARGE_KEY)) {
                        largeStarts.incrementAndGet();
                    } else {
                        atSmallStart.add(largeStarts.get());
                    }
                    TimeUnit.MILLISECONDS.sleep(SLOW_HANDLER_MS); // stands for a handler's database call
                })
                .start();
        double heapMib;
        try (subscription) {
            awaitBacklogRead(mq, topic, atSmallStart);
            line.put(prefix + "backlog_read_s", (double) (System.nanoTime() - startNs) / 1e9);
            double[] ahead = new double[SMALL_JOBS];
            for (int i = 0; i < SMALL_JOBS; i++) {
                TimeUnit.MILLISECONDS.sleep(random.nextInt(2 * SLOW_HANDLER_MS)); // to meet every phase of the prefetch
                Message small = job(topic, "small" + i);
                int before = largeStarts.get();
                mq.send(small);
                ahead[i] = take(atSmallStart) - before;
            }
            if (largeStarts.get() >= size) {
                throw new IllegalStateException("the backlog of " + size + " ended before the measurement did");
            }
            heapMib = LiveHeap.mib(serverPid, work.resolve(prefix + "keys-heap.txt"));
            line.put(prefix + "ahead_median", Median.of(ahead))
                    .put(prefix + "ahead_max", Arrays.stream(ahead).max().orElseThrow())
                    .put(prefix + "heap_mib", heapMib);
        }
        mq.admin().deleteGroup(subscription.group());
        mq.admin().deleteTopic(topic);
        return heapMib;
    }

    /** The server has read a partition's backlog once a job behind it has started. */
    private static void awaitBacklogRead(TernMQ mq, String topic, BlockingQueue<Integer> starts)
            throws InterruptedException {
        for (int i = 0; i < ThroughputClient.PARTITIONS; i++) {
            int partition = i;
            mq.producer()
                    .selector((message, partitions) -> partitions.get(partition))
                    .open()
                    .send(job(topic, "probe"));
            var _ = take(starts);
        }
    }

    private static int take(BlockingQueue<Integer> starts) throws InterruptedException {
        Integer start = starts.poll(ThroughputClient.TIMEOUT_S, TimeUnit.SECONDS);
        if (start == null) {
            throw new IllegalStateException("a small key's job has not started");
        }
        return start;
    }

    private void compareRates(TernMQ mq, String topic, int handlerMs, String prefix) throws InterruptedException {
        double[] plain = new double[rounds];
        double[] fair = new double[rounds];
        for (int round = 0; round < rounds; round++) {
            plain[round] = consume(mq, topic, false, handlerMs);
            fair[round] = consume(mq, topic, true, handlerMs);
        }
        line.put(prefix + "plain_msg_s", Median.of(plain))
                .put(prefix + "fair_msg_s", Median.of(fair))
                .put(prefix + "ratio", Median.of(fair) / Median.of(plain));
    }

    /** Returns the messages per second. */
    private double consume(TernMQ mq, String topic, boolean isFair, int handlerMs) throws InterruptedException {
        var remaining = new CountDownLatch(count);
        ConsumerBuilder consumer = newGroup(mq, isFair).on(topic, message -> {
            TimeUnit.MILLISECONDS.sleep(handlerMs); // stands for a handler's database call
            remaining.countDown();
        });
        long startNs = System.nanoTime();
        Subscription subscription = consumer.start();
        try (subscription) {
            boolean unusedDrained = remaining.await(ROUND_SECONDS_MAX, TimeUnit.SECONDS);
            return (count - remaining.getCount()) * 1e9 / (System.nanoTime() - startNs);
        } finally {
            mq.admin().deleteGroup(subscription.group());
        }
    }
}
