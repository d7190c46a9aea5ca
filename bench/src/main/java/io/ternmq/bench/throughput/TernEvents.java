package io.ternmq.bench.throughput;

import static io.ternmq.bench.throughput.ThroughputClient.TIMEOUT_S;

import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.ReceivedMessage;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.HdrHistogram.ConcurrentHistogram;
import org.agrona.collections.LongHashSet;
import org.jspecify.annotations.Nullable;

/** Sends and reads {@link OrderEvents} with TernMQ's client. */
final class TernEvents implements AutoCloseable {
    private static final long ID_HASH_FACTOR = 1_000_003;

    private final TernMQ mq;
    private final Producer producer;
    private final OrderEvents events;

    TernEvents(String address, Map<String, String> settings, OrderEvents events) {
        TernMQBuilder builder = TernMQ.at(address);
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            builder = builder.set(setting.getKey(), setting.getValue());
        }
        this.mq = builder.open();
        this.producer = mq.producer().timeout(Duration.ofSeconds(TIMEOUT_S)).open();
        this.events = events;
    }

    void sendAndLease(EventsRound round, int count, int inFlightMax) throws InterruptedException, ExecutionException {
        List<Message> messages = create(round.topic());
        round.measure("send", () -> send(messages, count, inFlightMax));
        round.measure("read", () -> lease(round.topic(), "of-", count, message -> true));
        if (round.isWarmUp()) {
            verify(round.topic(), messages, count);
        }
    }

    void sendSynchronously(EventsRound round, int senders, long durationMs)
            throws InterruptedException, ExecutionException {
        List<Message> messages = create(round.topic());
        var latenciesUs = new ConcurrentHistogram(3);
        var next = new AtomicInteger();
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(durationMs);
        Callable<Object> sender = Executors.callable(() -> {
            do {
                long startNs = System.nanoTime();
                producer.send(messages.get(next.getAndIncrement() % messages.size()));
                latenciesUs.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - startNs));
            } while (endNs - System.nanoTime() > 0);
        });
        ExecutorService threads = Executors.newFixedThreadPool(senders);
        try {
            round.measure("send", () -> {
                for (Future<Object> ended : threads.invokeAll(Collections.nCopies(senders, sender))) {
                    ended.get();
                }
                return next.get();
            });
        } finally {
            threads.shutdownNow();
        }
        round.line()
                .put("p50_us", latenciesUs.getValueAtPercentile(50))
                .put("p99_us", latenciesUs.getValueAtPercentile(99));
    }

    private List<Message> create(String topic) {
        mq.admin().putTopic(topic, EventsRound.PARTITIONS);
        return events.messages(topic);
    }

    private int send(List<Message> messages, int count, int inFlightMax)
            throws InterruptedException, ExecutionException {
        var permits = new Semaphore(inFlightMax);
        var failure = new AtomicReference<@Nullable Throwable>();
        for (int i = 0; i < count && failure.get() == null; i++) {
            permits.acquire();
            var _ = producer.sendAsync(messages.get(i % messages.size())).whenComplete((receipt, failed) -> {
                if (failed != null) {
                    failure.set(failed);
                }
                permits.release();
            });
        }
        permits.acquire(inFlightMax);
        if (failure.get() != null) {
            throw new ExecutionException("a send failed", failure.get());
        }
        return count;
    }

    private int lease(String topic, String groupPrefix, int count, Predicate<ReceivedMessage> counts)
            throws InterruptedException {
        var left = new CountDownLatch(count);
        // Closing waits for the last acknowledgements, so they are part of the measurement.
        try (Subscription subscription = mq.consumer(groupPrefix + topic)
                .on(topic, message -> {
                    if (counts.test(message)) {
                        left.countDown();
                    }
                })
                .start()) {
            if (!left.await(TIMEOUT_S, TimeUnit.SECONDS)) {
                throw new IllegalStateException(subscription.group() + ": " + left.getCount() + " events are missing");
            }
        }
        return count;
    }

    /** Compares sums of hashes, because leases deliver in any order. */
    private void verify(String topic, List<Message> messages, int count) throws InterruptedException {
        var difference = new LongAdder();
        for (int i = 0; i < count; i++) {
            Message sent = messages.get(i % messages.size());
            difference.add(hash(sent.keys(), (byte[]) Objects.requireNonNull(sent.body()), sent.properties()));
        }
        var ids = new LongHashSet();
        var duplicates = new LongAdder();
        lease(topic, "check-", count, read -> {
            long id = read.id().chars().asLongStream().reduce(0, (sum, next) -> sum * ID_HASH_FACTOR + next);
            synchronized (ids) {
                if (!ids.add(id)) {
                    duplicates.increment();
                    return false;
                }
            }
            difference.add(-hash(read.keys(), read.body(), read.properties()));
            return true;
        });
        if (difference.sum() != 0) {
            throw new IllegalStateException(topic + ": the events that were read are not those that were sent");
        }
        if (duplicates.sum() > 0) {
            throw new IllegalStateException(topic + ": all events are intact, but " + duplicates
                    + " arrived twice (expected: none, unless requests time out on a busy machine)");
        }
    }

    private static long hash(List<String> keys, byte @Nullable [] body, Map<String, String> properties) {
        return Objects.hash(keys, Arrays.hashCode(body), properties);
    }

    @Override
    public void close() {
        mq.close();
    }
}
