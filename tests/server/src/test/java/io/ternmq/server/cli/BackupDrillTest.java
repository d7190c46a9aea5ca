package io.ternmq.server.cli;

import static io.ternmq.server.cli.DocumentedCluster.address;
import static io.ternmq.server.cli.DocumentedCluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.client.json.JsonObject;
import io.ternmq.server.HttpApi;
import io.ternmq.server.PatientClient;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up a cluster under load, deletes a topic, and restores the second before as a new cluster. */
@Tag("soak")
class BackupDrillTest {
    private static final int SHARDS = 2;
    private static final int SENDERS = 3;
    private static final String START = "## Start a cluster";

    /** When each message was sent and acknowledged. */
    private final Map<String, Instant[]> acknowledged = new ConcurrentHashMap<>();

    private final AtomicBoolean isSending = new AtomicBoolean(true);

    @TempDir
    private Path directory;

    @Test
    void everyMessageAcknowledgedUntilTheSecondBeforeADeletionIsRestored() throws Exception {
        Path backups = directory.resolve("backups");
        Instant until;
        try (var cluster = new DocumentedCluster(directory.resolve("old"), SHARDS)) {
            for (String command : DocumentedCluster.documented(START).subList(0, 3)) {
                // An unplanned election could leave the deletion's outcome unknown, and it cannot be repeated.
                cluster.start(command + " --set cluster.election-timeout=5s --set backup.destination=" + backups);
            }
            for (int node = 1; node <= 3; node++) {
                cluster.node(node).awaitReady();
            }
            cluster.send(1);
            try (TernMQ mq = connect(cluster)) {
                patiently().untilAsserted(() -> mq.admin().putTopic("payments", 2));
                List<CompletableFuture<Void>> senders = IntStream.range(0, SENDERS)
                        .mapToObj(number -> CompletableFuture.runAsync(
                                () -> send(mq.producer().open(), number), work -> new Thread(work).start()))
                        .toList();
                try {
                    awaitMoreMessages();
                    backUpThroughLeaderChanges(cluster, backups);
                    awaitMoreMessages();
                    Instant enough = Instant.now();
                    patiently().until(() -> Instant.now().isAfter(enough.plusSeconds(1)));

                    until = Instant.now().minusSeconds(1).truncatedTo(ChronoUnit.MILLIS);
                    cluster.succeed("tern topic delete payments --timeout 30s --connect " + address(1));
                    cluster.succeed("tern backup --json --timeout 30s --connect " + address(1));
                    JsonObject second = JsonObject.read(cluster.output());
                    assertThat(second.number("copiedBytes", -1)).isBetween(1L, second.number("bytes", -1) - 1);
                } finally {
                    isSending.set(false);
                    senders.forEach(CompletableFuture::join);
                }
            }
        }

        try (var cluster = new DocumentedCluster(directory.resolve("new"), SHARDS)) {
            assertThat(cluster.run("tern backup verify " + backups))
                    .as(cluster.output())
                    .isZero();
            assertThat(cluster.run("tern restore " + backups + " --data n1 --until " + until))
                    .as(cluster.output())
                    .isZero();
            cluster.follow(START);
            cluster.check();
            cluster.lose(1); // the others must have received the restored logs

            try (TernMQ mq = connect(cluster)) {
                patiently()
                        .untilAsserted(() -> assertThat(bodies(cluster))
                                .containsAll(sent(times -> !times[1].isAfter(until)))
                                .doesNotContainAnyElementsOf(sent(times -> times[0].isAfter(until.plusMillis(1)))));
                patiently().untilAsserted(() -> assertThat(mq.admin().topics()).contains("payments"));
            }
        }
    }

    /** The command writes this backup, slowly enough for the first shard's leader to change while it is read. */
    private static void backUpThroughLeaderChanges(DocumentedCluster cluster, Path backups) {
        for (int i = 0; i < 3; i++) {
            patiently()
                    .until(() -> cluster.request(
                                            1,
                                            "POST",
                                            "/api/v1/topics/orders/messages?broker=broker-a",
                                            "x".repeat(1 << 20))
                                    .statusCode()
                            == 201);
        }
        var tern = new ServerCommands("tern://" + cluster.nodes());
        var backup = CompletableFuture.runAsync(
                () -> tern.succeed("backup " + backups + " --rate 1MiB"), work -> new Thread(work).start());
        patiently()
                .until(() -> backup.isDone()
                        || Stream.of(backups.toFile().list()).anyMatch(name -> name.startsWith("shard1-")));
        cluster.transferTo(3);
        cluster.transferTo(2);
        backup.join();
    }

    private static TernMQ connect(DocumentedCluster cluster) {
        return PatientClient.open("tern://" + cluster.nodes());
    }

    private void send(Producer producer, int sender) {
        for (int i = 0; isSending.get(); i++) {
            String body = "payment-" + sender + "-" + i + "-end";
            Instant sent = Instant.now();
            try {
                producer.send(Message.to("payments").body(body));
                acknowledged.put(body, new Instant[] {sent, Instant.now()});
            } catch (TernMQException duringAnElectionOrTheDeletion) {
                // only acknowledged messages count
            }
            LockSupport.parkNanos(2_000_000);
        }
    }

    private void awaitMoreMessages() {
        int before = acknowledged.size();
        patiently().until(() -> acknowledged.size() > before + 60);
    }

    private List<String> sent(Predicate<Instant[]> when) {
        List<String> bodies = new ArrayList<>();
        acknowledged.forEach((body, times) -> {
            if (when.test(times)) {
                bodies.add(body);
            }
        });
        assertThat(bodies).isNotEmpty();
        return bodies;
    }

    private static Set<String> bodies(DocumentedCluster cluster) throws Exception {
        var api = new HttpApi(cluster.port(2) - 3, "");
        Set<String> bodies = new HashSet<>();
        String cursor = "";
        do {
            JsonNode page = api.get("topics/payments/messages?limit=1000" + cursor);
            page.get("items").forEach(message -> bodies.add(message.get("body").asText()));
            cursor = page.hasNonNull("next")
                    ? "&cursor=" + URLEncoder.encode(page.get("next").asText(), StandardCharsets.UTF_8)
                    : "";
        } while (!cursor.isEmpty());
        return bodies;
    }
}
