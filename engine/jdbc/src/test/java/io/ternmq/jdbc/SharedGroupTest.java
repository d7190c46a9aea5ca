package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Filter;
import io.ternmq.Health;
import io.ternmq.Lag;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.Receiver;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.engine.MemberOptions;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Queries;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.runtime.EngineMQ;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The members of one group in several processes, for which several engines stand. */
@ParameterizedClass
@EnumSource(names = {"POSTGRESQL", "MARIADB"})
class SharedGroupTest {

    private final DatabaseServer database;
    private final TernMQ first;
    private final TernMQ second;
    private final List<String> base = new CopyOnWriteArrayList<>();
    private final List<String> blue = new CopyOnWriteArrayList<>();
    private String topic = "";

    SharedGroupTest(DatabaseKind kind) {
        database = DatabaseServer.shared(kind);
        first = open();
        second = open();
    }

    private TernMQ open() {
        return TernMQ.at(database.url())
                .set("prefix", "shared_")
                .set("beat", "1s")
                .set("poll", "20ms")
                .set("partitions", "1")
                .open();
    }

    @BeforeEach
    void name(TestInfo test) {
        topic = test.getTestMethod().orElseThrow().getName();
    }

    @AfterEach
    void close() {
        first.close();
        second.close();
    }

    private Message tagged(String tag, String body) {
        return Message.to(topic).tag(tag).body(body);
    }

    @Test
    void aLaneInAnotherProcessGetsItsMessagesAtOnceByItsOwnFilter() {
        first.consumer(topic)
                .on(topic, Filter.tags("old"), message -> base.add(message.text()))
                .start();
        Subscription lane = second.consumer(topic)
                .lane("blue")
                .on(topic, Filter.tags("new"), message -> blue.add(message.text()))
                .start();

        first.send(List.of(
                tagged("new", "for blue").lane("blue"),
                tagged("old", "filtered").lane("blue"),
                tagged("old", "for base"),
                tagged("new", "filtered"),
                tagged("old", "green").lane("green"),
                tagged("new", "filtered").lane("green")));

        await().atMost(Duration.ofSeconds(25))
                .until(() -> first.admin().lag(topic, topic).equals(Lag.NONE));
        assertThat(blue).containsExactly("for blue");
        assertThat(base).containsExactlyInAnyOrder("for base", "green");
        lane.close();
        first.send(tagged("old", "closed").lane("blue"));
        await().atMost(Duration.ofSeconds(25)).until(() -> base.contains("closed"));
        await().atMost(Duration.ofSeconds(25))
                .until(() -> Queries.number(database.url(), "SELECT count(*) FROM shared_offer") == 0);
    }

    @Test
    void orderHoldsWhileThePartitionMovesFromTheLaneToTheBase() {
        List<String> all = new CopyOnWriteArrayList<>();
        second.consumer(topic)
                .lane("blue")
                .on(topic, message -> all.add("blue" + message.text()))
                .ordered()
                .start();
        List<String> sent = IntStream.range(0, 30)
                .mapToObj(i -> (i % 3 == 2 ? "base" : "blue") + i)
                .toList();
        for (String each : sent) {
            Message message = Message.to(topic).orderingGroup("a").body(each.substring(4));
            first.send(each.startsWith("blue") ? message.lane("blue") : message);
        }
        await().atMost(Duration.ofSeconds(25)).until(() -> all.size() == 2);

        first.consumer(topic)
                .on(topic, message -> all.add("base" + message.text()))
                .ordered()
                .start();

        await().atMost(Duration.ofSeconds(25))
                .untilAsserted(() -> assertThat(all).isEqualTo(sent));
    }

    @Test
    void aGroupThatIsSetToOrderedIsOrderedInItsLanes() {
        EngineMQ.engineOf(first)
                .serverAdmin()
                .groups()
                .put(topic, new GroupAdmin.Change(null, null, true, null, null, null));
        first.send(Stream.of("a1", "a2")
                .map(body -> tagged("t", body).orderingGroup("a").lane("blue"))
                .toList());
        first.send(tagged("t", "b1").orderingGroup("b").lane("blue"));

        try (Receiver lane = first.receiver(topic, topic).lane("blue").open()) {
            Lease head = lane.receive(3, Duration.ofMinutes(1)).get(0);
            assertThat(lane.receive(3, Duration.ofMinutes(1)).get(0).message().text())
                    .isEqualTo("b1");
            head.ack();
            assertThat(lane.receive(3, Duration.ofMinutes(1)).get(0).message().text())
                    .isEqualTo("a2");
        }
    }

    /** Large messages make the window small. */
    @Test
    void retriesThatCrowdAFairGroupWaitOutsideItAndReturnToItAlone() {
        int count = 60;
        Duration minute = Duration.ofMinutes(1);
        first.admin()
                .configureGroup(topic, settings -> settings.fairBy("tenant").attempts(2));
        Producer patient = first.producer().timeout(minute).open();
        patient.send(IntStream.range(0, count)
                .mapToObj(i -> Message.to(topic).property("tenant", "t" + i).body("x".repeat(100_000)))
                .toList());
        List<String> failed = new ArrayList<>();
        try (Receiver receiver = first.receiver(topic, topic).open()) {
            while (failed.size() < count) {
                for (Lease lease : receiver.receive(1, minute)) {
                    failed.add(lease.message().id());
                    lease.nack(Duration.ofHours(1));
                }
            }
            var engine = (JdbcEngine) EngineMQ.engineOf(first);
            var timers = engine.serverAdmin().timers();
            var moved = await().until(() -> timers.next(topic, "", 100).messages(), list -> !list.isEmpty())
                    .get(0);
            timers.move(moved.handle(), null);

            var options = new MemberOptions(
                    topic,
                    MemberOptions.Mode.LEASED,
                    Map.of(topic, Filter.all()),
                    Ordering.NONE,
                    Optional.empty(),
                    StartAt.EARLIEST);
            try (GroupMember member = engine.join(options, () -> {}).join()) {
                LeasedMessage retry = member.receive(new GroupMember.LeaseRequest(topic, 1, minute, minute))
                        .join()
                        .get(0);
                assertThat(retry.message().id()).isEqualTo(moved.message().id()).isIn(failed);
                assertThat(retry.message().attempt()).isEqualTo(2);
                engine.detachedLeases()
                        .retry(engine.detachedLeases().detach(retry), minute, "")
                        .join();
            }
            assertThat(first.admin().deadLetters(topic).unresolved()).isOne();
        }
        second.consumer("other" + topic)
                .on(topic, message -> base.add(message.id()))
                .start();
        await().atMost(minute)
                .until(() -> base.size() >= count
                        && second.admin().lag("other" + topic, topic).messages() == 0);
        assertThat(base).containsExactlyInAnyOrderElementsOf(failed);
    }

    @Test
    void aLeaseThatExpiresWhileItIsDeadLetteredIsNotDeliveredAgain() throws SQLException {
        Duration minute = Duration.ofMinutes(1);
        first.admin().putTopic(topic, 1);
        first.send(Message.to(topic).body("bad"));
        var options = new MemberOptions(
                topic,
                MemberOptions.Mode.LEASED,
                Map.of(topic, Filter.all()),
                Ordering.NONE,
                Optional.empty(),
                StartAt.EARLIEST);
        var request = new GroupMember.LeaseRequest(topic, 1, minute, minute);
        try (GroupMember member =
                        EngineMQ.engineOf(first).join(options, () -> {}).join();
                Connection slow = database.connect();
                Statement statement = slow.createStatement()) {
            LeasedMessage lease = member.receive(request).join().get(0);
            slow.setAutoCommit(false);
            statement.executeUpdate("INSERT INTO shared_answered (grp, part, pos, until, attempt) VALUES ("
                    + idOf("SELECT id FROM shared_grp") + ", "
                    + idOf("SELECT p.id FROM shared_part p JOIN shared_topic t ON t.id = p.topic") + ", 0, 0, 0)");

            var moved = member.extend(lease, Duration.ofMillis(1)).thenCompose(brief -> member.deadLetter(brief, ""));
            var again = member.receive(request.waiting(Duration.ofMillis(300))).join();
            slow.rollback();
            moved.join();

            assertThat(again).isEmpty();
        }
        assertThat(first.admin().deadLetters(topic).unresolved()).isOne();
    }

    /** Returns the id that a query finds for this test's group or topic. */
    private long idOf(String select) throws SQLException {
        return Queries.number(database.url(), select + " WHERE name = '" + topic + "'");
    }

    @Test
    void aLeaseOfALaneOutlastsTheOwnerOfItsPartition() {
        Subscription owner = first.consumer(topic)
                .on(topic, message -> base.add(message.text()))
                .start();
        try (Receiver lane = second.receiver(topic, topic).lane("blue").open()) {
            first.send(tagged("t", "held").lane("blue"));
            Lease held = lane.receive(1, Duration.ofMinutes(1)).get(0);
            owner.close();
            first.send(tagged("t", "next").lane("blue"));

            List<Lease> next = lane.receive(2, Duration.ofMinutes(1));
            assertThat(next).extracting(lease -> lease.message().text()).containsExactly("next");
            held.ack();
            next.get(0).ack();
            await().atMost(Duration.ofSeconds(25))
                    .until(() -> second.admin().lag(topic, topic).equals(Lag.NONE));
        }
        assertThat(base).isEmpty();
    }

    @Test
    void aStuckLaneDoesNotStopTheBase() {
        first.consumer(topic).on(topic, message -> base.add(message.text())).start();
        Receiver stuck = second.receiver(topic, topic).lane("blue").open();
        first.send(Collections.nCopies(2_050, tagged("t", "overflow").lane("blue")));
        first.send(tagged("t", "plain"));

        await().atMost(Duration.ofSeconds(25))
                .untilAsserted(() -> assertThat(base).containsExactlyInAnyOrder("overflow", "overflow", "plain"));
        stuck.close();
        await().atMost(Duration.ofSeconds(25)).until(() -> base.size() == 2_051);
    }

    @Test
    void thePriorityFactorLetsLowPrioritiesThrough() {
        first.admin().putTopic(topic, 2, Map.of("message.type", "PRIORITY"));
        EngineMQ.engineOf(second)
                .serverAdmin()
                .groups()
                .put(topic, new GroupAdmin.Change(null, null, null, null, null, Map.of("priority.factor", "50")));
        first.send(Collections.nCopies(50, tagged("t", "high").priority(1)));
        first.send(Collections.nCopies(50, tagged("t", "low")));

        try (Receiver receiver = first.receiver(topic, topic).open()) {
            for (int i = 0; i < 20; i++) {
                base.add(receiver.receive(1, Duration.ofMinutes(1))
                        .get(0)
                        .message()
                        .text());
            }
        }

        assertThat(Collections.frequency(base, "low")).isBetween(4, 6);
    }

    @Test
    void healthReportsMoreProcessesThanPartitions() {
        first.consumer(topic).on(topic, message -> {}).start();
        second.consumer(topic).lane("blue").on(topic, message -> {}).start();
        assertThat(first.admin().health()).isEqualTo(Health.UP);

        second.consumer(topic).on(topic, message -> {}).start();
        assertThat(first.admin().health().reasons())
                .singleElement()
                .asString()
                .contains("2 processes of group '" + topic + "'", "at most 1");

        first.admin().putTopic(topic, 2);
        assertThat(second.admin().health()).isEqualTo(Health.UP);
    }
}
