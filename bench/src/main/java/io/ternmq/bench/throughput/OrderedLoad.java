package io.ternmq.bench.throughput;

import io.ternmq.ConsumerBuilder;
import io.ternmq.Message;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Median;
import io.ternmq.bench.measure.Options;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Consumes one backlog with an unordered and an ordered consumer in turn, and prints the median rates. Each has 64
 * handlers, which first return at once and then wait 5 ms. Fails if a key's messages arrive out of order.
 * <pre>
 *   --address tern://127.0.0.1:9876   --count 1000000   --keys 1000   --rounds 3
 * </pre>
 */
public final class OrderedLoad {
    private static final int HANDLERS = 64;
    private static final int BODY_BYTES = 100;
    private static final int SLOW_HANDLER_MS = 5;
    private static final int ROUND_SECONDS_MAX = 6;

    private final PrintStream out;
    private final String address;
    private final int count;
    private final int keys;
    private final int rounds;
    private final String topic = "ordered-" + UUID.randomUUID();

    public OrderedLoad(Options options, PrintStream out) {
        this.out = out;
        address = options.text("address", "tern://127.0.0.1:9876");
        count = options.count("count", 1_000_000);
        keys = options.count("keys", 1_000);
        rounds = options.count("rounds", 3);
        options.rejectUnknown();
    }

    public int run() throws InterruptedException {
        JsonLine line = new JsonLine().put("tool", "ordered");
        try (TernMQ mq = TernMQ.open(address)) {
            mq.admin().putTopic(topic, ThroughputClient.PARTITIONS);
            sendBacklog(mq);
            double unusedWarmUp = consume(mq, false, 0) + consume(mq, true, 0);
            compare(mq, 0, "", line);
            compare(mq, SLOW_HANDLER_MS, "slow_", line);
        }
        out.println(line);
        out.flush();
        return 0;
    }

    private void sendBacklog(TernMQ mq) {
        Random random = new Random(1);
        int[] sequences = new int[keys];
        TopicFill.send(mq, count, () -> {
            int key = random.nextInt(keys);
            ByteBuffer body = ByteBuffer.allocate(BODY_BYTES).putInt(key).putInt(sequences[key]++);
            return Message.to(topic).orderingGroup("k" + key).body(body.array());
        });
    }

    private void compare(TernMQ mq, int handlerMs, String prefix, JsonLine line) throws InterruptedException {
        double[] unordered = new double[rounds];
        double[] ordered = new double[rounds];
        for (int round = 0; round < rounds; round++) {
            unordered[round] = consume(mq, false, handlerMs);
            ordered[round] = consume(mq, true, handlerMs);
        }
        line.put(prefix + "unordered_msg_s", Median.of(unordered))
                .put(prefix + "ordered_msg_s", Median.of(ordered))
                .put(prefix + "ratio", Median.of(ordered) / Median.of(unordered));
    }

    /** Returns the messages per second. */
    private double consume(TernMQ mq, boolean isOrdered, int handlerMs) throws InterruptedException {
        var remaining = new CountDownLatch(count);
        var sequences = new AtomicIntegerArray(keys);
        var misplaced = new AtomicInteger();
        ConsumerBuilder consumer = mq.consumer(UUID.randomUUID().toString())
                .startAt(StartAt.EARLIEST)
                .concurrency(HANDLERS)
                .on(topic, message -> {
                    ByteBuffer body = ByteBuffer.wrap(message.body());
                    if (isOrdered && sequences.getAndIncrement(body.getInt()) != body.getInt()) {
                        misplaced.incrementAndGet();
                    }
                    TimeUnit.MILLISECONDS.sleep(handlerMs); // stands for a handler's database call
                    remaining.countDown();
                });
        long startNs = System.nanoTime();
        Subscription subscription = (isOrdered ? consumer.ordered() : consumer.unordered()).start();
        try (subscription) {
            boolean unusedDrained = remaining.await(ROUND_SECONDS_MAX, TimeUnit.SECONDS);
            if (misplaced.get() > 0) {
                throw new IllegalStateException(misplaced + " messages arrived out of order");
            }
            return (count - remaining.getCount()) * 1e9 / (System.nanoTime() - startNs);
        }
    }
}
