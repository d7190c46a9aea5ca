package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Credentials;
import io.ternmq.Health;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.OutboxMessages;
import io.ternmq.RecallResult;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.ReservedSend;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.admin.AccountAdmin.Mode;
import io.ternmq.admin.AccountChange;
import io.ternmq.admin.Role;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Queries;
import io.ternmq.runtime.EngineMQ;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Deployments, mistakes and upgrades of applications with an outbox. Each test has tables of its own. */
@Tag("slow")
class OutboxIncidentsTest {

    private static final String SECRET = "the-current-secret-0123456789";

    @RegisterExtension
    static final RemoteServer SERVER = new RemoteServer();

    /** Has the users shop and payroll. */
    @RegisterExtension
    static final RemoteServer SECURED = new RemoteServer();

    private DatabaseKind kind = DatabaseKind.POSTGRESQL;
    private String prefix = "";

    @BeforeAll
    static void createUsers() {
        AccountChange admin = new AccountChange(Role.ADMIN, true, null, SECRET, null);
        try (TernMQ mq = SECURED.queue().open()) {
            EngineMQ.engineOf(mq).serverAdmin().accounts().put("shop", admin, Mode.CREATE);
        }
        try (TernMQ mq = secured("shop", SECRET).open()) {
            EngineMQ.engineOf(mq).serverAdmin().accounts().put("payroll", admin, Mode.CREATE);
        }
    }

    private static TernMQBuilder secured(String user, String secret) {
        return SECURED.queue().credentials(new Credentials(user, secret));
    }

    private String url() {
        return DatabaseServer.shared(kind).defaultUrl();
    }

    private TernMQ open(TernMQBuilder queue) {
        return PatientSends.of(queue.outbox(url()).set("outbox.prefix", prefix).open());
    }

    private TernMQ openWithoutRelay(TernMQBuilder queue) {
        return open(queue.set("outbox.relay", "false"));
    }

    private List<SendReceipt> commit(TernMQ mq, int count, IntFunction<Message> message) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url())) {
            connection.setAutoCommit(false);
            List<SendReceipt> receipts = IntStream.range(0, count)
                    .mapToObj(i -> mq.joining(connection).send(message.apply(i)))
                    .toList();
            connection.commit();
            return receipts;
        }
    }

    private void commit(TernMQ mq, String topic, String text) throws SQLException {
        commit(mq, 1, i -> Message.to(topic).orderingGroup("42").body(text));
    }

    private static List<String> stored(TernMQ mq, String topic) {
        return mq.admin().topic(topic).isEmpty()
                ? List.of()
                : mq.admin()
                        .messages(topic)
                        .browse(MessageSelection.ALL)
                        .sorted(Comparator.comparingLong(ReceivedMessage::offset))
                        .map(ReceivedMessage::text)
                        .toList();
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofSeconds(90));
    }

    private static void awaitStored(TernMQ mq, String topic, List<String> texts) {
        patiently().untilAsserted(() -> assertThat(stored(mq, topic)).isEqualTo(texts));
    }

    private static long lag(TernMQ mq) {
        return mq.admin().outboxLag().orElseThrow().messages();
    }

    private static List<Health.Problem> problems(TernMQ mq, String kind) {
        return mq.admin().problems().stream()
                .filter(each -> each.kind().equals(kind))
                .toList();
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL"})
    void closingRelaysWhatIsDueInSeveralPages(DatabaseKind database) throws SQLException {
        kind = database;
        prefix = "closing_";
        String topic = "invoices-" + kind;
        try (TernMQ observer = SERVER.queue().open()) {
            observer.admin().putTopic(topic, 1);
            long closingNanos;
            try (TernMQ job = open(SERVER.queue())) {
                commit(job, 60, i -> Message.to(topic).orderingGroup("42").body(i + " ".repeat(i % 2 * 150_000)));
                closingNanos = System.nanoTime();
            }
            // On a busy machine, closing may use up its ten seconds. It then leaves the rest to the next relay.
            if (Duration.ofNanos(System.nanoTime() - closingNanos).toSeconds() >= 10) {
                try (var _ = open(SERVER.queue())) {
                    patiently().until(() -> Queries.number(url(), "SELECT count(*) FROM closing_waiting") == 0);
                }
            }

            assertThat(stored(observer, topic))
                    .map(text -> Integer.parseInt(text.strip()))
                    .isEqualTo(IntStream.range(0, 60).boxed().toList());
            assertThat(Queries.number(url(), "SELECT count(*) FROM closing_waiting"))
                    .isZero();
        }
    }

    /** The relay overlaps long pages. Statistics of the full table tempt MySQL to scan it for the last page. */
    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL", "MARIADB"})
    void aBacklogArrivesOnceAndInOrderPastLockedAndUncommittedRows(DatabaseKind database) throws SQLException {
        kind = database;
        prefix = "backlog_";
        String topic = "backlog-" + kind;
        int count = 4_300;
        try (TernMQ sender = openWithoutRelay(SERVER.queue());
                Connection slow = DriverManager.getConnection(url())) {
            sender.admin().putTopic(topic, 1);
            slow.setAutoCommit(false);
            slow.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
            sender.joining(slow).send(Message.to(topic).orderingGroup("42").body("" + count));
            commit(sender, count, i -> Message.to(topic).orderingGroup("42").body("" + i));
            sender.joining(slow).send(Message.to(topic).orderingGroup("42").body("" + (count + 1)));
            Queries.text(slow, "SELECT seq FROM backlog_waiting WHERE seq = 500 FOR UPDATE");
            try (Connection other = DriverManager.getConnection(url());
                    Statement analysis = other.createStatement()) {
                analysis.execute((kind == DatabaseKind.POSTGRESQL ? "ANALYZE" : "ANALYZE TABLE") + " backlog_waiting");
            }

            TernMQ relay = open(SERVER.queue());
            try (relay) {
                patiently()
                        .pollInterval(Duration.ofMillis(500))
                        .until(() -> Queries.number(url(), "SELECT count(*) FROM backlog_waiting"), left -> left == 1);
                slow.commit();
            }

            assertThat(stored(sender, topic))
                    .map(Integer::parseInt)
                    .isEqualTo(IntStream.rangeClosed(0, count + 1).boxed().toList());
            assertThat(Queries.number(url(), "SELECT count(*) FROM backlog_waiting"))
                    .isZero();
        }
    }

    /** Such a page is sent in two rounds. */
    @Test
    void manyKeysWithTwoMessagesKeepTheirOrder() throws SQLException {
        prefix = "backlog_";
        try (TernMQ mq = open(SERVER.queue())) {
            mq.admin().putTopic("pairs", 1);
            commit(
                    mq,
                    120,
                    i -> Message.to("pairs").orderingGroup("key" + i / 2).body("" + i));

            List<String> texts = patiently().until(() -> stored(mq, "pairs"), all -> all.size() == 120);
            for (int i = 0; i < 120; i += 2) {
                assertThat(texts).containsSubsequence("" + i, "" + (i + 1));
            }
        }
    }

    @Test
    void messagesWaitForAnInstanceWithTheirServerAndUser() throws SQLException {
        prefix = "shared_";
        try (TernMQ shop = open(secured("shop", SECRET));
                TernMQ payroll = openWithoutRelay(secured("payroll", SECRET));
                TernMQ elsewhere = openWithoutRelay(SERVER.queue())) {
            commit(payroll, "salaries", "of another user");
            commit(elsewhere, "clicks", "for another server");
            commit(shop, "orders", "own");

            awaitStored(shop, "orders", List.of("own"));
            patiently().until(() -> lag(shop) == 2);
            assertThat(shop.admin().health().status())
                    .as("their instances may be restarting")
                    .isEqualTo(Health.Status.UP);
            DatabaseServer.shared(kind).execute("UPDATE shared_waiting SET due = due - 120000");
            assertThat(shop.admin().health().reasons())
                    .hasSize(2)
                    .allMatch(reason -> reason.contains("no running instance"));
            assertThat(shop.admin().outboxLag().orElseThrow().age()).isGreaterThan(Duration.ofMinutes(1));
            assertThat(problems(shop, "outbox-stranded"))
                    .extracting(Health.Problem::subject)
                    .containsExactlyInAnyOrder("outbox--2", "outbox--3");
            assertThat(problems(payroll, "outbox-backlog")).singleElement().satisfies(backlog -> {
                assertThat(backlog.subject()).as("the sender").isEqualTo("outbox--2");
                assertThat(backlog.remedy()).contains("topic");
            });

            open(SERVER.queue()).close();
            assertThat(stored(elsewhere, "clicks")).containsExactly("for another server");
            assertThat(stored(shop, "salaries")).isEmpty();
            assertThat(stored(shop, "clicks")).isEmpty();
        }
        try (TernMQ shop = open(secured("shop", SECRET).set("outbox.adopt", "outbox--2"))) {
            awaitStored(shop, "salaries", List.of("of another user"));
            assertThat(problems(shop, "outbox-stranded")).isEmpty();
        }
    }

    @Test
    void aChangeOfAddressAndNameStrandsNothingAndKeepsTheOrder() throws SQLException {
        prefix = "moved_";
        TernMQBuilder renamed = RemoteServer.queueAt(SERVER.address().replace("127.0.0.1", "localhost"))
                .set("outbox.name", "shop");
        try (TernMQ before = openWithoutRelay(SERVER.queue());
                TernMQ after = openWithoutRelay(renamed);
                Connection connection = DriverManager.getConnection(url())) {
            commit(before, "moves", "created");
            commit(after, "moves", "paid");
            commit(before, "moves", "shipped");
            connection.setAutoCommit(false);
            ReservedSend timeout =
                    before.joining(connection).reserve(Message.to("moves").delay(Duration.ofHours(1)));
            timeout.send();
            connection.commit();
            patiently().until(() -> lag(after) == 3);

            assertThat(after.recall(timeout.receipt())).isEqualTo(RecallResult.CANCELLED);
            assertThat(Queries.number(url(), "SELECT count(*) FROM moved_waiting"))
                    .isEqualTo(3);
        }
        try (TernMQ mq = open(renamed.set("outbox.relay", "true"))) {
            awaitStored(mq, "moves", List.of("created", "paid", "shipped"));
        }
    }

    @Test
    void anInstanceWithAWrongSecretLeavesTheMessagesToTheOthers() throws SQLException {
        prefix = "secret_";
        try (TernMQ outdated = open(secured("shop", "the-previous-secret-0123456789"))) {
            commit(outdated, "payments", "created");
            patiently()
                    .untilAsserted(() ->
                            assertThat(problems(outdated, "outbox-backlog")).hasSize(1));

            try (TernMQ healthy = open(secured("shop", SECRET))) {
                commit(healthy, "payments", "paid");

                awaitStored(healthy, "payments", List.of("created", "paid"));
                assertThat(problems(healthy, "outbox-rejected")).isEmpty();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void aReadOnlyTopicHoldsOnlyItsOwnMessagesBack(DatabaseKind database) throws SQLException {
        kind = database;
        prefix = "paused_";
        String paused = "paused.点击." + kind;
        try (TernMQ mq = open(SERVER.queue())) {
            mq.admin().putTopic(paused, 1);
            commit(mq, paused, "0");
            awaitStored(mq, paused, List.of("0"));
            mq.admin().configureTopic(paused, topic -> topic.writable(false));
            int count = 2_100; // more than a page
            commit(mq, count, i -> Message.to(paused).orderingGroup("42").body(Integer.toString(i + 1)));
            commit(mq, "flowing-" + kind, "order");

            awaitStored(mq, "flowing-" + kind, List.of("order"));
            patiently()
                    .untilAsserted(() -> assertThat(problems(mq, "outbox-backlog"))
                            .singleElement()
                            .extracting(Health.Problem::detail)
                            .asString()
                            .startsWith("outbox: " + count + " messages wait"));

            mq.admin().configureTopic(paused, topic -> topic.writable(true));
            awaitStored(
                    mq,
                    paused,
                    IntStream.rangeClosed(0, count).mapToObj(Integer::toString).toList());
            patiently().until(() -> problems(mq, "outbox-backlog").isEmpty());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void aDelayedMessageIsEitherCancelledOrRelayed(DatabaseKind database) throws SQLException {
        kind = database;
        prefix = "paused_";
        String topic = "timeouts-" + kind;
        try (TernMQ mq = open(SERVER.queue());
                Connection cancelling = DriverManager.getConnection(url())) {
            cancelling.setAutoCommit(false);
            List<SendReceipt> sent =
                    commit(mq, 2, i -> Message.to(topic).body("timeout " + i).delay(Duration.ofHours(1)));
            commit(mq, 1, i -> Message.to(topic).body("soon").delay(Duration.ofMillis(50)))
                    .forEach(soon -> {
                        awaitStored(mq, topic, List.of("soon"));
                        assertThat(mq.recall(soon)).isEqualTo(RecallResult.DELIVERED);
                        assertThat(mq.joining(cancelling).recall(soon)).isEqualTo(RecallResult.DELIVERED);
                    });
            assertThat(mq.joining(cancelling).recall(sent.get(0))).isEqualTo(RecallResult.CANCELLED);
            cancelling.commit();
            DatabaseServer.shared(kind).execute("UPDATE paused_waiting SET due = due - 3600000 WHERE half IS NULL");

            awaitStored(mq, topic, List.of("soon", "timeout 1"));
        }
    }

    /** Release 0.3 is a plain database queue on the outbox's tables, with an ordered consumer of the outbox's topic. */
    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void theBacklogThatRelease3LeftInTheLogComesFirst(DatabaseKind database) throws SQLException {
        kind = database;
        prefix = "released_";
        String topic = "upgraded-" + kind;
        List<String> expected = new ArrayList<>();
        try (TernMQ sender = openWithoutRelay(SERVER.queue())) {
            try (TernMQ released = DatabaseQueue.of(kind, prefix).open();
                    Receiver relay =
                            released.receiver("outbox", "outbox").unordered().open()) {
                commit(sender, 200, i -> Message.to(topic).orderingGroup("42").body(Integer.toString(i)));
                patiently().until(() -> Queries.number(url(), "SELECT count(*) FROM released_waiting") == 0);
                List<Lease> received = new ArrayList<>();
                patiently()
                        .until(() -> received.addAll(relay.receive(3 - received.size(), Duration.ofMinutes(5)))
                                && received.size() == 3);
                received.get(1).ack();
            }
            IntStream.range(0, 200).filter(i -> i != 1).forEach(i -> expected.add(Integer.toString(i)));
            commit(sender, topic, "after the upgrade");
            expected.add("after the upgrade");
            assertThat(lag(sender)).isEqualTo(expected.size());
        }

        try (TernMQ mq = open(SERVER.queue())) {
            awaitStored(mq, topic, expected);
            patiently().until(() -> lag(mq) == 0);
        }
    }

    /** A key's messages go as a list, and those of different keys share requests. */
    @Test
    void aMessageKeepsTheTimeOfItsSend() throws SQLException {
        prefix = "times_";
        try (TernMQ sender = openWithoutRelay(SERVER.queue())) {
            sender.admin().putTopic("times", 2);
            commit(sender, 100, i -> Message.to("times").orderingGroup("key" + Math.min(i, 90)));
            DatabaseServer.shared(kind).execute("UPDATE times_waiting SET sent_at = 1000000 + seq");

            open(SERVER.queue()).close();

            assertThat(sender.admin().messages("times").browse(MessageSelection.ALL))
                    .map(message -> message.sentAt().toEpochMilli() - 1_000_000)
                    .containsExactlyInAnyOrderElementsOf(
                            LongStream.rangeClosed(1, 100).boxed().toList());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void rejectedAndDelayedMessagesAreListedRetriedAndCancelled(DatabaseKind database) throws SQLException {
        kind = database;
        prefix = "paused_";
        String topic = "价格." + kind;
        try (TernMQ mq = open(SERVER.queue())) {
            mq.admin().putTopic(topic, 1, Map.of("cleanup.policy", "COMPACTION")); // rejects a message without a key
            Message price = Message.to(topic).orderingGroup("42").property("shop", "north");
            commit(mq, 3, i -> price.id("rejected" + i).body("x".repeat(i * 3_000)));
            List<SendReceipt> delayed =
                    commit(mq, 2, i -> price.id("delayed" + i).body("later").delay(Duration.ofHours(2 - i)));
            OutboxMessages outbox = mq.admin().outbox();
            patiently().until(() -> outbox.rejectedCount() == 3);

            assertThat(outbox.rejected(2)).map(OutboxMessages.Entry::truncated).containsExactly(true, false);
            assertThat(outbox.rejected(10)).allSatisfy(entry -> {
                assertThat(entry.failure().orElseThrow()).contains("key");
                assertThat(entry.message().topic()).isEqualTo(topic);
                assertThat(entry.message().orderingGroup()).contains("42");
                assertThat(entry.message().properties()).isEqualTo(Map.of("shop", "north"));
            });
            assertThat(outbox.delayedCount()).isEqualTo(2);
            assertThat(outbox.delayed(10)).map(entry -> entry.message().id()).containsExactly("delayed1", "delayed0");

            mq.admin().deleteTopic(topic);
            mq.admin().putTopic(topic, 1);
            assertThat(List.of(outbox.cancel("rejected1"), outbox.cancel("delayed0")))
                    .containsOnly(true);
            assertThat(List.of(outbox.cancel("rejected1"), outbox.retry("rejected1"), outbox.retry("delayed0")))
                    .containsOnly(false);
            assertThat(mq.recall(delayed.get(0))).isEqualTo(RecallResult.CANCELLED);
            assertThat(List.of(outbox.retry("rejected0"), outbox.retry("delayed1")))
                    .containsOnly(true);
            awaitStored(mq, topic, List.of("", "later"));

            assertThat(problems(mq, "outbox-rejected")).hasSize(1);
            assertThat(outbox.cancelRejected()).isEqualTo(1);
            assertThat(problems(mq, "outbox-rejected")).isEmpty();
            assertThat(outbox.retryRejected()).isZero();
            assertThat(outbox.delayed(10)).isEmpty();
        }
    }

    @Test
    void messagesOfRelease3UnderAnotherNameAreAProblem() throws SQLException {
        prefix = "renamed_";
        try (TernMQ released = openWithoutRelay(SERVER.queue().set("outbox.name", "old"))) {
            commit(released, "renamed", "left behind");
        }
        DatabaseServer.shared(kind).execute("DELETE FROM renamed_entry"); // release 0.3 records no senders
        DatabaseServer.shared(kind).execute("UPDATE renamed_waiting SET due = due - 120000");

        try (TernMQ mq = open(SERVER.queue())) {
            assertThat(problems(mq, "outbox-stranded"))
                    .extracting(Health.Problem::subject)
                    .containsExactly("old");

            DatabaseServer.shared(kind)
                    .execute("INSERT INTO renamed_process VALUES ('shop+0123456789a', " + Long.MAX_VALUE + ", '')");
            assertThat(problems(mq, "mixed-versions")).hasSize(1);
            DatabaseServer.shared(kind).execute("DELETE FROM renamed_process");
        }
        try (TernMQ mq = open(SERVER.queue().set("outbox.adopt", "old"))) {
            awaitStored(mq, "renamed", List.of("left behind"));
        }
    }

    @Test
    void aRowOfALaterReleaseWaitsWithTheRestOfItsKey() throws SQLException {
        prefix = "later_";
        try (TernMQ sender = openWithoutRelay(SERVER.queue())) {
            sender.admin().putTopic("later", 1);
            commit(
                    sender,
                    4,
                    i -> Message.to("later")
                            .id("m" + i)
                            .orderingGroup(i < 3 ? "42" : "43")
                            .body("" + i));
        }
        DatabaseServer.shared(kind)
                .execute("UPDATE later_waiting SET half = 'outbox relay 99',"
                        + " props = '{\"outbox.format\":\"99\",' || substr(props, 2) WHERE id = 'm1'");
        try (TernMQ mq = open(SERVER.queue())) {
            patiently()
                    .untilAsserted(() -> assertThat(mq.admin().health().reasons())
                            .singleElement()
                            .asString()
                            .contains("2 messages wait", "outbox.format: 99", "newer TernMQ"));
            assertThat(stored(mq, "later")).containsExactlyInAnyOrder("0", "3");
        }
        assertThat(Queries.number(url(), "SELECT count(*) FROM later_waiting WHERE half = 'outbox relay 99'"))
                .isOne();
    }

    @Test
    void theRejectedMessagesOfASenderThatHasGoneStayInTheHealth() throws SQLException {
        prefix = "later_rejected_";
        try (TernMQ before = open(SERVER.queue())) {
            before.admin().putTopic("keyless", 1, Map.of("cleanup.policy", "COMPACTION"));
            commit(before, "keyless", "rejected");
        }
        try (TernMQ after = open(secured("shop", SECRET))) {
            assertThat(problems(after, "outbox-rejected")).singleElement().satisfies(problem -> {
                assertThat(problem.subject()).isEqualTo("outbox");
                assertThat(problem.remedy()).contains("--sender outbox");
            });
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void anOutboxSurvivesATestSuiteThatEmptiesItsTables(DatabaseKind database) throws SQLException {
        kind = database;
        prefix = "emptied_";
        String topic = "emptied-" + kind;
        String[] truncates = Stream.of("chore", "claim", "entry", "grp", "logs", "part", "topic", "version", "waiting")
                .map(table -> "TRUNCATE " + prefix + table)
                .toArray(String[]::new);
        openWithoutRelay(SERVER.queue().credentials(new Credentials("first", SECRET)))
                .close();
        try (TernMQ observer = SERVER.queue().open()) {
            observer.admin().putTopic(topic, 1);
            try (TernMQ mq = open(SERVER.queue())) {
                DatabaseServer.shared(kind).execute(truncates);
                commit(mq, topic, "while running");
                awaitStored(mq, topic, List.of("while running"));
                DatabaseServer.shared(kind).execute(truncates);
                commit(mq, topic, "before closing");
            }
            DatabaseServer.shared(kind).execute(truncates);
            try (TernMQ mq = open(SERVER.queue())) {
                commit(mq, topic, "after a start");
            }

            assertThat(stored(observer, topic)).containsExactly("while running", "before closing", "after a start");
        }
    }

    @Test
    void anInvalidRelaySettingIsNamed() {
        assertThatThrownBy(() -> open(SERVER.queue().set("outbox.relay", "no")))
                .hasMessage("outbox.relay: 'no' (expected: true or false)");
    }
}
