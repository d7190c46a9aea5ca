package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Admin;
import io.ternmq.AllocationStrategies;
import io.ternmq.Health;
import io.ternmq.InvalidRequestException;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.RecallResult;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.Retry;
import io.ternmq.Schedule;
import io.ternmq.SendReceipt;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.TopicSettings;
import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.AuditAdmin;
import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.StorageUse;
import io.ternmq.admin.common.DiscardReason;
import io.ternmq.backup.BackupStore;
import io.ternmq.backup.Restore;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.server.ClusteredServer;
import io.ternmq.server.TernServer;
import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.SettingsReader;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Retention per topic and purges mean the same on every engine. */
class RetentionContractTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final AtomicInteger NUMBER = new AtomicInteger();
    private static final Map<Setup, TernMQ> QUEUES = new EnumMap<>(Setup.class);
    private static final Deque<AutoCloseable> OPENED = new ArrayDeque<>();

    /** Fixed, because nodes and shards find each other by their ports; in a range that neither the system nor other modules use. */
    private static final int PORT = 14_200;

    @TempDir
    static Path folder;

    private final String topic = "orders.kept" + NUMBER.incrementAndGet();
    private final String group = "billing" + NUMBER.get();
    private TernMQ mq;
    private Admin admin;
    private ServerAdmin server;

    enum Setup {
        MEMORY,
        FILE,
        SERVER,
        SHARDS,
        CLUSTER,
        POSTGRESQL,
        MARIADB,
        MYSQL
    }

    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest
    @EnumSource(Setup.class)
    @interface OnEachEngine {}

    private void open(Setup setup) throws Exception {
        if (!QUEUES.containsKey(setup)) {
            QUEUES.put(setup, start(setup));
            OPENED.push(QUEUES.get(setup));
        }
        mq = PatientSends.of(QUEUES.get(setup));
        admin = mq.admin();
        server = EngineMQ.engineOf(QUEUES.get(setup)).serverAdmin();
        admin.putTopic(topic, 1);
    }

    private static TernMQ start(Setup setup) throws Exception {
        return switch (setup) {
            case MEMORY -> TernMQ.open("mem:");
            case FILE -> TernMQ.open("file:" + folder.resolve("file"));
            case SERVER, SHARDS -> {
                int port = setup == Setup.SERVER ? 0 : PORT;
                TernServer started =
                        TernServer.start(settings(setup.name(), port, "server.shards", port == 0 ? "1" : "2"));
                OPENED.push(started);
                yield RemoteServer.queueAt("tern://127.0.0.1:" + started.nameServerPort())
                        .open();
            }
            case CLUSTER -> cluster();
            default ->
                DatabaseQueue.of(DatabaseKind.valueOf(setup.name()), "retained_")
                        .set("poll", "20ms")
                        .set("beat", "1s")
                        .open();
        };
    }

    private static TernMQ cluster() throws Exception {
        List<Integer> ports = List.of(PORT + 40, PORT + 80, PORT + 120);
        String nodes = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        ExecutorService threads = Executors.newCachedThreadPool(); // a start waits for the other nodes
        List<Future<ClusteredServer>> starting = ports.stream()
                .map(port -> threads.submit(
                        () -> ClusteredServer.start(settings("node" + port, port, "cluster.nodes", nodes))))
                .toList();
        threads.shutdown();
        for (Future<ClusteredServer> node : starting) {
            OPENED.push(node.get(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        }
        TernMQ queue = RemoteServer.queueAt("tern://" + nodes).open();
        await().atMost(PATIENCE).until(() -> queue.admin().health().status() != Health.Status.DOWN);
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> queue.admin().putTopic("ready", 1));
        return queue;
    }

    private static ServerConfig settings(String name, int port, String key, String value) {
        return new SettingsReader()
                .text("data.dir", folder.resolve(name).toString(), "test")
                .text("nameserver.port", "0", "test")
                .text("broker.port", Integer.toString(port), "test")
                .text("grpc.enabled", "false", "test")
                .text("mqtt.enabled", "false", "test")
                .text("http.enabled", "false", "test")
                .text("backup.destination", folder.resolve(name + "-backups").toString(), "test")
                .text("cluster.election-timeout", "5s", "test")
                .text(key, value, "test")
                .settings();
    }

    @AfterAll
    static void closeAll() throws Exception {
        while (!OPENED.isEmpty()) {
            OPENED.pop().close();
        }
    }

    @OnEachEngine
    void nothingOfADeletedTopicReachesItsSuccessor(Setup setup) throws Exception {
        open(setup);
        admin.schedules().put(Schedule.every(topic, HOUR, Message.to(topic).body("tick")));
        String dead = mq.send(Message.to(topic).key("k").body("dead")).id();
        try (Receiver receiver = mq.receiver(group, topic).open()) {
            receive(receiver).deadLetter();
            eventually(() -> assertThat(admin.deadLetters(group).unresolved()).isEqualTo(1));
        }
        mq.send(Message.to(topic).body("later").delay(HOUR));
        mq.send(Message.to(topic).body("soon").delay(Duration.ofSeconds(1)));

        assertThat(admin.deleteTopic(topic)).isTrue();
        admin.putTopic(topic, 1);

        assertThat(admin.messages(topic).find(dead)).isEmpty();
        assertThat(admin.messages(topic).withKey("k", 10)).isEmpty();
        assertThat(admin.delayed(topic).next(10)).isEmpty();
        assertThat(admin.schedules().get(topic)).isEmpty();
        assertThatThrownBy(() -> admin.deadLetters(group).retry(dead)).hasMessageContaining("was deleted");
        eventually(() -> assertThat(admin.topic(topic).orElseThrow().waiting()).isZero());
        assertThat(stored(topic)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"SERVER", "CLUSTER", "POSTGRESQL", "MYSQL"}) // an embedded queue assigns no partitions
    void aRetryOfADeletedTopicDoesNotReachTheConsumersOfItsSuccessor(Setup setup) throws Exception {
        open(setup);
        admin.configureGroup(group, UnaryOperator.identity());
        List<String> handled = new CopyOnWriteArrayList<>();
        Supplier<Subscription> consumer = () -> mq.consumer(group)
                .on(topic, message -> {
                    handled.add(message.text() + message.attempt());
                    if (message.attempt() == 1) {
                        throw new IllegalStateException("once");
                    }
                })
                .allocate(AllocationStrategies.average())
                .retry(Retry.every(Duration.ofSeconds(1)))
                .startAt(StartAt.EARLIEST)
                .start();
        mq.send(Message.to(topic).body("old"));
        Subscription first = consumer.get();
        eventually(() -> assertThat(handled).contains("old1"));
        first.close();

        double discardedBefore = discarded("topic-deleted");
        admin.deleteTopic(topic);
        admin.putTopic(topic, 1);
        handled.clear();
        mq.send(Message.to(topic).body("new"));

        Subscription second = consumer.get();
        eventually(() -> assertThat(handled).contains("new2"));
        second.close();
        assertThat(handled).containsOnly("new1", "new2");
        eventually(() -> assertThat(discarded("topic-deleted")).isGreaterThan(discardedBefore));
    }

    @OnEachEngine
    void aTwiceDeadLetteredMessageDoesNotReachItsTopicsSuccessor(Setup setup) throws Exception {
        open(setup);
        String auditor = group + "-auditor";
        String id = mq.send(Message.to(topic)).id();
        try (Receiver receiver = mq.receiver(group, topic).open()) {
            receive(receiver).deadLetter();
        }
        try (Receiver receiver =
                mq.receiver(auditor, admin.deadLetterTopic(group)).open()) {
            receive(receiver).deadLetter();
            admin.deadLetters(auditor).retry(id);
            receive(receiver).deadLetter();
        }

        admin.deleteTopic(topic);
        admin.putTopic(topic, 1);

        assertRedrivesRejected(auditor, 2);

        String latecomer = group + "-latecomer";
        try (Receiver receiver =
                mq.receiver(latecomer, admin.deadLetterTopic(group)).open()) {
            receive(receiver).deadLetter();
        }
        assertRedrivesRejected(latecomer, 1);
    }

    private void assertRedrivesRejected(String owner, int count) {
        assertThat(admin.deadLetters(owner).browse(MessageSelection.ALL))
                .hasSize(count)
                .allSatisfy(letter -> assertThatThrownBy(
                                () -> admin.deadLetters(owner).redrive(letter.handle(), UnaryOperator.identity()))
                        .hasMessageContaining("was deleted"));
    }

    @Test
    void aTimerThatFiredIntoAnotherShardIsReportedAsDelivered() throws Exception {
        open(Setup.SHARDS);
        List<SendReceipt> receipts = IntStream.range(0, 16)
                .mapToObj(i -> mq.send(Message.to(topic).key("k" + i).delay(Duration.ofSeconds(3))))
                .toList();
        admin.putTopic(topic, 6);
        eventually(() -> assertThat(stored(topic)).hasSameSizeAs(receipts));

        assertThat(receipts).map(mq::recall).containsOnly(RecallResult.DELIVERED);
    }

    @OnEachEngine
    void aPurgeDeletesStoredMessagesAndNothingElse(Setup setup) throws Exception {
        open(setup);
        String neighbour = topic + "-neighbour";
        mq.send(Message.to(neighbour).body("stays"));
        SendReceipt last = send(5).get(4);
        mq.send(Message.to(topic).body("delayed").delay(HOUR));
        try (Receiver receiver = mq.receiver(group, topic).open()) {
            receive(receiver).deadLetter();
            eventually(() -> assertThat(admin.deadLetters(group).unresolved()).isEqualTo(1));
            Lease held = receive(receiver);

            assertThat(admin.purgeTopic(topic)).isEqualTo(5);

            held.ack();
            assertThat(stored(topic)).isEmpty();
            assertThat(admin.messages(topic).find(last.id())).isEmpty();
            assertThat(admin.lag(group, topic).messages()).isZero();
            assertThat(admin.purgeTopic(topic)).isZero();
            assertThat(send(1).get(0).offset()).isEqualTo(5);
            assertThat(receive(receiver).message().offset()).isEqualTo(5);
        }
        assertThat(stored(neighbour)).containsExactly("stays");
        assertThat(admin.topic(topic).orElseThrow().waiting()).isEqualTo(1);
        assertThat(admin.deadLetters(group).unresolved()).isEqualTo(1);
        assertThat(expired()).isZero();

        String deadLetters = admin.deadLetterTopic(group);
        admin.configureTopic(deadLetters, TopicSettings::retainForever);
        assertThat(admin.deadLetters(group).purge()).isEqualTo(1);
        assertThat(admin.deadLetters(group).unresolved()).isZero();
        assertThat(admin.topicSettings(deadLetters).map(TopicSettings::attributes))
                .as("for the next dead letters")
                .contains(Map.of("retention.time", "forever"));
    }

    @OnEachEngine
    void discardedMessagesAreCountedByReason(Setup setup) throws Exception {
        open(setup);
        Map<String, Double> expected = discards(server);
        SendReceipt first = send(5).get(0);
        String slow = group + "-slow";
        String deleted = group + "-deleted";
        join(group, Instant.EPOCH);
        join(slow, Instant.EPOCH);
        join(deleted, Instant.EPOCH);
        admin.reset(group, first.partition(), 3);
        admin.reset(deleted, first.partition(), 1);

        admin.deleteGroup(deleted);
        admin.deleteGroup(deleted);
        assertDiscarded(expected, "group-deleted", 4);

        admin.purgeTopic(topic);
        admin.purgeTopic(topic);
        assertDiscarded(expected, "purged", 2 + 5);

        send(3);
        mq.send(Message.to(topic).delay(HOUR));
        mq.recall(mq.send(Message.to(topic).delay(HOUR)));
        admin.deleteTopic(topic);
        admin.deleteTopic(topic);
        assertDiscarded(expected, "topic-deleted", 3 + 3 + 1);

        admin.putTopic(topic, 1);
        String deadLetters = admin.deadLetterTopic(group);
        try (Receiver receiver = mq.receiver(group, topic).open()) {
            mq.send(Message.to(topic).orderingGroup("a").expireAt(Instant.now().minus(HOUR)));
            deadLetterOne(receiver, 2);
            assertDiscarded(expected, "purged", 0);
            admin.deadLetters(group).purge();
            assertDiscarded(expected, "purged", 2);

            deadLetterOne(receiver, 1);
            admin.configureTopic(deadLetters, TopicSettings::retainForever);
            admin.deadLetters(group).purge(); // keeps the topic this time
            assertDiscarded(expected, "purged", 1);

            deadLetterOne(receiver, 1);
        }
        eventually(() -> {
            admin.configureTopic(deadLetters, settings -> settings.retention(HOUR)); // a change takes effect at once
            admin.configureTopic(deadLetters, settings -> settings.retention(Duration.ofSeconds(1)));
            assertThat(stored(deadLetters)).isEmpty();
        });
        assertDiscarded(expected, "dead-letter-retention", 1);

        if (setup.compareTo(Setup.POSTGRESQL) >= 0) {
            try (TernMQ other = start(setup)) {
                assertThat(discards(EngineMQ.engineOf(other).serverAdmin())).isEqualTo(expected);
            }
        }
    }

    private void deadLetterOne(Receiver receiver, int total) {
        send(1);
        receive(receiver).deadLetter();
        eventually(() -> assertThat(admin.deadLetters(group).unresolved()).isEqualTo(total));
    }

    private void assertDiscarded(Map<String, Double> expected, String reason, double count) {
        expected.merge(reason, count, Double::sum);
        eventually(() -> assertThat(discards(server)).isEqualTo(expected));
    }

    /** Leaves out {@code retention}, which may still be deleting from the topics of other tests. */
    private static Map<String, Double> discards(ServerAdmin source) {
        List<MetricsSnapshot> metrics = source.monitor().metrics();
        return Stream.of(DiscardReason.values())
                .filter(reason -> reason != DiscardReason.RETENTION)
                .map(DiscardReason::label)
                .collect(Collectors.toMap(
                        reason -> reason, reason -> counter(metrics, "ternmq_discarded_messages", reason)));
    }

    @OnEachEngine
    void aSizeKeepsTheNewestAndATimeDeletesTheRestAfterAWarning(Setup setup) throws Exception {
        open(setup);
        send(20);
        join(group, Instant.EPOCH);
        configure(TopicSettings::retainForever);
        assertThat(retentionUsed()).isZero();

        configure(settings -> settings.retentionSize(5_000));

        eventually(() -> assertThat(stored(topic)).containsExactly("15", "16", "17", "18", "19"));
        eventually(() -> assertThat(retentionUsed()).isGreaterThan(AlertMetric.EXPIRING.defaultThreshold()));
        assertThat(expired()).isEqualTo(15);
        eventually(() -> {
            configure(settings -> settings.retention(HOUR)); // a change takes effect at once
            configure(settings -> settings.retention(Duration.ofSeconds(1)));
            assertThat(stored(topic)).isEmpty();
        });
        assertThat(expired()).isEqualTo(20);
        assertThat(discarded("retention")).isGreaterThanOrEqualTo(20);
        assertThat(admin.configureTopic(topic, TopicSettings::defaultRetention).attributes())
                .isEmpty();
        assertThat(send(1).get(0).offset()).isEqualTo(20);
    }

    @OnEachEngine
    void messagesStayUntilEveryGroupHasConsumedThem(Setup setup) throws Exception {
        open(setup);
        SendReceipt first = send(6).get(0);
        String slow = group + "-slow";
        join(group, Instant.MAX);
        join(slow, Instant.EPOCH);
        admin.reset(slow, first.partition(), 4);

        configure(TopicSettings::retainUntilConsumed);

        eventually(() -> assertThat(stored(topic)).containsExactly("4", "5"));
        assertThat(expired()).isZero();
    }

    @OnEachEngine
    void aGroupWithAnOffsetInOnePartitionHoldsAllOthers(Setup setup) throws Exception {
        open(setup);
        String control = topic + "-control";
        String slow = group + "-slow";
        admin.putTopic(topic, 2);
        admin.putTopic(control, 2);
        List<SendReceipt> sent = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            sent.add(mq.send(Message.to(topic).orderingGroup("key" + i).body("held")));
            mq.send(Message.to(control).orderingGroup("key" + i).body("free"));
        }
        assertThat(sent.stream().map(SendReceipt::partition).distinct())
                .hasSize(2 * server.shards().size());
        join(group, Instant.MAX);
        admin.reset(group, control, Instant.MAX);
        admin.configureGroup(slow, UnaryOperator.identity());
        admin.reset(slow, sent.get(0).partition(), 1);

        configure(TopicSettings::retainUntilConsumed);
        admin.configureTopic(control, TopicSettings::retainUntilConsumed);

        eventually(() -> assertThat(stored(control)).isEmpty());
        eventually(() -> assertThat(stored(topic)).hasSizeLessThan(20));
        assertThat(stored(topic)).hasSize(19);
        admin.reset(slow, topic, Instant.MAX);
        configure(settings -> settings.retentionSize(1L << 30)); // a change takes effect at once
        eventually(() -> assertThat(stored(topic)).isEmpty());
    }

    @OnEachEngine
    void retentionIsValidatedExportedAndShownAsStorage(Setup setup) throws Exception {
        open(setup);
        configure(settings -> settings.retention(Duration.ofDays(90)).retentionSize(1L << 30));
        Map<String, String> attributes = Map.of("retention.time", "2160h", "retention.size", "1073741824");
        if (setup != Setup.MEMORY && setup != Setup.FILE) { // which have definitions only through a console
            DefinitionAdmin.Document exported = server.definitions().export();
            configure(TopicSettings::defaultRetention);

            server.definitions().load(exported);
        }

        assertThat(admin.topicSettings(topic).orElseThrow().attributes()).isEqualTo(attributes);
        assertThatThrownBy(() -> configure(settings -> settings.attribute("retention.time", "6M")))
                .hasMessageContaining("6m for minutes or 6mo for months");
        configure(settings -> settings.attribute("retention.time", "6mo"));
        assertThat(admin.topicSettings(topic).orElseThrow().attributes()).containsEntry("retention.time", "180d");
        assertThatThrownBy(() -> configure(settings -> settings.attribute("retention.time", "soon")))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("retention.time: soon (expected: a time");
        assertThatThrownBy(() -> admin.purgeTopic("missing"))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("missing");
        String deadLetters = admin.deadLetterTopic(group);
        admin.putTopic(deadLetters, 1);
        admin.configureTopic(deadLetters, TopicSettings::retainForever);
        assertThat(server.shards())
                .allSatisfy(shard -> assertThat(
                                server.shard(shard).topics().get(deadLetters).attributes())
                        .containsEntry("retention.time", "forever"));

        send(30);
        mq.send(Message.to(topic).body(new byte[1_000]).delay(HOUR));
        StorageUse use = server.monitor().storage();
        var largest = use.topics().stream()
                .filter(each -> !each.topic().equals(AuditAdmin.TOPIC)) // grows with the polls of other tests
                .findFirst()
                .orElseThrow();
        assertThat(largest.topic()).isEqualTo(NameEscaping.escape(topic));
        assertThat(largest.bytes()).isBetween(30_000L, 45_000L);
        assertThat(use.messageBytes()).isGreaterThanOrEqualTo(30_000);
        assertThat(use.timerBytes()).isGreaterThanOrEqualTo(1_000);
        assertThat(use.indexBytes()).isPositive();
    }

    @Test
    void aRestoreKeepsWhatWasSentAfterAPurge() throws Exception {
        open(Setup.SHARDS);
        configure(TopicSettings::retainForever);
        IntStream.range(0, 20).forEach(i -> mq.send(Message.to(topic).body("purged")));
        admin.purgeTopic(topic);
        IntStream.range(0, 6).forEach(i -> mq.send(Message.to(topic).body("kept")));
        BackupStore store = BackupStore.of(admin.backup().destination(), System::currentTimeMillis);
        var withoutHold = new Restore.Options(new byte[0], 0, System::currentTimeMillis, bytes -> {});
        assertThat(Restore.of(store, null, Restore.EVERYTHING).into(folder.resolve("restored"), withoutHold))
                .isEmpty();

        try (TernServer restored = TernServer.start(settings("restored", PORT + 160, "server.shards", "2"));
                TernMQ queue = RemoteServer.queueAt("tern://127.0.0.1:" + restored.nameServerPort())
                        .open()) {
            admin = queue.admin();
            assertThat(stored(topic)).hasSize(6).containsOnly("kept");
        }
    }

    private void join(String name, Instant from) {
        admin.configureGroup(name, UnaryOperator.identity());
        admin.reset(name, topic, from);
    }

    private void configure(UnaryOperator<TopicSettings> change) {
        admin.configureTopic(topic, change);
    }

    /** Sends messages of a little more than 1,000 bytes to one partition. */
    private List<SendReceipt> send(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> mq.send(Message.to(topic).orderingGroup("a").body("%-1000d".formatted(i))))
                .toList();
    }

    private List<String> stored(String name) {
        List<ReceivedMessage> messages = new ArrayList<>(
                admin.messages(name).browse(MessageSelection.ALL).toList());
        messages.sort((one, other) -> Long.compare(one.offset(), other.offset()));
        return messages.stream().map(message -> message.text().strip()).toList();
    }

    private static Lease receive(Receiver receiver) {
        return await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(() -> receiver.receive(1, HOUR, Duration.ofSeconds(1)), leases -> !leases.isEmpty())
                .get(0);
    }

    private long retentionUsed() {
        return server.shards().stream()
                .map(shard -> server.shard(shard).monitor().reading(Set.of(AlertMetric.EXPIRING)))
                .map(reading -> reading.lags().get(group))
                .mapToLong(lag -> lag == null ? 0 : lag.retentionPercent())
                .max()
                .orElseThrow();
    }

    private double expired() {
        return counter(server.monitor().metrics(), "ternmq_expired_messages", group);
    }

    private double discarded(String reason) {
        return counter(server.monitor().metrics(), "ternmq_discarded_messages", reason);
    }

    private static double counter(List<MetricsSnapshot> metrics, String name, String label) {
        return metrics.stream()
                .flatMap(snapshot -> snapshot.families().stream())
                .filter(family -> family.name().equals(name))
                .flatMap(family -> family.samples().stream())
                .filter(sample -> sample.labels().contains('"' + label + '"'))
                .mapToDouble(MetricsSnapshot.Sample::value)
                .sum();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(PATIENCE).pollDelay(Duration.ZERO).untilAsserted(assertion);
    }
}
