package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Filter;
import io.ternmq.Message;
import io.ternmq.PartlyHandledException;
import io.ternmq.ReceivedMessage;
import io.ternmq.Retry;
import io.ternmq.RetryLaterException;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A random program of sends, handler failures, consumer restarts and changes of the partition count. A message's body is
 * its key and its number within that key.
 */
final class OrderProgram {
    private static final int STEPS = 40;
    private static final int KEYS = 8;
    private static final int PARTITIONS_MAX = 7;

    private enum Fault {
        NONE,
        /** The handler throws once, before it has handled any message of the batch. */
        WHOLE_BATCH,
        /** The handler stops once at this message. */
        RETRY,
        /** The handler stops at this message, and has it dead-lettered. */
        DEAD_LETTER
    }

    private final TernMQ mq;
    private final String topic;
    private final long seed;
    private final Random random;
    private final int[] sentCounts = new int[KEYS];
    private final List<CompletableFuture<?>> pending = new ArrayList<>();
    private final Map<String, Fault> faults = new ConcurrentHashMap<>();
    private final Map<String, List<String>> expected = new TreeMap<>();
    private final Map<String, List<String>> handled = new ConcurrentHashMap<>();
    private @Nullable Subscription consumer;

    OrderProgram(TernMQ mq, String topic, long seed) {
        this.mq = mq;
        this.topic = topic;
        this.seed = seed;
        this.random = new Random(seed);
    }

    /** Fails unless each key's messages, except for the dead letters, are handled in the order of their sends. */
    void run() {
        resize();
        for (int step = 0; step < STEPS; step++) {
            switch (random.nextInt(12)) {
                case 0, 1 -> afterPending().send(next(random.nextInt(KEYS)));
                case 2, 3 -> pending.add(mq.sendAsync(next(random.nextInt(KEYS))));
                case 4, 5 -> afterPending().send(list());
                case 6, 7 -> pending.add(mq.sendAsync(list()));
                case 8, 9, 10 -> resize();
                default -> startOrStopConsumer();
            }
        }
        pending.forEach(CompletableFuture::join);
        if (consumer == null) {
            startOrStopConsumer();
        }
        await().atMost(Duration.ofSeconds(90))
                .untilAsserted(() ->
                        assertThat(new TreeMap<>(handled)).as("seed %d", seed).isEqualTo(expected));
    }

    /** A blocking send does not wait for the retries of asynchronous ones. */
    private TernMQ afterPending() {
        pending.forEach(CompletableFuture::join);
        pending.clear();
        return mq;
    }

    private void resize() {
        mq.admin().putTopic(topic, 1 + random.nextInt(PARTITIONS_MAX));
    }

    private List<Message> list() {
        int firstKey = random.nextInt(KEYS);
        int keyCount = 1 + random.nextInt(4);
        return IntStream.range(0, 2 + random.nextInt(12))
                .mapToObj(i -> next((firstKey + random.nextInt(keyCount)) % KEYS))
                .toList();
    }

    private Message next(int keyNumber) {
        String key = "k" + keyNumber;
        String body = key + " " + sentCounts[keyNumber]++;
        Fault fault = switch (random.nextInt(24)) {
            case 0 -> Fault.WHOLE_BATCH;
            case 1, 2 -> Fault.RETRY;
            case 3 -> Fault.DEAD_LETTER;
            default -> Fault.NONE;
        };
        faults.put(body, fault);
        if (fault != Fault.DEAD_LETTER) {
            expected.computeIfAbsent(key, any -> new ArrayList<>()).add(body);
        }
        Message message = Message.to(topic).body(body);
        return switch (keyNumber % 3) {
            case 0 -> message.key(key);
            case 1 -> message.orderingGroup(key);
            default -> message.orderingGroup(key).key(body);
        };
    }

    private void startOrStopConsumer() {
        if (consumer != null) {
            consumer.close();
            consumer = null;
            return;
        }
        consumer = mq.consumer("g-" + topic)
                .ordered()
                .concurrency(1 + random.nextInt(4))
                .retry(Retry.every(Duration.ofMillis(20)).attempts(1_000).deadLetterOn(IOException.class))
                .onBatch(topic, Filter.all(), 2 + random.nextInt(8), this::handle)
                .start();
    }

    private void handle(List<ReceivedMessage> batch) {
        if (batch.stream().anyMatch(message -> faults.remove(message.text(), Fault.WHOLE_BATCH))) {
            throw new RetryLaterException(Duration.ofMillis(20));
        }
        for (ReceivedMessage message : batch) {
            String body = message.text();
            if (faults.remove(body, Fault.RETRY)) {
                throw new PartlyHandledException(Map.of(message.id(), new IllegalStateException("locked")));
            }
            if (faults.get(body) == Fault.DEAD_LETTER) {
                throw new PartlyHandledException(Map.of(message.id(), new IOException("invalid")));
            }
            List<String> ofKey =
                    handled.computeIfAbsent(body.substring(0, body.indexOf(' ')), any -> new CopyOnWriteArrayList<>());
            if (!ofKey.contains(body)) { // delivery is at least once
                ofKey.add(body);
            }
        }
    }
}
