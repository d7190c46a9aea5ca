package io.ternmq.server.problem;

import static io.ternmq.admin.problem.ProblemKind.ALERTS_SILENCED;
import static io.ternmq.admin.problem.ProblemKind.BACKUP_FAILED;
import static io.ternmq.admin.problem.ProblemKind.BACKUP_OVERDUE;
import static io.ternmq.admin.problem.ProblemKind.BLOCKED_KEY;
import static io.ternmq.admin.problem.ProblemKind.BROKER_UNREACHABLE;
import static io.ternmq.admin.problem.ProblemKind.CHANNEL_FAILING;
import static io.ternmq.admin.problem.ProblemKind.CLOCK_BEHIND;
import static io.ternmq.admin.problem.ProblemKind.DEAD_LETTERS;
import static io.ternmq.admin.problem.ProblemKind.GROUP_LAG;
import static io.ternmq.admin.problem.ProblemKind.KEY_MISMATCH;
import static io.ternmq.admin.problem.ProblemKind.MESSAGES_EXPIRING;
import static io.ternmq.admin.problem.ProblemKind.NO_BACKUP;
import static io.ternmq.admin.problem.ProblemKind.NO_CONSUMER;
import static io.ternmq.admin.problem.ProblemKind.OPEN_ACCESS;
import static io.ternmq.admin.problem.ProblemKind.SCHEDULE_FAILED;
import static io.ternmq.admin.problem.ProblemKind.SETUP_TOKEN;
import static io.ternmq.admin.problem.ProblemKind.STUCK_TRANSACTION;
import static io.ternmq.admin.problem.ProblemKind.UNDECIDED_TRANSACTIONS;
import static io.ternmq.admin.problem.ProblemKind.UPGRADE_PENDING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ternmq.Health;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.QueueSelectors;
import io.ternmq.Receiver;
import io.ternmq.Retry;
import io.ternmq.Schedule;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.cluster.config.ShardSpec;
import io.ternmq.server.NodePorts;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import io.ternmq.server.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Causes the problems of one server, many at a time, because each wait for a notification takes 15 seconds. */
@Tag("slow")
class ServerProblemsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final ShiftedClock clock = new ShiftedClock();
    private final ProblemLines lines = new ProblemLines();

    @TempDir
    private Path folder;

    @AfterEach
    void closeLog() {
        lines.close();
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void problemsOfApplicationsAndBackups() throws Exception {
        var isFixed = new AtomicBoolean();
        try (var webhook = new Webhook(clock::advance);
                var server = start(
                        "data",
                        "server.shards=2",
                        "transaction.timeout=100ms",
                        "transaction.check-interval=1s",
                        "transaction.check-max=1000",
                        "kafka.transaction-timeout-max=1d");
                TernMQ mq = PatientClient.at("tern://" + server.address())
                        .transactions("shop", message -> isFixed.get() ? Decision.COMMIT : Decision.UNKNOWN)
                        .open();
                var kafka = transactionalProducer(server)) {
            ProblemViews views = ProblemViews.of(server, lines).notifying(webhook);
            views.tern("backup " + folder.resolve("backups"));
            clock.advance(Duration.ofHours(26));

            abandon(mq, "shop.gone", "shop.orders");
            Subscription slow = paused(mq, "shop.slow", "invoices");
            block(mq, "shop.failing", "payments", isFixed);
            mq.admin().putTopic("reports", 1);
            mq.admin().configureTopic("reports", topic -> topic.writable(false));
            mq.admin().schedules().put(Schedule.every("hourly", Duration.ofHours(1), message("reports")));
            clock.advance(Duration.ofHours(1));

            mq.prepare(message("refunds")).leaveToChecker();
            mq.admin().putTopic("clicks", 1);
            kafka.initTransactions();
            kafka.beginTransaction();
            kafka.send(new ProducerRecord<>("clicks", "open")).get();
            clock.advance(Duration.ofMinutes(16));

            ProblemKind[] kinds = {
                NO_CONSUMER,
                GROUP_LAG,
                BLOCKED_KEY,
                MESSAGES_EXPIRING,
                UNDECIDED_TRANSACTIONS,
                STUCK_TRANSACTION,
                SCHEDULE_FAILED,
                BACKUP_OVERDUE
            };
            List<JsonNode> problems = views.awaitBegin(kinds);
            assertThat(problems)
                    .map(each -> each.get("kind").asText() + " "
                            + each.get("subject").asText())
                    .containsExactlyInAnyOrder(
                            "no-consumer shop.gone",
                            "messages-expiring shop.gone",
                            "group-lag shop.slow",
                            "blocked-key shop.failing",
                            "undecided-transactions ",
                            "stuck-transaction clicks.1",
                            "schedule-failed hourly",
                            "backup-overdue ");
            assertThat(problems)
                    .as("the lag of both shards")
                    .anyMatch(each -> each.get("detail").asText().startsWith("shop.gone lags by 2 messages"));
            assertThat(problems).noneMatch(each -> each.get("degrades").asBoolean());

            Path blocked = Files.createFile(folder.resolve("blocked"));
            assertThat(views.run(new CommandRun(), "backup " + blocked, false)).isOne();
            assertThat(mq.admin().health().reasons()).anyMatch(reason -> reason.startsWith("the last backup failed"));
            views.awaitBegin(BACKUP_FAILED);

            Files.delete(blocked);
            views.tern("backup " + blocked);
            mq.admin().deleteGroup("shop.gone");
            slow.resume();
            isFixed.set(true);
            kafka.commitTransaction();
            mq.admin().configureTopic("reports", topic -> topic.writable(true));
            clock.advance(Duration.ofHours(1));
            views.awaitEnd(
                    Stream.concat(Stream.of(kinds), Stream.of(BACKUP_FAILED)).toArray(ProblemKind[]::new));
        }
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void problemsOfAnExposedServerWithAFailingChannel() throws Exception {
        int external = NodePorts.find(1).get(0);
        try (var webhook = new Webhook(clock::advance);
                var failing = new Webhook();
                var server = start(
                        "data", "access=off", "external.address=127.0.0.1:" + external, "external.port=" + external)) {
            ProblemViews views = ProblemViews.of(server, lines).notifying(webhook);
            failing.respondWith(500);
            views.http().text("PUT", "alerts/channels/chat", failing.channel());
            try (TernMQ mq = PatientClient.open("tern://" + server.address())) {
                deadLetter(mq);
            }
            clock.advance(Duration.ofDays(-1));

            views.awaitBegin(OPEN_ACCESS, DEAD_LETTERS, CLOCK_BEHIND);
            views.awaitBegin(CHANNEL_FAILING);

            clock.advance(Duration.ofDays(1));
            failing.respondWith(200);
            views.tern("alert test chat");
            assertThat(views.http().text("GET", "problems", "")).doesNotContain(CHANNEL_FAILING.code());
            views.tern("dlq purge billing --yes");
            views.awaitEnd(DEAD_LETTERS, CLOCK_BEHIND, CHANNEL_FAILING);
        }
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void theSetupTokenIsAProblemUntilItIsRevoked() throws Exception {
        try (var server = start("data", "http.trusted-proxies=127.0.0.1")) {
            Path admin = folder.resolve("data/admin.credentials");
            ProblemViews views = ProblemViews.of(server, lines)
                    .loggedIn(
                            Files.readString(folder.resolve("data/http-token")).strip(), admin);
            String token = views.http()
                    .json("POST", "tokens", "{\"user\": \"admin\"}")
                    .get("token")
                    .asText();
            views.loggedIn(token, admin).awaitBegin(SETUP_TOKEN);

            views.tern("token delete setup");
            views.awaitEnd(SETUP_TOKEN);
        }
    }

    @Test
    void problemsOfAnUpgradedAndOfARestoredServer() throws Exception {
        try (var webhook = new Webhook();
                var server = start("old", "feature.level=6")) {
            ProblemViews views = ProblemViews.of(server, lines).notifying(webhook);
            views.awaitBegin(UPGRADE_PENDING, NO_BACKUP);

            views.tern("upgrade finalize");
            views.tern("backup " + folder.resolve("backups"));
            views.awaitEnd(UPGRADE_PENDING, NO_BACKUP);
        }

        var restore = new CommandRun();
        assertThat(restore.run(
                        "restore",
                        folder.resolve("backups").toString(),
                        "--data",
                        folder.resolve("new").toString(),
                        "--key",
                        folder.resolve("old/access.key").toString()))
                .as(restore::err)
                .isZero();
        try (var server = start("new")) {
            ProblemViews views = ProblemViews.of(server, lines);
            views.awaitBegin(ALERTS_SILENCED);

            views.tern("alert delete silence restore");
            views.awaitEnd(ALERTS_SILENCED);
        }
    }

    /** Without the key, nobody can log in over the other protocols, and the server cannot read a channel's URL. */
    @Test
    void aServerLosesItsKeyFile() throws Exception {
        Path admin = folder.resolve("admin.credentials");
        String token;
        try (var server = start("data")) {
            ProblemViews views = ProblemViews.of(server, lines);
            views.tern("user create admin --role admin --save " + admin);
            String created = views.loggedIn("", admin).tern("token create admin --json");
            token = new ObjectMapper().readTree(created).get("secret").asText();
        }
        Path key = folder.resolve("data/access.key");
        Path aside = Files.move(key, folder.resolve("aside"));
        try (var server = start("data")) {
            ProblemViews views = ProblemViews.of(server, lines).loggedIn(token, null);
            views.awaitBeginOverHttp(KEY_MISMATCH);

            Files.move(aside, key);
            views.loggedIn(token, admin).awaitEnd(KEY_MISMATCH);
        }
    }

    @Test
    void anEmbeddedQueueReportsAFailedBackupInItsHealthWithoutAConsole() throws Exception {
        Path backups = folder.resolve("backups");
        try (TernMQ mq = TernMQ.at("file:" + folder.resolve("data"))
                .set("backup.destination", backups.toString())
                .open()) {
            deadLetter(mq);
            assertThat(mq.admin().problems()).map(Health.Problem::kind).contains(DEAD_LETTERS.code(), NO_BACKUP.code());

            Files.deleteIfExists(backups);
            Files.createFile(backups);
            assertThatThrownBy(() -> mq.admin().backup()).isInstanceOf(RuntimeException.class);
            assertThat(mq.admin().health().reasons()).anyMatch(reason -> reason.startsWith("the last backup failed"));
            assertThat(mq.admin().problems()).map(Health.Problem::kind).containsOnlyOnce(BACKUP_FAILED.code());

            Files.delete(backups);
            mq.admin().backup();
            assertThat(mq.admin().health()).isEqualTo(Health.UP);
            mq.admin().deadLetters("billing").purge();
            assertThat(mq.admin().problems()).isEmpty();
            assertThat(lines.text()).contains("backup-failed began", "backup-failed ended", "dead-letters ended");
        }
    }

    @Test
    void aClientReportsTheBrokerThatItCannotReach() throws Exception {
        try (var server = start("data", "server.shards=2", "server.advertise=" + Relay.HOST);
                TernMQ mq = PatientClient.open("tern://" + server.address());
                var first = new Relay(server.server().brokerPort())) {
            await().atMost(PATIENCE).untilAsserted(() -> {
                assertThat(mq.admin().health().status()).isEqualTo(Health.Status.DEGRADED);
                assertThat(mq.admin().problems())
                        .filteredOn(problem -> problem.kind().equals(BROKER_UNREACHABLE.code()))
                        .hasSize(1);
            });
            try (var second = new Relay(first.port() + ShardSpec.PORTS_APART)) {
                await("a connection to " + second.port())
                        .atMost(PATIENCE)
                        .untilAsserted(() -> assertThat(mq.admin().problems())
                                .noneMatch(problem -> problem.kind().equals(BROKER_UNREACHABLE.code())));
            }
        }
    }

    private ServerFixture start(String directory, String... settings) throws IOException {
        Stream<String> common =
                Stream.of("broker.port=" + NodePorts.find(1).get(0), "grpc.enabled=false", "mqtt.enabled=false");
        return ServerFixture.start(
                folder.resolve(directory),
                clock,
                Stream.concat(common, Stream.of(settings)).toArray(String[]::new));
    }

    private static KafkaProducer<String, String> transactionalProducer(ServerFixture server) {
        return new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + server.server().kafkaPort(),
                        "transactional.id",
                        "clicks.1",
                        "transaction.timeout.ms",
                        "86400000"),
                new StringSerializer(),
                new StringSerializer());
    }

    private static Message message(String topic) {
        return Message.to(topic).body("42");
    }

    /** Leaves a group without a consumer. In each shard, its one message nearly fills the topic. */
    private static void abandon(TernMQ mq, String group, String topic) {
        mq.admin().putTopic(topic, 1, Map.of("retention.size", "4000"));
        Producer producer = mq.producer().selector(QueueSelectors.inTurn()).open();
        for (int shard = 0; shard < 2; shard++) {
            producer.send(Message.to(topic).body("x".repeat(3_300)));
        }
        mq.admin().configureGroup(group, settings -> settings);
        mq.admin().reset(group, topic, Instant.EPOCH);
    }

    private static Subscription paused(TernMQ mq, String group, String topic) throws Exception {
        mq.admin().putTopic(topic, 1);
        var isFirst = new AtomicBoolean(true);
        Subscription consumer =
                mq.consumer(group).on(topic, message -> isFirst.set(false)).start();
        mq.send(message(topic));
        await().atMost(PATIENCE).untilFalse(isFirst);
        consumer.pause();
        mq.send(message(topic));
        return consumer;
    }

    private static void block(TernMQ mq, String group, String topic, AtomicBoolean isFixed) {
        mq.admin().putTopic(topic, 1);
        var failures = new AtomicInteger();
        mq.consumer(group)
                .ordered()
                .retry(Retry.every(Duration.ofSeconds(1)).attempts(1_000))
                .on(topic, message -> {
                    if (!isFixed.get()) {
                        failures.incrementAndGet();
                        throw new IllegalStateException("card declined");
                    }
                })
                .start();
        for (int i = 0; i < 3; i++) {
            mq.send(message(topic).orderingGroup("customer-7"));
        }
        await().atMost(PATIENCE).until(() -> failures.get() > 0);
    }

    static void deadLetter(TernMQ mq) {
        mq.send(message("orders"));
        try (Receiver receiver = mq.receiver("billing", "orders").open()) {
            receiver.receive(1, PATIENCE, PATIENCE).get(0).deadLetter();
        }
    }
}
