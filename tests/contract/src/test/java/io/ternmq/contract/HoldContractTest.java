package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Admin;
import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.TopicSettings;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.common.GroupDeletionPlan;
import io.ternmq.admin.common.UnusedHolders;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.contract.RetentionContractTest.Setup;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.server.TernServer;
import io.ternmq.server.settings.SettingsReader;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A group holds the messages that it has not consumed, and gives them up in the same ways on every engine. */
class HoldContractTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final AtomicInteger NUMBER = new AtomicInteger();
    private static final Map<Setup, TernMQ> QUEUES = new EnumMap<>(Setup.class);
    private static final Deque<AutoCloseable> OPENED = new ArrayDeque<>();

    /** Fixed, because shards find each other by their ports; above those of {@link RetentionContractTest}. */
    private static final int PORT = 14_440;

    @TempDir
    static Path folder;

    private final String topic = "held" + NUMBER.incrementAndGet();
    private final String group = "billing-" + topic;
    private TernMQ mq;
    private Admin admin;
    private ServerAdmin server;

    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "SERVER", "SHARDS", "POSTGRESQL", "MARIADB"})
    @interface OnEachEngine {}

    private void open(Setup setup) throws Exception {
        if (!QUEUES.containsKey(setup)) {
            QUEUES.put(setup, start(setup));
            OPENED.push(QUEUES.get(setup));
        }
        mq = PatientSends.of(QUEUES.get(setup));
        admin = mq.admin();
        server = EngineMQ.engineOf(QUEUES.get(setup)).serverAdmin();
    }

    private static TernMQ start(Setup setup) throws Exception {
        return switch (setup) {
            case MEMORY ->
                TernMQ.at("mem:").set("group.temporary-timeout", "1s").open();
            case SERVER, SHARDS -> {
                TernServer started = TernServer.start(new SettingsReader()
                        .text("data.dir", folder.resolve(setup.name()).toString(), "test")
                        .text("nameserver.port", "0", "test")
                        .text("broker.port", setup == Setup.SERVER ? "0" : Integer.toString(PORT), "test")
                        .text("server.shards", setup == Setup.SERVER ? "1" : "2", "test")
                        .text("group.temporary-timeout", "1s", "test")
                        .text("grpc.enabled", "false", "test")
                        .text("mqtt.enabled", "false", "test")
                        .text("http.enabled", "false", "test")
                        .settings());
                OPENED.push(started);
                yield RemoteServer.queueAt("tern://127.0.0.1:" + started.nameServerPort())
                        .open();
            }
            default ->
                DatabaseQueue.of(DatabaseKind.valueOf(setup.name()), "held_")
                        .set("poll", "20ms")
                        .set("beat", "1s")
                        .set("group.temporary-timeout", "1s")
                        .open();
        };
    }

    @AfterAll
    static void closeAll() throws Exception {
        while (!OPENED.isEmpty()) {
            OPENED.pop().close();
        }
    }

    @OnEachEngine
    void removingATopicFromAGroupEndsThatHoldAlone(Setup setup) throws Exception {
        open(setup);
        String other = topic + "-other";
        send(topic, 6);
        send(other, 2);
        position(group, topic, Instant.EPOCH);
        position(group, other, Instant.EPOCH);
        position(group + "-done", topic, Instant.MAX);
        double discardedBefore = discardedWithGroups();

        assertThat(admin.removeTopicFromGroup(group, topic)).isEqualTo(6);

        assertThat(server.groups().get(group).topics())
                .map(GroupView.TopicProgress::topic)
                .contains(other)
                .doesNotContain(topic);
        eventually(() -> assertThat(discardedWithGroups()).isEqualTo(discardedBefore + 6));
        admin.configureTopic(topic, TopicSettings::retainUntilConsumed);
        eventually(() -> assertThat(stored(topic)).isZero());
        assertThatThrownBy(() -> admin.removeTopicFromGroup(group, topic))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("one that the group " + group + " consumes");
        assertThatThrownBy(() -> admin.removeTopicFromGroup("nobody", topic))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("nobody");
    }

    @OnEachEngine
    void anUnusedGroupIsDeletedUnlessItIsUsedAfterItsListing(Setup setup) throws Exception {
        open(setup);
        send(topic, 3);
        position(group + "-forgotten", topic, Instant.EPOCH);
        position(group + "-returns", topic, Instant.EPOCH);
        var search = new UnusedHolders(Set.of(UnusedHolders.Kind.GROUP), group + "-", 1, 10);
        List<UnusedHolders.Holder> found =
                await().atMost(PATIENCE).pollInSameThread().until(() -> search.find(server), all -> all.size() == 2);
        assertThat(found).allMatch(holder -> holder.unconsumed() == 3);
        assertThat(new UnusedHolders(
                                search.kinds(),
                                search.prefix(),
                                Duration.ofDays(1).toMillis(),
                                10)
                        .find(server))
                .isEmpty();

        Subscription consumer =
                mq.consumer(group + "-returns").on(topic, message -> {}).start();
        try (consumer) {
            eventually(() ->
                    assertThat(admin.lag(group + "-returns", topic).messages()).isZero());
            assertThat(found.getLast().delete(server)).isFalse();
        }

        assertThat(found.getLast().delete(server)).isFalse();
        assertThat(found.getFirst().delete(server)).isTrue();
        assertThat(server.groups().use(group + "-forgotten")).isEmpty();
        assertThat(server.groups().use(group + "-returns")).hasSize(1);
    }

    @OnEachEngine
    void aDeclaredGroupHoldsAndReceivesEverythingBeforeItsFirstPoll(Setup setup) throws Exception {
        open(setup);
        String later = topic + ".later";
        send(topic, 2);
        assertThat(admin.configureGroup(group, settings -> settings.topics(List.of(later, topic)))
                        .topics())
                .containsExactly(topic, later);
        assertThat(admin.lag(group, topic).messages()).isEqualTo(2);
        send(later, 1);
        admin.deleteTopic(later);
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> admin.putTopic(later, 1)); // once all shards know
        send(later, 3);
        assertThat(GroupDeletionPlan.of(server, NameEscaping.escapeGroup(group)).unconsumed())
                .isEqualTo(5);

        Set<String> received = ConcurrentHashMap.newKeySet();
        position(group + "-done", topic, Instant.MAX);
        applyUntilConsumed();
        try (var _ = mq.consumer(group)
                .startAt(StartAt.LATEST)
                .on(topic, message -> received.add("first " + message.text()))
                .on(later, message -> received.add("later " + message.text()))
                .start()) {
            eventually(() -> assertThat(received)
                    .containsExactlyInAnyOrder("first m0", "first m1", "later m0", "later m1", "later m2"));
        }

        eventually(() -> assertThatThrownBy(() -> admin.removeTopicFromGroup(group, topic))
                .hasMessageContaining("is declared for " + topic));
        admin.configureGroup(group, settings -> settings.topics(List.of(later)));
        var _ = admin.removeTopicFromGroup(group, topic);
        assertThatThrownBy(() -> admin.configureGroup(group, settings -> settings.topics(List.of("a$b"))))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("topics: 'a$b'");
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "SHARDS", "POSTGRESQL", "MARIADB"})
    void aGroupWithAGeneratedNameIsDeletedUnlessItIsUsedOrDeclared(Setup setup) throws Exception {
        open(setup);
        String left = "anonymous." + UUID.randomUUID();
        String live = "live-" + UUID.randomUUID();
        String declared = "console-consumer-" + NUMBER.get();
        send(topic, 2);
        position(group, topic, Instant.EPOCH);
        admin.configureGroup(declared, settings -> settings);
        consumeAll(declared).close();

        try (var _ = consumeAll(live)) {
            consumeAll(left).close();

            eventually(() -> assertThat(groups()).doesNotContain(left));
            assertThat(groups()).contains(group, live, declared);
        }
        eventually(() -> assertThat(groups()).doesNotContain(live));
        assertThat(groups()).contains(group, declared);

        server.groups().delete(NameEscaping.escapeGroup(declared));
        consumeAll(declared).close();
        eventually(() -> assertThat(groups()).doesNotContain(declared));
    }

    private Subscription consumeAll(String name) {
        var count = new AtomicInteger();
        Subscription consumer = mq.consumer(name)
                .startAt(StartAt.EARLIEST)
                .on(topic, _ -> count.incrementAndGet())
                .start();
        eventually(() -> assertThat(count).hasPositiveValue());
        return consumer;
    }

    private List<String> groups() {
        return server.groups().allSettings().stream()
                .map(settings -> NameEscaping.unescapeGroup(settings.name()))
                .toList();
    }

    @OnEachEngine
    void aTopicIsNotRemovedWhileAMemberSubscribesToIt(Setup setup) throws Exception {
        open(setup);
        String former = topic + "-former";
        send(topic, 1);
        send(former, 1);
        position(group, former, Instant.EPOCH);
        Subscription consumer = mq.consumer(group).on(topic, message -> {}).start();
        try (consumer) {
            eventually(() -> assertThat(admin.lag(group, topic).messages()).isZero());

            assertThatThrownBy(() -> admin.removeTopicFromGroup(group, topic))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("has members that subscribe to " + topic);
            assertThat(admin.removeTopicFromGroup(group, former)).isOne();
        }
        eventually(() -> assertThat(server.groups().isSubscribed(group, topic)).isFalse());
        assertThat(admin.removeTopicFromGroup(group, topic)).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"SERVER", "SHARDS"}) // a database deletes no group without its offsets
    void deletingAGroupOfWhichOnlyOffsetsAreLeftEndsItsHold(Setup setup) throws Exception {
        open(setup);
        send(topic, 6);
        position(group, topic, Instant.EPOCH);
        position(group + "-done", topic, Instant.MAX);
        assertThat(server.groups().remove(group, false)).isTrue();

        assertThat(server.groups().delete(group).lagMessages()).isEqualTo(6);

        admin.configureTopic(topic, TopicSettings::retainUntilConsumed);
        eventually(() -> assertThat(stored(topic)).isZero());
    }

    @OnEachEngine
    void startingBehindMessagesDoesNotConsumeThemUntilAGroupIsResetToThem(Setup setup) throws Exception {
        open(setup);
        send(topic, 6);
        mq.receiver(group, topic).startAt(StartAt.LATEST).open().close();

        applyUntilConsumed();
        assertThat(stored(topic)).isEqualTo(6);

        admin.reset(group, topic, Instant.EPOCH);
        admin.reset(group, topic, Instant.MAX);
        applyUntilConsumed();
        eventually(() -> assertThat(stored(topic)).isZero());
    }

    @OnEachEngine
    void messagesBeforeTheFirstGroupsStartGoOnceAnotherHasConsumedThem(Setup setup) throws Exception {
        open(setup);
        send(topic, 6);
        admin.configureTopic(topic, TopicSettings::retainUntilConsumed);
        mq.receiver(group + "-late", topic).startAt(StartAt.LATEST).open().close();
        applyUntilConsumed();
        assertThat(stored(topic)).isEqualTo(6);

        Subscription consumer = mq.consumer(group).on(topic, message -> {}).start();
        try (consumer) {
            eventually(() -> assertThat(admin.lag(group, topic).messages()).isZero());
        }

        applyUntilConsumed();
        eventually(() -> assertThat(stored(topic)).isZero());
    }

    @OnEachEngine
    void aLimitThatDeletesUnconsumedMessagesIsAProblem(Setup setup) throws Exception {
        open(setup);
        send(topic, 6);
        position(group, topic, Instant.EPOCH);

        eventually(() -> {
            admin.configureTopic(topic, settings -> settings.retention(Duration.ofHours(1)));
            admin.configureTopic(topic, settings -> settings.retention(Duration.ofSeconds(1)));
            assertThat(stored(topic)).isZero();
        });

        eventually(() -> assertThat(server.monitor().problems())
                .filteredOn(ProblemKind.MESSAGES_EXPIRED::matches)
                .anySatisfy(problem -> assertThat(problem.detail()).contains("6 messages", group, topic)));
    }

    /** Returns once retention has run, as a second topic shows. A changed setting takes effect at once. */
    private void applyUntilConsumed() {
        String control = topic + "-control";
        send(control, 2);
        position(group + "-control", control, Instant.MAX);
        for (String name : List.of(topic, control)) {
            admin.configureTopic(name, TopicSettings::retainForever);
            admin.configureTopic(name, TopicSettings::retainUntilConsumed);
        }
        eventually(() -> assertThat(stored(control)).isZero());
    }

    /** Creates the topic with one partition in each shard. */
    private void send(String name, int count) {
        admin.putTopic(name, 1);
        IntStream.range(0, count).forEach(i -> mq.send(Message.to(name).body("m" + i)));
    }

    private void position(String name, String consumed, Instant from) {
        admin.configureGroup(name, UnaryOperator.identity());
        admin.reset(name, consumed, from);
    }

    private long stored(String name) {
        return admin.messages(name).browse(MessageSelection.ALL).count();
    }

    private double discardedWithGroups() {
        return server.monitor().metrics().stream()
                .flatMap(snapshot -> snapshot.families().stream())
                .filter(family -> family.name().equals("ternmq_discarded_messages"))
                .flatMap(family -> family.samples().stream())
                .filter(sample -> sample.labels().contains("group-deleted"))
                .mapToDouble(sample -> sample.value())
                .sum();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(PATIENCE).pollDelay(Duration.ZERO).untilAsserted(assertion);
    }
}
