package io.ternmq.spring.scenario.promise;

import static io.ternmq.spring.scenario.promise.Application.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.Reader;
import io.ternmq.StartAt;
import io.ternmq.spring.scenario.ServerProcess;
import io.ternmq.spring.scenario.promise.SenderRows.Cancellation;
import io.ternmq.spring.scenario.promise.SenderRows.Kind;
import io.ternmq.spring.scenario.promise.SenderRows.Send;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Crosses the README's promises with the entrances and the engines. An entrance needs a row in {@link SenderRows} or
 * {@link ConsumerRows}. One that needs other clients, or that no promise covers, has its row in {@code entrances.txt}.
 */
@Timeout(300)
class PromisesTest {

    private static final Pattern TEST_NAME = Pattern.compile("\\w+#\\w+");
    private static final Map<Deployment, Application> APPLICATIONS = new EnumMap<>(Deployment.class);

    @TempDir
    private static Path directory;

    private static ServerProcess server;

    @BeforeAll
    static void startServer() throws IOException {
        server = ServerProcess.start(directory);
    }

    @AfterAll
    static void stop() {
        try (ServerProcess _ = server) {
            APPLICATIONS.values().forEach(Application::close);
        }
    }

    private static synchronized Application running(Deployment deployment) {
        return APPLICATIONS.computeIfAbsent(deployment, _ -> new Application(deployment, directory, server.address()));
    }

    @Test
    void everyEntranceHasARow() throws IOException {
        Set<String> rows = new TreeSet<>();
        var senders = new SenderRows((Application) null);
        senders.sends.forEach(row -> rows.addAll(row.entrances()));
        senders.cancellations.forEach(row -> rows.addAll(row.entrances()));
        ConsumerRows.all().forEach(row -> rows.addAll(row.entrances()));
        String others;
        try (InputStream file = PromisesTest.class.getResourceAsStream("/entrances.txt")) {
            others = new String(file.readAllBytes(), UTF_8);
        }
        others.lines().filter(line -> line.startsWith("  ")).forEach(line -> rows.add(line.strip()));

        var entrances = new Entrances();
        assertThat(rows).containsExactlyInAnyOrderElementsOf(entrances.all());
        assertThat(TEST_NAME.matcher(others).results().map(MatchResult::group)).allMatch(entrances::exists);
    }

    @ParameterizedTest
    @EnumSource
    void aSendCommitsWithItsTransactionOrThrows(Deployment deployment) {
        Application application = running(deployment);
        String topic = application.newTopic("atomic");
        List<String> committed = new ArrayList<>();
        for (Send row : new SenderRows(application).sends) {
            for (boolean commits : List.of(false, true)) {
                String body = row.entrances() + (commits ? " committed" : " rolled back");
                Runnable transaction = () -> application.transaction(
                        commits,
                        () -> row.send().accept(Message.to(topic).key("42").body(body)));
                if (deployment.prepares() && row.kind() == Kind.DELAYED) {
                    assertThatThrownBy(transaction::run).as(body).isInstanceOf(IllegalArgumentException.class);
                } else {
                    transaction.run();
                    committed.addAll(commits ? List.of(body) : List.of());
                }
            }
        }

        assertThat(readUntil(application, topic, committed)).containsExactlyInAnyOrderElementsOf(committed);
    }

    @ParameterizedTest
    @EnumSource
    void aCancellationCommitsWithItsTransactionOrThrows(Deployment deployment) {
        Application application = running(deployment);
        String topic = application.newTopic("cancelled");
        List<String> kept = new ArrayList<>();
        int key = 0;
        for (Cancellation row : new SenderRows(application).cancellations) {
            for (boolean commits : List.of(false, true)) {
                String body = row.entrances() + (commits ? " committed" : " rolled back");
                Runnable cancel =
                        row.schedule().apply(Message.to(topic).key("k" + key++).body(body));
                if (deployment.prepares()) {
                    assertThatThrownBy(() -> application.transaction(commits, cancel))
                            .as(body)
                            .isInstanceOf(InvalidRequestException.class);
                } else {
                    application.transaction(commits, cancel);
                }
                kept.addAll(commits && !deployment.prepares() ? List.of() : List.of(body));
            }
        }

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(pending(application, topic)).containsExactlyInAnyOrderElementsOf(kept));
    }

    @ParameterizedTest
    @EnumSource
    void aSendAfterACommitFollowsThatTransactionsMessages(Deployment deployment) {
        Application application = running(deployment);
        String topic = application.newTopic("ordered");
        List<String> sent = new ArrayList<>();
        for (Send row : withOtherInstance(application)
                .flatMap(rows -> rows.sends.stream())
                .toList()) {
            if (row.kind() == Kind.KEYED) {
                String key = "order-" + sent.size();
                String placed = "placed before " + row.entrances();
                String paid = "paid by " + row.entrances();
                application.transaction(true, () -> application.template().sendOrdered(topic, key, placed));
                row.send().accept(Message.to(topic).orderingGroup(key).body(paid));
                sent.addAll(List.of(placed, paid));
            }
        }

        assertPairsInOrder(readUntil(application, topic, sent), sent);
    }

    private static void assertPairsInOrder(List<String> stored, List<String> pairs) {
        for (int i = 0; i < pairs.size(); i += 2) {
            assertThat(stored).containsSubsequence(pairs.subList(i, i + 2));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aTransactionFollowsTheSendsBeforeIt(Deployment deployment) {
        Application application = running(deployment);
        String topic = application.newTopic("following");
        List<String> sent = new ArrayList<>();
        for (Send row : new SenderRows(application).sends) {
            if (row.kind() == Kind.KEYED) {
                String key = "order-" + sent.size();
                String placed = "placed by " + row.entrances();
                String paid = "paid after " + row.entrances();
                row.send().accept(Message.to(topic).orderingGroup(key).body(placed));
                application.transaction(true, () -> application.template().sendOrdered(topic, key, paid));
                sent.addAll(List.of(placed, paid));
            }
        }

        assertPairsInOrder(readUntil(application, topic, sent), sent);
    }

    @ParameterizedTest
    @EnumSource(names = "SERVER_AFTER_COMMIT", mode = EnumSource.Mode.EXCLUDE)
    void aListWithAnInvalidMessageLeavesNothingInATransactionThatGoesOn(Deployment deployment) {
        Application application = running(deployment);
        Message order = Message.to(application.newTopic("lists")).orderingGroup("42");

        application.transaction(true, () -> {
            assertThatThrownBy(() ->
                            application.queue().send(List.of(order.body("half"), order.body(new byte[5 << 20]))))
                    .isInstanceOf(InvalidRequestException.class);
            application.queue().send(order.body("whole"));
        });

        assertThat(readUntil(application, order.topic(), List.of("whole"))).containsExactly("whole");
    }

    @ParameterizedTest
    @EnumSource(names = "MEMORY_WITH_CHECKER", mode = EnumSource.Mode.EXCLUDE)
    void aCancellationAfterACommitFindsThatTransactionsJob(Deployment deployment) {
        Application application = running(deployment);
        String topic = application.newTopic("timeouts");
        int key = 0;
        for (Cancellation row : withOtherInstance(application)
                .flatMap(rows -> rows.cancellations.stream())
                .toList()) {
            if (row.isByKey()) {
                Message timeout =
                        Message.to(topic).key("k" + key++).body(row.entrances().toString());
                Runnable cancel = row.schedule().apply(timeout);
                application.transaction(true, () -> application.template().send(SenderRows.job(timeout)));
                cancel.run();
            }
        }
        application.transaction(
                true,
                () -> application
                        .template()
                        .send(SenderRows.job(Message.to(topic).key("last").body("last"))));

        await().atMost(PATIENCE).until(() -> pending(application, topic).contains("last"));
        assertThat(pending(application, topic)).containsExactly("last");
    }

    /** All consumers run at once, because most of their time is spent waiting. */
    @ParameterizedTest
    @EnumSource(names = "SERVER_AFTER_COMMIT", mode = EnumSource.Mode.EXCLUDE)
    void aConsumerKeepsTheOrderOfAKeyThroughAFailureAndAPause(Deployment deployment) {
        Application application = running(deployment);
        record Run(String topic, KeyedHandler handler, ConsumerRows.Running consumer) {}
        Map<ConsumerRows.Row, Run> runs = new LinkedHashMap<>();
        try {
            for (ConsumerRows.Row row : ConsumerRows.all()) {
                if (!row.isAllocated() || !deployment.isEmbedded()) {
                    String topic = application.newTopic(row.name());
                    application.queue().send(KeyedHandler.messages(topic, "a0", "a1", "a2", "b0"));
                    var handler = new KeyedHandler();
                    runs.put(row, new Run(topic, handler, row.start().start(application, topic, handler)));
                }
            }
            for (Run run : runs.values()) {
                await(run.topic())
                        .atMost(PATIENCE)
                        .until(() -> run.handler().ended.contains("a2"));
                run.consumer().pause().run();
                application.queue().send(KeyedHandler.messages(run.topic(), "a3", "b1"));
                run.consumer().resume().run();
            }

            runs.forEach((row, run) -> {
                await(run.topic())
                        .atMost(PATIENCE)
                        .until(() -> run.handler().ended.containsAll(List.of("a3", "b1")));
                assertThat(run.handler().endedOf("a"))
                        .as(row.name())
                        .isEqualTo(
                                row.retries()
                                        ? List.of(KeyedHandler.FAILED, "a0", "a1", "a2", "a3")
                                        : List.of(KeyedHandler.FAILED, "a1", "a2", "a3"));
                assertThat(run.handler().endedOf("b")).as(row.name()).containsExactly("b0", "b1");
            });
        } finally {
            runs.values().forEach(run -> run.consumer().stop().run());
        }
    }

    private static Stream<SenderRows> withOtherInstance(Application application) {
        return Stream.concat(
                Stream.of(new SenderRows(application)), application.otherInstance().map(SenderRows::new).stream());
    }

    private static List<String> pending(Application application, String topic) {
        return application.queue().admin().delayed(topic).next(100).stream()
                .map(entry -> entry.message().text())
                .toList();
    }

    private static List<String> readUntil(Application application, String topic, List<String> expected) {
        List<String> stored = new ArrayList<>();
        try (Reader reader =
                application.queue().reader(topic).startAt(StartAt.EARLIEST).open()) {
            await().atMost(PATIENCE).untilAsserted(() -> {
                reader.read(500, Duration.ofMillis(100)).forEach(message -> stored.add(message.text()));
                assertThat(stored).containsAll(expected);
            });
        }
        return stored;
    }
}
