package io.ternmq.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.DeadLetter;
import io.ternmq.DeadLetterQueue;
import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.LeaseLostException;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.Reader;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.engine.MemberOptions;
import io.ternmq.jdbc.consume.DetachedLeases;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Queries;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.spi.Address;
import io.ternmq.spi.OpenOptions;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * One transaction puts the tables back to an earlier state. To a running process, that is a failover to an asynchronous
 * standby behind a proxy: no connection breaks.
 */
@Tag("soak")
class LostCommitsTest {

    private static final String[] NEW =
            IntStream.range(0, 8).mapToObj(i -> "new-" + i).toArray(String[]::new);

    @ParameterizedTest
    @EnumSource
    void aConsumerGetsTheMessagesThatReuseLostOffsets(DatabaseKind kind) throws SQLException {
        DatabaseServer database = DatabaseServer.shared(kind);
        try (TernMQ mq = open(database, "lostc_")) {
            List<ReceivedMessage> received = new CopyOnWriteArrayList<>();
            mq.consumer("billing").on("orders", received::add).start();
            send(mq, "kept", "lost-1", "lost-2", "lost-3");
            await().atMost(Delivered.TIMEOUT).until(() -> received.size() == 4);
            ReceivedMessage lost = received.stream()
                    .filter(each -> each.text().equals("lost-2"))
                    .findAny()
                    .orElseThrow();

            loseFrom(1, kind, "lostc_");
            send(mq, NEW);

            await().atMost(Delivered.TIMEOUT)
                    .untilAsserted(() -> assertThat(received)
                            .extracting(ReceivedMessage::text)
                            .contains(NEW));
            try (Connection connection = database.connect()) {
                connection.setAutoCommit(false);
                assertThatThrownBy(() -> mq.once(lost, connection)).isInstanceOf(LeaseLostException.class);
            }
        }
    }

    /** Detached leases, as HTTP consumers have them, do not keep their messages in memory. */
    @ParameterizedTest
    @EnumSource
    void anExpiredLeaseOfALostMessageDoesNotReorderItsSuccessors(DatabaseKind kind) {
        JdbcEngine engine = engine(kind, "losto_");
        try (TernMQ mq = EngineMQ.of(engine, OpenOptions.NONE)) {
            mq.admin().putTopic("orders", 1);
            GroupMember member = join(engine);
            mq.send(Message.to("orders").orderingGroup("a").body("lost-a"));
            mq.send(Message.to("orders").orderingGroup("b").body("lost-b"));
            var unusedLong = engine.detachedLeases().detach(lease(member, Duration.ofMinutes(10)));
            LeasedMessage expiring = lease(member, Duration.ofSeconds(1));
            var unusedShort = engine.detachedLeases().detach(expiring);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> engine.clock().instant().isAfter(expiring.deadline()));

            loseFrom(0, kind, "losto_");
            mq.send(Message.to("orders").orderingGroup("c").body("first"));
            mq.send(Message.to("orders").orderingGroup("c").body("second"));

            assertThat(lease(member, Duration.ofMinutes(10)).message().body())
                    .asString(UTF_8)
                    .isEqualTo("first");
        }
    }

    /** A prefetched message can be delivered after the failover, and after its offset was reused. */
    @ParameterizedTest
    @EnumSource
    void aLateDeliveryOfALostMessageDoesNotAcknowledgeItsSuccessor(DatabaseKind kind) {
        JdbcEngine engine = engine(kind, "lostp_");
        try (TernMQ mq = EngineMQ.of(engine, OpenOptions.NONE)) {
            mq.admin().putTopic("orders", 1);
            GroupMember member = join(engine);
            send(mq, "lost");
            LeasedMessage prefetched = lease(member, Duration.ofMinutes(10));

            loseFrom(0, kind, "lostp_");
            send(mq, "successor");
            DetachedLeases detached = engine.detachedLeases();

            assertThatThrownBy(() -> detached.ack(detached.detach(prefetched)).join())
                    .hasCauseInstanceOf(LeaseLostException.class);
            assertThat(lease(member, Duration.ofMinutes(10)).message().body())
                    .asString(UTF_8)
                    .isEqualTo("successor");
        }
    }

    @ParameterizedTest
    @CsvSource({"POSTGRESQL, false", "POSTGRESQL, true", "MYSQL, false", "MARIADB, true"})
    void aMessageWhoseDeadLetterWasLostIsRedelivered(DatabaseKind kind, boolean isDetached) {
        DatabaseServer database = DatabaseServer.shared(kind);
        String prefix = isDetached ? "lostd_" : "lostl_";
        JdbcEngine engine = engine(kind, prefix);
        try (TernMQ mq = EngineMQ.of(engine, OpenOptions.NONE)) {
            mq.admin().putTopic("orders", 1);
            mq.admin().configureGroup("billing", group -> group.attempts(1));
            GroupMember member = join(engine);
            send(mq, "unpayable");
            LeasedMessage failed = lease(member, Duration.ofMinutes(10));
            DetachedLeases detached = engine.detachedLeases();
            var _ = isDetached
                    ? detached.retry(detached.detach(failed), Duration.ZERO, "").join()
                    : member.deadLetter(failed, "").join();
            String progress = prefix + (kind.isPostgres() ? "progress" : "claim");
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> Queries.number(database.url(), "SELECT max(done) FROM " + progress) == 1);

            List<String> loss = new ArrayList<>(List.of(
                    "BEGIN",
                    "DELETE FROM $log_0 WHERE part NOT IN (SELECT part FROM $claim)",
                    "DELETE FROM $answered",
                    "UPDATE $claim SET done = 0, mark = 0, open = ''"));
            loss.addAll(kind.isPostgres() ? List.of("DELETE FROM $note") : List.of());
            loss.add("COMMIT");
            database.execute(loss.stream().map(sql -> sql.replace("$", prefix)).toArray(String[]::new));

            assertThat(lease(member, Duration.ofMinutes(10)).message().body())
                    .asString(UTF_8)
                    .isEqualTo("unpayable");
        }
    }

    @ParameterizedTest
    @EnumSource
    void theHandleOfALostDeadLetterDoesNotSelectItsSuccessor(DatabaseKind kind) {
        try (TernMQ mq = open(DatabaseServer.shared(kind), "losth_");
                Receiver receiver = mq.receiver("billing", "orders").open()) {
            DeadLetterQueue dead = mq.admin().deadLetters("billing");
            String lost = deadLetter(mq, receiver, "lost").handle();

            assertThatThrownBy(() -> dead.retry(lost, message -> {
                        DatabaseServer.shared(kind).execute(lossOfDeadLetters(kind, "losth_"));
                        var _ = deadLetter(mq, receiver, "successor");
                        return message.body("edited");
                    }))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining(lost);

            assertThat(dead.find(lost)).isEmpty();
            assertThat(dead.unresolved()).isOne();
            // Earlier versions gave out handles without a store time.
            assertThat(dead.find("%DLQ%billing/database/0/0")
                            .orElseThrow()
                            .message()
                            .text())
                    .isEqualTo("successor");
        }
    }

    @Test
    void aRedriveThatOverlapsTheLossOfItsDeadLetterDoesNotResolveTheNextOne() throws SQLException {
        DatabaseServer database = DatabaseServer.shared(DatabaseKind.POSTGRESQL);
        try (TernMQ mq = open(database, "lostm_");
                Receiver receiver = mq.receiver("billing", "orders").open();
                Connection failover = database.connect();
                Statement statement = failover.createStatement()) {
            DeadLetterQueue dead = mq.admin().deadLetters("billing");
            String lost = deadLetter(mq, receiver, "lost").handle();
            failover.setAutoCommit(false);
            statement.execute("LOCK TABLE lostm_once IN SHARE MODE");
            CompletableFuture<Void> redrive = CompletableFuture.runAsync(
                    () -> dead.redrive(lost, message -> message), task -> new Thread(task).start());
            String waiting = "SELECT count(*) FROM pg_stat_activity"
                    + " WHERE wait_event_type = 'Lock' AND query LIKE 'INSERT INTO lostm_once%'";
            await().atMost(Delivered.TIMEOUT).until(() -> Queries.number(database.url(), waiting) == 1);

            database.execute(lossOfDeadLetters(DatabaseKind.POSTGRESQL, "lostm_"));
            failover.commit();

            assertThatThrownBy(redrive::join).hasCauseInstanceOf(InvalidRequestException.class);
            assertThat(deadLetter(mq, receiver, "successor").resolved()).isFalse();
        }
    }

    /** Dead-letters a new message in a group that has no other dead letter. */
    private static DeadLetter deadLetter(TernMQ mq, Receiver receiver, String text) {
        send(mq, text);
        receiver.receive(1, Duration.ofMinutes(10), Delivered.TIMEOUT).get(0).deadLetter();
        try (Stream<DeadLetter> letters = mq.admin().deadLetters("billing").browse(MessageSelection.ALL)) {
            return letters.findFirst().orElseThrow();
        }
    }

    private static String[] lossOfDeadLetters(DatabaseKind kind, String prefix) {
        String others = " NOT IN (SELECT part FROM " + prefix + "claim)";
        List<String> loss = new ArrayList<>(List.of("BEGIN", "DELETE FROM " + prefix + "log_0 WHERE part" + others));
        if (!kind.isPostgres()) {
            loss.add("UPDATE " + prefix + "part SET `next` = 0 WHERE id" + others);
        }
        loss.add("COMMIT");
        return loss.toArray(String[]::new);
    }

    private static JdbcEngine engine(DatabaseKind kind, String prefix) {
        return JdbcProvider.engine(
                Address.parse(DatabaseServer.shared(kind).url()),
                OpenOptions.NONE,
                JdbcSettings.of(Map.of("prefix", prefix, "beat", "1s")));
    }

    private static GroupMember join(JdbcEngine engine) {
        var options = new MemberOptions(
                "billing",
                MemberOptions.Mode.LEASED,
                Map.of("orders", Filter.all()),
                Ordering.ALL,
                Optional.empty(),
                StartAt.EARLIEST);
        return engine.join(options, () -> {}).join();
    }

    private static LeasedMessage lease(GroupMember member, Duration invisible) {
        return member.receive(new GroupMember.LeaseRequest("orders", 1, invisible, Delivered.TIMEOUT))
                .join()
                .get(0);
    }

    @ParameterizedTest
    @EnumSource
    void aReaderGoesBackAlthoughTheEndHasPassedItsPosition(DatabaseKind kind) {
        try (TernMQ mq = open(DatabaseServer.shared(kind), "lostr_");
                Reader reader = mq.reader("orders").open()) {
            send(mq, "kept");
            assertThat(read(reader, 1)).containsExactly("kept");
            send(mq, "lost-1", "lost-2");
            assertThat(read(reader, 2)).hasSize(2);

            loseFrom(1, kind, "lostr_");
            send(mq, NEW);

            assertThat(read(reader, NEW.length)).containsExactly(NEW);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void aBroadcastConsumerGetsTheMessagesThatReuseLostOffsets(DatabaseKind kind) {
        try (TernMQ mq = open(DatabaseServer.shared(kind), "lostb_")) {
            List<String> texts = new CopyOnWriteArrayList<>();
            mq.consumer("caches")
                    .broadcast()
                    .on("orders", message -> texts.add(message.text()))
                    .start();
            send(mq, "lost-1", "lost-2");
            await().atMost(Delivered.TIMEOUT).until(() -> texts.size() == 2);

            loseFrom(0, kind, "lostb_");
            send(mq, NEW);

            await().atMost(Delivered.TIMEOUT)
                    .untilAsserted(() -> assertThat(texts).contains(NEW));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void aConsumerFollowsATopicAndAGroupWhoseCreationWasLost(DatabaseKind kind) {
        DatabaseServer database = DatabaseServer.shared(kind);
        try (TernMQ mq = open(database, "lostt_")) {
            Delivered delivered = new Delivered(mq, "orders");
            database.execute(
                    "BEGIN",
                    "DELETE FROM lostt_topic",
                    "DELETE FROM lostt_part",
                    "DELETE FROM lostt_grp",
                    "DELETE FROM lostt_claim",
                    "COMMIT");
            await().atMost(Delivered.TIMEOUT)
                    .until(() -> Queries.number(database.url(), "SELECT count(*) FROM lostt_grp") == 1);

            try (TernMQ other = open(database, "lostt_")) {
                send(other, NEW);
            }

            delivered.awaitAll(NEW);
        }
    }

    @Test
    void aPartitionWhoseReleaseWasLostIsConsumedAgain() {
        DatabaseServer database = DatabaseServer.shared(DatabaseKind.POSTGRESQL);
        try (TernMQ former = TernMQ.at(database.url())
                        .set("prefix", "losts_")
                        .instance("former")
                        .open();
                TernMQ mq = open(database, "losts_")) {
            var _ = new Delivered(former, "other");
            Delivered delivered = new Delivered(mq, "orders");
            database.execute(
                    "UPDATE losts_claim SET epoch = epoch - 1, owner = (SELECT id FROM losts_process WHERE id LIKE 'former%')"
                            + " WHERE grp = (SELECT id FROM losts_grp WHERE name = 'g-orders')");

            send(mq, NEW);

            delivered.awaitAll(NEW);
        }
    }

    @Test
    void theSecondHostOfAMySqlUrlIsWritable() {
        String url = DatabaseServer.shared(DatabaseKind.MYSQL).url().replace("//", "//127.0.0.1:1,");
        try (TernMQ mq = TernMQ.at(url).set("prefix", "second_").open()) {
            Delivered delivered = new Delivered(mq, "orders");
            send(mq, "paid");
            delivered.awaitAll("paid");
        }
    }

    private static TernMQ open(DatabaseServer database, String prefix) {
        TernMQ mq = TernMQ.at(database.url())
                .set("prefix", prefix)
                .set("beat", "1s")
                .open();
        mq.admin().putTopic("orders", 1);
        return mq;
    }

    private static void send(TernMQ mq, String... texts) {
        for (String text : texts) {
            mq.send(Message.to("orders").body(text));
        }
    }

    private static List<String> read(Reader reader, int count) {
        List<String> texts = new ArrayList<>();
        await().atMost(Delivered.TIMEOUT).pollInSameThread().until(() -> {
            reader.read(100, Duration.ofMillis(100)).forEach(message -> texts.add(message.text()));
            return texts.size() >= count;
        });
        return texts;
    }

    /** Leaves the checkpoints as they are, which is worse than any failover does. */
    private static void loseFrom(long offset, DatabaseKind kind, String prefix) {
        List<String> statements =
                new ArrayList<>(List.of("BEGIN", "DELETE FROM " + prefix + "log_0 WHERE pos >= " + offset));
        if (!kind.isPostgres()) {
            statements.add("UPDATE " + prefix + "part SET `next` = " + offset);
        }
        statements.add("COMMIT");
        DatabaseServer.shared(kind).execute(statements.toArray(String[]::new));
    }
}
