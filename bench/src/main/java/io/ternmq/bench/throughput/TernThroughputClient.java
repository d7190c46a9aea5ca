package io.ternmq.bench.throughput;

import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.Reader;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** TernMQ's public API, on any engine. */
final class TernThroughputClient implements ThroughputClient {
    /** The same value as Kafka's {@code max.poll.records}. */
    private static final int READ_COUNT_MAX = 500;

    private final TernMQ mq;
    private final Producer producer;
    private final Semaphore permits;

    TernThroughputClient(String address, int inFlightMax) {
        // The bodies are all zeros, and Kafka's client does not compress them either.
        this.mq = TernMQ.at(address).set("compression.type", "none").open();
        this.producer = mq.producer().timeout(Duration.ofSeconds(TIMEOUT_S)).open();
        this.permits = new Semaphore(inFlightMax);
    }

    @Override
    public void createTopic(String topic) {
        mq.admin().putTopic(topic, PARTITIONS);
    }

    @Override
    public void send(String topic, byte[] body, Consumer<@Nullable Throwable> callback) throws InterruptedException {
        permits.acquire();
        var unused = producer.sendAsync(Message.to(topic).body(body)).whenComplete((receipt, failure) -> {
            permits.release();
            callback.accept(failure);
        });
    }

    @Override
    public void readByLease(String topic, int count) throws InterruptedException {
        var left = new CountDownLatch(count);
        // Closing waits for the last acknowledgements, so they are part of the measurement.
        try (Subscription subscription = mq.consumer("of-" + topic)
                .on(topic, message -> left.countDown())
                .start()) {
            if (!left.await(TIMEOUT_S, TimeUnit.SECONDS)) {
                throw new IllegalStateException(
                        subscription.group() + ": " + left.getCount() + " messages are missing");
            }
        }
    }

    @Override
    public void readByOffset(String topic, int count) {
        try (Reader reader = mq.reader(topic).startAt(StartAt.EARLIEST).open()) {
            for (int left = count; left > 0; ) {
                int read = reader.read(READ_COUNT_MAX, Duration.ofSeconds(TIMEOUT_S))
                        .size();
                if (read == 0) {
                    throw new IllegalStateException(topic + ": " + left + " messages are missing");
                }
                left -= read;
            }
        }
    }

    @Override
    public void close() {
        mq.close();
    }
}
