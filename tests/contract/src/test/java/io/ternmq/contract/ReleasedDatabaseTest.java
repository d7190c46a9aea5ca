package io.ternmq.contract;

import static io.ternmq.contract.ReleasedFeatures.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.JobResult;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.Reader;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.UnavailableException;
import io.ternmq.jdbc.schema.PrintSchema;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Queries;
import io.ternmq.server.TernServer;
import io.ternmq.server.settings.SettingsReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The queue and the outbox in a release's database open whole, and stay so after the schema's migration. The script
 * {@code write-released-databases} makes the dumps.
 */
@Tag("slow")
class ReleasedDatabaseTest {
    private static final Path DUMPS = ReleasedServer.FIXTURES.resolve("databases");

    /** The soak opens their dumps, which have the schema of the last release. */
    private static final List<String> INTERMEDIATE = List.of("e82c97455");

    @ParameterizedTest
    @MethodSource("dumps")
    void opensWhole(String dump, @TempDir Path directory) throws Exception {
        int version = Integer.parseInt(dump.split("[.-]", -1)[1]);
        String url = load(dump, "released_" + dump.replaceAll("\\W", "_"));
        try (TernMQ mq = open(url, Decision.UNKNOWN)) {
            assertUnchanged(mq, version);
        }
        assertThat(Queries.number(url, "SELECT max(number) FROM tern_version")).isEqualTo(3);
        try (TernMQ mq = open(url, Decision.COMMIT)) {
            assertUnchanged(mq, version);
            assertUsable(mq, version);
        }
        if (version >= 3) {
            assertOutboxIsRelayed(url, version, directory);
        }
    }

    @Tag("soak")
    @ParameterizedTest
    @MethodSource("intermediateDumps")
    void anIntermediateReleaseOpensWhole(String dump, @TempDir Path directory) throws Exception {
        opensWhole(dump, directory);
    }

    /** MySQL commits each statement of a migration, so a crash leaves the first ones done. */
    @ParameterizedTest
    @CsvSource({"postgresql, 0", "mysql, 0", "mysql, 5", "mysql, 19", "mysql, 23", "mysql, 32"})
    void processesThatStartTogetherFinishAMigration(String family, int statementsDone) throws Exception {
        String dump = "0.0-83decbb4-" + family + ".sql.gz";
        String url = load(dump, "interrupted_" + statementsDone);
        String[] statements =
                PrintSchema.script("schema", family, "--from", "1").split("(?=-- changeset )", -1);
        server(dump)
                .runClient(
                        "interrupted_" + statementsDone,
                        String.join("", Arrays.copyOf(statements, 1 + statementsDone)));
        assertThat(Queries.number(url, "SELECT max(number) FROM tern_version")).isLessThan(3);

        List<CompletableFuture<TernMQ>> starts = Stream.generate(() -> CompletableFuture.supplyAsync(
                        () -> open(url, Decision.UNKNOWN), task -> new Thread(task).start()))
                .limit(3)
                .toList();
        for (CompletableFuture<TernMQ> start : starts) {
            try (TernMQ mq = start.get()) {
                mq.send(Message.to("news").body("migrated"));
                assertUnchanged(mq, 0);
            }
        }
    }

    /** The ids are those of a build before 0.1, of 0.3, of 0.4, and of 0.5 on an older schema. */
    @ParameterizedTest
    @ValueSource(strings = {"postgresql", "mysql"})
    void nothingIsMigratedWhileAnUnsupportedProcessRuns(String family) throws Exception {
        String url = load("0.0-83decbb4-" + family + ".sql.gz", "occupied");
        for (String id : List.of("shop-0123456789ab", "shop+0123456789a", "shop+r0123456789a", "shop~rs0123456789a")) {
            DatabaseServer.executeAt(url, "INSERT INTO tern_process VALUES ('" + id + "', " + Long.MAX_VALUE + ", '')");
            assertThatThrownBy(() -> TernMQ.open(url))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContainingAll(id, "or stop them");
            DatabaseServer.executeAt(url, "UPDATE tern_process SET until = 0");
        }
        assertThat(Queries.number(url, "SELECT max(number) FROM tern_version")).isLessThan(3);

        open(url, Decision.UNKNOWN).close();
        assertThat(Queries.number(url, "SELECT max(number) FROM tern_version")).isEqualTo(3);
    }

    static List<String> dumps() throws IOException {
        return listDumps(false);
    }

    static List<String> intermediateDumps() throws IOException {
        return listDumps(true);
    }

    private static List<String> listDumps(boolean intermediate) throws IOException {
        try (Stream<Path> files = Files.list(DUMPS)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> INTERMEDIATE.stream().anyMatch(name::contains) == intermediate)
                    .sorted()
                    .toList();
        }
    }

    private static DatabaseServer server(String dump) {
        return DatabaseServer.shared(dump.contains("mysql") ? DatabaseKind.MARIADB : DatabaseKind.POSTGRESQL);
    }

    private static String load(String dump, String name) throws IOException {
        DatabaseServer server = server(dump);
        String url = server.createDatabase(name);
        try (InputStream script = new GZIPInputStream(Files.newInputStream(DUMPS.resolve(dump)))) {
            server.runClient(name, new String(script.readAllBytes(), UTF_8));
        }
        return url;
    }

    private static TernMQ open(String url, Decision halfMessages) {
        return PatientSends.of(TernMQ.at(url)
                .set("retention.time", "3650d")
                .transactions("shop", prepared -> halfMessages)
                .open());
    }

    private static void assertUnchanged(TernMQ mq, int version) {
        assertOrders(mq, 12);
        assertThat(mq.admin().topic("orders").orElseThrow().partitions()).hasSize(2);
        assertThat(mq.admin().lag("billing", "orders").messages()).isEqualTo(6);
        assertThat(read(mq, mq.admin().deadLetterTopic("ledger"), 1))
                .extracting(ReceivedMessage::text)
                .containsExactly("unreadable");
        assertThat(delayed(mq, "reminders")).containsExactly("in ten years");
        if (version >= 1) {
            assertThat(mq.admin().topicSettings("orders").orElseThrow().attributes())
                    .containsKey("deduplication.window");
            assertThat(mq.admin().schedules().get("report").orElseThrow().paused())
                    .isTrue();
        }
        if (version >= 4) {
            assertThat(delayed(mq, "reindex")).containsExactlyInAnyOrder("kept job", "second version");
        }
    }

    private static void assertUsable(TernMQ mq, int version) {
        assertThat(consume(mq, "billing", "orders", 6))
                .extracting(ReceivedMessage::text)
                .containsExactlyInAnyOrderElementsOf(orders(6, 12));
        assertThat(consume(mq, "ledger", "payments", 1))
                .extracting(ReceivedMessage::text)
                .containsExactly("postponed");
        assertThat(read(mq, "receipts", 1)).extracting(ReceivedMessage::text).containsExactly("paid");

        for (ReceivedMessage order : read(mq, "orders", 12)) {
            Message later = Message.to("orders")
                    .orderingGroup(order.orderingGroup().orElseThrow())
                    .body("later");
            assertThat(mq.send(later).partition()).isEqualTo(order.partition());
        }
        assertThat(mq.cancel("reindex", "kept")).isEqualTo(version >= 4 ? JobResult.CANCELLED : JobResult.NOT_PENDING);
    }

    /** The port is fixed, because an outbox stores the address that its messages are for. */
    private static void assertOutboxIsRelayed(String url, int version, Path directory) throws IOException {
        TernServer server = TernServer.start(new SettingsReader()
                .text("data.dir", directory.toString(), "test")
                .text("nameserver.port", "0", "test")
                .text("broker.port", "14911", "test")
                .text("grpc.enabled", "false", "test")
                .text("kafka.enabled", "false", "test")
                .text("mqtt.enabled", "false", "test")
                .text("http.enabled", "false", "test")
                .text("log.segment-size", "1MiB", "test")
                .text("log.reserve-size", "1MiB", "test")
                .settings());
        try (server;
                TernMQ mq = RemoteServer.queueAt("tern://127.0.0.1:14911")
                        .outbox(url)
                        .open()) {
            assertOrders(mq, 6);
            assertThat(mq.admin().outbox().delayed(10))
                    .extracting(entry -> entry.message().text())
                    .containsExactly("in ten years");
            if (version >= 4) {
                eventually(() -> assertThat(mq.admin().topics()).contains("reindex"));
                eventually(() -> assertThat(delayed(mq, "reindex")).containsExactly("kept job"));
            }
        }
    }

    private static void assertOrders(TernMQ mq, int count) {
        List<ReceivedMessage> orders = read(mq, "orders", count);
        assertThat(orders).extracting(ReceivedMessage::text).containsExactlyInAnyOrderElementsOf(orders(0, count));
        assertThat(orders).allSatisfy(order -> {
            assertThat(order.keys()).containsExactly(order.text().replace("order ", "k"));
            assertThat(order.tag()).contains("paid");
            assertThat(order.properties()).containsEntry("shop", "Zürich");
        });
    }

    private static List<String> orders(int first, int end) {
        return IntStream.range(first, end).mapToObj(i -> "order " + i).toList();
    }

    private static Stream<String> delayed(TernMQ mq, String topic) {
        return mq.admin().delayed(topic).next(10).stream()
                .map(entry -> entry.message().text());
    }

    private static List<ReceivedMessage> read(TernMQ mq, String topic, int count) {
        eventually(() -> assertThat(mq.admin().topic(topic)).isPresent());
        List<ReceivedMessage> read = new ArrayList<>();
        try (Reader reader = mq.reader(topic).startAt(StartAt.EARLIEST).open()) {
            eventually(() -> {
                read.addAll(reader.read(100, Duration.ofMillis(200)));
                assertThat(read).as(topic).hasSizeGreaterThanOrEqualTo(count);
            });
        }
        return read;
    }

    private static List<ReceivedMessage> consume(TernMQ mq, String group, String topic, int count) {
        List<ReceivedMessage> consumed = new ArrayList<>();
        try (Receiver receiver = mq.receiver(group, topic).open()) {
            eventually(() -> {
                for (Lease lease : receiver.receive(32, Duration.ofMinutes(1), Duration.ofMillis(200))) {
                    consumed.add(lease.message());
                    lease.ack();
                }
                assertThat(consumed).as(topic).hasSizeGreaterThanOrEqualTo(count);
            });
        }
        return consumed;
    }
}
