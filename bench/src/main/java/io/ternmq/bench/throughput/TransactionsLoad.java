package io.ternmq.bench.throughput;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.MachineDisks;
import io.ternmq.bench.measure.Options;
import io.ternmq.bench.measure.ProcessGroup;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Runs Kafka's transactions against a running server, and prints a JSON line for each measured round. Takes a
 * {@link TransactionsPlan}, {@code --address ADDRESS} and {@code --pids PID,…}.
 */
public final class TransactionsLoad {
    private static final int DISTINCT_EVENTS = 20_000;

    /** The first case also warms up the code that all cases share. */
    private static final int FIRST_WARM_UP_FACTOR = 5;

    private final PrintStream out;
    private final String address;
    private final ProcessGroup server;
    private final TransactionsPlan plan;
    private final OrderEvents events = new OrderEvents(DISTINCT_EVENTS);

    private interface Load {
        /** Returns the number of operations. */
        long runUntil(long deadlineNs) throws InterruptedException, ExecutionException;
    }

    public TransactionsLoad(Options options, PrintStream out) {
        this.out = out;
        address = options.text("address", "127.0.0.1:9092");
        server = ProcessGroup.parse(options.text("pids", ""));
        plan = TransactionsPlan.read(options);
        options.rejectUnknown();
    }

    /** Each case has a topic of its name. */
    public int run() throws IOException, InterruptedException, ExecutionException {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            admin.createTopics(plan.cases().stream()
                            .map(topic -> new NewTopic(topic, EventsRound.PARTITIONS, (short) 1))
                            .toList())
                    .all()
                    .get();
        }
        for (String topic : plan.cases()) {
            switch (topic) {
                case "small-1" -> commitSmall(topic, 1);
                case "small-8" -> commitSmall(topic, 8);
                case "bulk" -> {
                    try (var sender = sender(topic, 0)) {
                        measure(topic, "send", sender::commitPeriodicallyUntil);
                    }
                }
                case "read" -> read(topic);
                default -> throw new IllegalStateException("case without a load: " + topic);
            }
        }
        return 0;
    }

    private TransactionalEvents sender(String topic, int number) {
        return new TransactionalEvents(address, topic + "-" + number, plan.compression(), events.records(topic));
    }

    private void commitSmall(String topic, int producers) throws IOException, InterruptedException, ExecutionException {
        List<TransactionalEvents> senders = IntStream.range(0, producers)
                .mapToObj(number -> sender(topic, number))
                .toList();
        ExecutorService threads = Executors.newFixedThreadPool(producers);
        try {
            measure(topic, "commit", deadlineNs -> {
                List<Future<Long>> counts = senders.stream()
                        .map(sender -> threads.submit(() -> sender.commitSmallUntil(deadlineNs)))
                        .toList();
                long total = 0;
                for (Future<Long> count : counts) {
                    total += count.get();
                }
                return total;
            });
        } finally {
            threads.shutdownNow();
            senders.forEach(TransactionalEvents::close);
        }
    }

    private void read(String topic) throws IOException, InterruptedException, ExecutionException {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", address, "isolation.level", "read_committed", "fetch.max.wait.ms", 10);
        try (var sender = sender(topic, 0);
                var consumer =
                        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            long committed = sender.writeBacklog(plan.backlog());
            consumer.assign(IntStream.range(0, EventsRound.PARTITIONS)
                    .mapToObj(partition -> new TopicPartition(topic, partition))
                    .toList());
            readFromStart(consumer, committed);
            if (!consumer.poll(Duration.ofMillis(200)).isEmpty()) {
                throw new IllegalStateException("read more than the " + committed + " committed records");
            }
            measure(topic, "read", deadlineNs -> {
                long count = 0;
                for (; System.nanoTime() - deadlineNs < 0; count += committed) {
                    readFromStart(consumer, committed);
                }
                return count;
            });
        }
    }

    private static void readFromStart(KafkaConsumer<byte[], byte[]> consumer, long committed) {
        consumer.assignment().forEach(partition -> consumer.seek(partition, 0));
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(ThroughputClient.TIMEOUT_S);
        long count = 0;
        while (count < committed && System.nanoTime() - deadlineNs < 0) {
            count += consumer.poll(Duration.ofSeconds(1)).count();
        }
        if (count != committed) {
            throw new IllegalStateException("records read: " + count + " (expected: " + committed + ")");
        }
    }

    private void measure(String topic, String operation, Load load)
            throws IOException, InterruptedException, ExecutionException {
        load.runUntil(after(plan.warmUpMs() * (topic.equals(plan.cases().get(0)) ? FIRST_WARM_UP_FACTOR : 1)));
        for (int run = 0; run < plan.runs(); run++) {
            MachineDisks.sync();
            var line = new JsonLine().put("case", topic);
            new EventsRound(topic, false, server, line).measure(operation, () -> load.runUntil(after(plan.roundMs())));
            out.println(line);
            out.flush();
        }
    }

    private static long after(long ms) {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
    }
}
