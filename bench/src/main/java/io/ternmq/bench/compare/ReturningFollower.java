package io.ternmq.bench.compare;

import io.ternmq.bench.measure.DiskCounters;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Counts the bytes that a follower reads when it returns: once after the leader has kept all that it missed, and once
 * after the leader has freed some of that. Both are repeated with ten times the archive.
 */
final class ReturningFollower {
    private static final String ARCHIVE = "archive";
    private static final String BUSY = "busy";
    private static final int RECORDS_PER_MIB = 4;
    /** More than a Raft log keeps. The leader could otherwise send the freed entries from there. */
    private static final int MISSED_MIB = 80;
    /** These follow the other missed records and always stay, so that the follower has something to fetch. */
    private static final int MISSED_ARCHIVE_MIB = 10;

    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(5);
    private static final String[] SETTINGS = {
        "log.segment-size=8MiB",
        "log.checkpoint-size=8MiB",
        "cluster.election-timeout=3s",
        "backup.grace=0s", // so that a missing file shows that its segment is freed
        "log.scrub-rate=0"
    };

    private final TernMqCluster cluster;
    private final PrintStream out;
    private int archivedMib;

    ReturningFollower(Path tern, Path work, PrintStream out) {
        this.cluster = new TernMqCluster(tern, work, 1);
        this.out = out;
    }

    void run(int archiveMib) throws IOException, InterruptedException, ExecutionException {
        try (ServerProcesses nodes = cluster.start(SETTINGS);
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.kafkaAddress()))) {
            admin.createTopics(List.of(topic(ARCHIVE, "-1"), topic(BUSY, "1000")))
                    .all()
                    .get();
            out.println("| archive, MiB | read with nothing freed, MiB | read after freeing, MiB | ratio |");
            for (int mib : new int[] {archiveMib, 10 * archiveMib}) {
                send(ARCHIVE, Math.max(0, mib - archivedMib - MISSED_MIB));
                double kept = readMibAfterMissing(ARCHIVE, nodes, admin);
                double freed = readMibAfterMissing(BUSY, nodes, admin);
                out.printf(Locale.ROOT, "| %d | %.0f | %.0f | %.2f × |%n", mib, kept, freed, freed / kept);
                out.flush();
            }
        }
    }

    private static NewTopic topic(String name, String retentionMs) {
        return new NewTopic(name, 1, (short) 3).configs(Map.of("retention.ms", retentionMs));
    }

    private double readMibAfterMissing(String topic, ServerProcesses nodes, Admin admin)
            throws IOException, InterruptedException, ExecutionException {
        int index = TernMqCluster.kafkaPorts().indexOf(AgeingBench.leaderPort(admin, ARCHIVE));
        int leader = TernMqCluster.NODES.get(index);
        int follower = TernMqCluster.NODES.get((index + 1) % TernMqCluster.NODES.size());
        // A starting node reads its Raft log, which must therefore be full before both absences.
        send(ARCHIVE, MISSED_MIB);
        DiskCounters.awaitQuiet(nodes.processes());
        nodes.stop(follower);
        List<String> before = segments(leader);
        send(topic, MISSED_MIB);
        List<String> missed = new ArrayList<>(segments(leader));
        missed.removeAll(before);
        send(ARCHIVE, MISSED_ARCHIVE_MIB);
        if (topic.equals(BUSY)) {
            await("the leader has freed no segment", () -> !segments(leader).containsAll(missed));
        }
        cluster.startAgain(nodes, follower, SETTINGS);
        if (topic.equals(BUSY)) {
            nodes.awaitOutput("ternmq-" + follower, "Copying the log from");
        }
        String lastMissed = missed.get(missed.size() - 1);
        await(
                "the follower has not caught up",
                () -> segments(follower).stream().anyMatch(name -> name.compareTo(lastMissed) > 0));
        DiskCounters.awaitQuiet(nodes.process(follower));
        return nodes.process(follower).readBytes() / (double) (1 << 20);
    }

    /** Returns the names of a node's segment files, in the order of the log. */
    private List<String> segments(int port) {
        File log = cluster.directory(port).resolve("shard-0/log").toFile();
        return Stream.of(Objects.requireNonNullElse(log.list(), new String[0]))
                .filter(name -> name.matches("\\d+\\.log"))
                .sorted()
                .toList();
    }

    private void send(String topic, int mib) throws InterruptedException, ExecutionException {
        archivedMib += topic.equals(ARCHIVE) ? mib : 0;
        byte[] value = new byte[(1 << 20) / RECORDS_PER_MIB];
        new Random(1).nextBytes(value);
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.kafkaAddress()),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            List<Future<?>> sends = new ArrayList<>();
            for (int i = 0; i < mib * RECORDS_PER_MIB; i++) {
                sends.add(producer.send(new ProducerRecord<>(topic, value)));
            }
            for (Future<?> send : sends) {
                send.get();
            }
        }
    }

    private static void await(String failure, BooleanSupplier condition) throws InterruptedException {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startNs > TIMEOUT_NS) {
                throw new IllegalStateException(failure);
            }
            TimeUnit.MILLISECONDS.sleep(200);
        }
    }
}
