package io.ternmq.server.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.DeadLetterQueue;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.Retry;
import io.ternmq.TernMQ;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.fixtures.ManualSection;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.server.PatientClient;
import io.ternmq.server.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the triage of {@code docs/operate/incidents.md}, with the commands and the output that the page has. */
@Tag("slow")
class IncidentTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int COUNT = 5_000;
    private static final Pattern WORD = Pattern.compile("'[^']*'|\\S+");

    @TempDir
    private Path folder;

    @Test
    void onAServer() throws Exception {
        try (KafkaSetup server = KafkaSetup.server(folder, 1)) {
            triage(server.url());
            resentRecordsReturnToTheirPartitions(server);
        }
    }

    @Test
    void onAClusterWithTwoShards() throws Exception {
        try (KafkaSetup cluster = KafkaSetup.cluster(folder, 2)) {
            triage(cluster.url());
            resentRecordsReturnToTheirPartitions(cluster);
        }
    }

    @Test
    void onPostgreSql() throws Exception {
        triage(DatabaseServer.shared(DatabaseKind.POSTGRESQL).createDatabase("incident"));
    }

    /** Of every ten orders, six time out, three have a wrong currency, and one is a test. */
    private static String body(int order) {
        return "order " + order + (order % 10 == 0 ? " test" : order % 10 <= 3 ? " EURO" : " USD");
    }

    private void triage(String url) throws IOException {
        Set<String> handled = ConcurrentHashMap.newKeySet();
        try (TernMQ mq = PatientClient.open(url)) {
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .untilAsserted(() -> mq.admin().putTopic("orders", 2));
            tern(url, "", "topic set orders --deduplicate 1d");
            for (int first = 0; first < COUNT; first += 500) {
                IntStream.range(first, first + 500)
                        .mapToObj(order -> mq.sendAsync(Message.to("orders").body(body(order))))
                        .toList()
                        .forEach(CompletableFuture::join);
            }
            mq.consumer("billing")
                    .concurrency(64)
                    .retry(Retry.every(Duration.ofMillis(1)).attempts(1))
                    .on("orders", order -> handle(order, handled))
                    .start();
            await().atMost(PATIENCE)
                    .until(() -> mq.admin().deadLetters("billing").unresolved() == COUNT);

            String[] steps = ManualSection.read("docs/operate/incidents.md", "Triage dead letters")
                    .first("console")
                    .substring("$ tern ".length())
                    .split("\n\\$ tern ", -1);
            assertThat(steps).hasSizeLessThanOrEqualTo(5);
            for (String step : steps) {
                follow(url, step.lines().toList());
            }

            await().atMost(PATIENCE).until(() -> handled.size() >= COUNT * 9 / 10);
            assertThat(handled)
                    .isEqualTo(IntStream.range(0, COUNT)
                            .filter(order -> order % 10 != 0)
                            .mapToObj(order -> body(order).replace("EURO", "EUR"))
                            .collect(Collectors.toSet()));
            assertThat(mq.admin().deadLetters("billing").unresolved()).isZero();
        }
    }

    private static void handle(ReceivedMessage order, Set<String> handled) throws IOException {
        if (order.text().endsWith("test")) {
            throw brief(
                    new IllegalStateException("no customer for " + order.text().replace(" test", "")));
        } else if (order.text().endsWith("EURO")) {
            throw brief(new IllegalArgumentException("unknown currency"));
        } else if (order.property("REDRIVEN_FROM").isEmpty()) {
            throw brief(new IOException("payment service timed out"));
        }
        handled.add(order.text());
    }

    /** Keeps thousands of stack traces out of the log. */
    private static <E extends Exception> E brief(E failure) {
        failure.setStackTrace(new StackTraceElement[0]);
        return failure;
    }

    /** Runs a command of the page, which may pipe its output through sed into a file, and compares its output. */
    private void follow(String url, List<String> lines) throws IOException {
        var piped = Pattern.compile("(.*) \\| sed s/(.*)/(.*)/ > (\\S+)").matcher(lines.get(0));
        if (piped.matches()) {
            String exported = tern(url, "", piped.group(1));
            Files.writeString(folder.resolve(piped.group(4)), exported.replace(piped.group(2), piped.group(3)));
        } else {
            String output = tern(url, "", lines.get(0).replace("--file ", "--file " + folder + "/"));
            // A database's output names no topics.
            assertThat(output.replaceAll(" \\(orders \\d+\\)", "").lines())
                    .containsExactlyElementsOf(lines.stream()
                            .skip(1)
                            .map(line -> line.replaceAll(" \\(orders \\d+\\)", ""))
                            .toList());
        }
    }

    private static String tern(String url, String input, String command) {
        List<String> words = new ArrayList<>();
        WORD.matcher(command).results().forEach(word -> words.add(word.group().replace("'", "")));
        words.addAll(List.of("--timeout", "60s", "--connect", url));
        var run = new CommandRun();
        assertThat(run.runWithInput(input, words.toArray(String[]::new)))
                .as(() -> command + ": " + run.err())
                .isZero();
        return run.out();
    }

    private static void resentRecordsReturnToTheirPartitions(KafkaSetup server) throws Exception {
        int keyCount = 12;
        try (TernMQ mq = PatientClient.open(server.url());
                var producer = server.producer()) {
            mq.admin().putTopic("accounts", 4);
            for (int i = 0; i < keyCount; i++) {
                byte[] key = ("customer-" + i).getBytes(UTF_8);
                producer.send(new ProducerRecord<>("accounts", key, key)).get();
            }
            DeadLetterQueue dead = mq.admin().deadLetters("ledger");
            try (Receiver receiver = mq.receiver("ledger", "accounts").open()) {
                for (int round = 1; round <= 2; round++) { // a retry that fails again still knows its partition
                    long count = (long) round * keyCount;
                    await().atMost(PATIENCE).pollInSameThread().until(() -> {
                        receiver.receive(keyCount, PATIENCE, Duration.ofMillis(200))
                                .forEach(Lease::deadLetter);
                        return dead.browse(MessageSelection.ALL).count() == count;
                    });
                    if (round == 1) {
                        dead.retryAll();
                    }
                }
            }

            String export = tern(server.url(), "", "dlq export ledger");
            tern(server.url(), export, "pub accounts --json");
            tern(server.url(), "", "dlq redrive ledger --all --rate 10000");
            MessageAdmin messages = EngineMQ.engineOf(mq).serverAdmin().messages();
            dead.browse(MessageSelection.ALL)
                    .map(letter -> letter.message().id())
                    .distinct()
                    .forEach(id -> messages.resend("accounts", id, MessageAdmin.Edit.NONE));

            assertThat(mq.admin()
                            .messages("accounts")
                            .browse(MessageSelection.ALL)
                            .collect(Collectors.groupingBy(
                                    message -> message.text() + message.partition(), Collectors.counting()))
                            .values())
                    .hasSize(keyCount)
                    .containsOnly(4L);
        }
    }
}
