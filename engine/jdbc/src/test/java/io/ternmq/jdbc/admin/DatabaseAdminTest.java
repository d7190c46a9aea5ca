package io.ternmq.jdbc.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.ternmq.AllocationStrategies;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.Receiver;
import io.ternmq.Retry;
import io.ternmq.TernMQ;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Capability;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageQuery.Filter;
import io.ternmq.admin.MessageTrace;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.Page;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.engine.ReadRequest;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.runtime.EngineMQ;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What only a database has. The contract suite covers what it shares with a server. */
class DatabaseAdminTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private DatabaseServer server;
    private TernMQ mq;
    private ServerAdmin admin;

    private void open(DatabaseKind kind, String prefix, int partitions) {
        server = DatabaseServer.shared(kind);
        mq = TernMQ.at(server.url())
                .set("prefix", prefix)
                .set("beat", "1s")
                .set("poll", "20ms")
                .open();
        admin = EngineMQ.engineOf(mq).serverAdmin();
        mq.admin().putTopic("orders", partitions);
    }

    @AfterEach
    void close() {
        if (mq != null) {
            mq.close();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB", "MYSQL"})
    void concurrentTopicCreationSucceedsInOnlyOneProcess(DatabaseKind kind) {
        open(kind, "race_", 1);
        try (TernMQ other = TernMQ.at(server.url()).set("prefix", "race_").open()) {
            for (int round = 0; round < 20; round++) {
                String name = "raced" + round;
                var gate = new Phaser(2);
                var first = create(admin, name, 2, gate);
                var second = create(EngineMQ.engineOf(other).serverAdmin(), name, 3, gate);

                List<String> results = List.of(first.join(), second.join());

                var stored = admin.topics().settings(name);
                assertThat(results)
                        .containsExactlyInAnyOrder(
                                "created " + stored.writeQueues(),
                                "name: " + name + " (expected: one that does not exist yet)");
                assertThat(stored.readQueues()).isEqualTo(stored.writeQueues());
            }
        }
    }

    private static CompletableFuture<String> create(ServerAdmin on, String name, int partitions, Phaser gate) {
        return CompletableFuture.supplyAsync(
                () -> {
                    gate.arriveAndAwaitAdvance();
                    try {
                        var change = new TopicAdmin.Change(partitions, null, null, null, null, null);
                        return "created " + on.topics().create(name, change).partitions();
                    } catch (AdminException rejected) {
                        return rejected.getMessage();
                    }
                },
                task -> new Thread(task).start());
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB", "MYSQL"})
    void aSendKeepsThePartitionCountOfATopicThatAnotherProcessIsCreating(DatabaseKind kind) throws SQLException {
        open(kind, "half_", 1);
        try (Connection connection = DriverManager.getConnection(server.url());
                Statement statement = connection.createStatement()) {
            statement.execute("INSERT INTO half_topic (name, partitions) VALUES ('payments', 3)");
        }

        mq.send(Message.to("payments").body("first"));

        assertThat(admin.topics().settings("payments"))
                .extracting("readQueues", "writeQueues")
                .containsExactly(3, 3);
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB", "MYSQL"})
    void aBlockedKeysErrorReachesOtherProcessesAndIsDeletedWithItsGroupOrTopic(DatabaseKind kind) throws SQLException {
        open(kind, "blocked_", 1);
        Stream.of("a", "b", "a", "b")
                .forEach(key -> mq.send(Message.to("orders").orderingGroup(key).body(key)));
        try (TernMQ other = TernMQ.at(server.url()).set("prefix", "blocked_").open()) {
            for (String group : List.of("billing", "shipping")) {
                other.consumer(group)
                        .ordered()
                        .retry(Retry.every(Duration.ofHours(1)))
                        .on("orders", order -> {
                            throw new IllegalStateException("账户\n" + order.text());
                        })
                        .start();
                await().atMost(PATIENCE)
                        .untilAsserted(() -> assertThat(admin.offsets().blockedKeys(group, 9))
                                .hasSize(2)
                                .allSatisfy(key -> assertThat(key.failure()).endsWith("账户 " + key.orderingKey())));
            }
        }

        mq.admin().deleteGroup("billing");
        assertThat(failureRowCount()).isOne();
        mq.admin().deleteTopic("orders");
        assertThat(failureRowCount()).isZero();
    }

    private int failureRowCount() throws SQLException {
        try (Connection connection = DriverManager.getConnection(server.url());
                Statement statement = connection.createStatement();
                var rows = statement.executeQuery("SELECT count(*) FROM blocked_entry WHERE space = 'failure'")) {
            rows.next();
            return rows.getInt(1);
        }
    }

    private record Row(int partition, long offset, long storedMs, String id, String tag) {}

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void randomQueriesOverSeveralLogTablesMatchAModel(DatabaseKind kind) {
        open(kind, "scan_", 3);
        Random random = new Random(33);
        List<Row> rows = fillThreeLogTables(kind, random);
        mq.close(); // it remembers where the last hour began, and the rows are backdated
        open(kind, "scan_", 3);
        for (int round = 0; round < 40; round++) {
            boolean newestFirst = random.nextBoolean();
            Integer partition = random.nextBoolean() ? null : random.nextInt(3);
            Long offset = partition == null || random.nextBoolean() ? null : Long.valueOf(random.nextInt(70));
            long fromMs = random.nextInt(120);
            long toMs = fromMs + random.nextInt(200);
            String tag = random.nextBoolean() ? null : "rare";
            int limit = 1 + random.nextInt(40);
            var query = new MessageQuery(
                    "orders",
                    partition,
                    newestFirst,
                    Instant.ofEpochMilli(fromMs),
                    Instant.ofEpochMilli(toMs),
                    offset,
                    new Filter(tag, null, null),
                    100);
            Comparator<Row> order = Comparator.comparingLong(Row::storedMs);

            assertThat(Page.all(page -> admin.messages().browse(query, new Page.Request(page.after(), limit))))
                    .as("%s in pages of %d", query, limit)
                    .extracting(message -> new String(message.body(), UTF_8))
                    .containsExactlyElementsOf(rows.stream()
                            .filter(row -> row.storedMs >= fromMs && row.storedMs < toMs)
                            .filter(row -> partition == null || row.partition == partition)
                            .filter(row ->
                                    offset == null || (newestFirst ? row.offset <= offset : row.offset >= offset))
                            .filter(row -> tag == null || row.tag.equals(tag))
                            .sorted(newestFirst ? order.reversed() : order)
                            .map(Row::id)
                            .toList());
            Row sought = rows.get(random.nextInt(rows.size()));
            assertThat(admin.messages().get("orders", sought.id))
                    .extracting("partition", "offset")
                    .containsExactly(sought.partition, sought.offset);
        }
        assertThat(admin.messages().byKey("orders", "all", 1_000, 0)).hasSameSizeAs(rows);
        assertThat(admin.topics().get("orders"))
                .extracting("messages", "sentLastHour")
                .containsExactly((long) rows.size(), 0L);
    }

    /** The last partition has nothing in the second table. */
    private List<Row> fillThreeLogTables(DatabaseKind kind, Random random) {
        List<Row> rows = new ArrayList<>();
        long[] ends = new long[3];
        List<String> statements = new ArrayList<>();
        for (int log = 0; log < 3; log++) {
            for (int i = 0; i < 60; i++) {
                int partition = random.nextInt(log == 1 ? 2 : 3);
                Row row = new Row(
                        partition,
                        ends[partition]++,
                        rows.size(),
                        "m" + rows.size(),
                        random.nextInt(9) == 0 ? "rare" : "usual");
                rows.add(row);
                statements.add(
                        "INSERT INTO scan_log_%d SELECT id, %d, '%s', 0, %d, '{\"TAGS\":\"%s\",\"KEYS\":\"all\"}', '%3$s' FROM scan_part WHERE no = %d"
                                .formatted(log, row.offset, row.id, row.storedMs, row.tag, partition));
            }
            for (int no = 0; no < 3; no++) {
                statements.add("UPDATE scan_part SET earlier = ltrim(concat(earlier, ' ', log, ':', first)), first = "
                        + ends[no] + (kind.isPostgres() ? "" : ", next = " + ends[no]) + ", log = " + (log + 1)
                        + " WHERE no = " + no);
            }
        }
        server.execute(statements.toArray(String[]::new));
        return rows;
    }

    @Tag("soak")
    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void scansOfALargeTopicStopAtTheirLimitsAndSaySo(DatabaseKind kind) {
        open(kind, "large_", 1);
        String numbers = kind.isPostgres() ? "generate_series(0, 1099999) seq" : "seq_0_to_1099999";
        server.execute(
                "INSERT INTO large_log_0 SELECT id, seq, concat('m', seq), 0, seq, concat('{\"KEYS\":\"k', seq, '\"}'), 'x' FROM large_part, "
                        + numbers,
                kind.isPostgres() ? "ANALYZE large_log_0" : "UPDATE large_part SET next = 1100000");

        assertThat(admin.messages().byKey("orders", "k100000", 5, 0))
                .extracting(MessageView::id)
                .containsExactly("m100000");
        assertRejected(
                "unknown-message",
                "at most 1000000 messages",
                () -> admin.messages().get("orders", "m99999"));
        assertRejected(
                "unknown-message",
                "at most 1000000 messages",
                () -> admin.messages().byKey("orders", "k99999", 5, 0));
        assertThat(admin.messages().get("orders", "orders/database/0/7").id()).isEqualTo("m7");
        var query = new MessageQuery("orders", null, false, null, null, null, new Filter(null, null, "absent"), 0);
        Page<MessageView> page = admin.messages().browse(query, Page.Request.first(10));
        assertThat(page.items()).isEmpty();
        assertThat(page.next()).matches("\\d+-20\\d{3}");
    }

    @Test
    void aPausedGroupReceivesNothingAndAnOrderedOneKeepsTheOrder() {
        open(DatabaseKind.POSTGRESQL, "pause_", 1);
        try (Receiver receiver = mq.receiver("billing", "orders").open()) {
            admin.groups().put("billing", new GroupAdmin.Change(false, null, true, null, null, null));
            Stream.of("first", "second")
                    .forEach(body ->
                            mq.send(Message.to("orders").orderingGroup("42").body(body)));
            assertThat(receiver.receive(1, MINUTE, Duration.ofMillis(300))).isEmpty();

            admin.groups().put("billing", new GroupAdmin.Change(true, null, null, null, null, null));
            Lease first = receiver.receive(1, MINUTE, PATIENCE).get(0);
            assertThat(receiver.receive(1, MINUTE, Duration.ofMillis(300))).isEmpty();
            first.ack();
            assertThat(receiver.receive(1, MINUTE, PATIENCE).get(0).message().text())
                    .isEqualTo("second");
        }
    }

    @Test
    void aPausedGroupReadsNothingByOffsetUntilAnotherProcessResumesIt() {
        open(DatabaseKind.POSTGRESQL, "resume_", 1);
        admin.groups().put("billing", new GroupAdmin.Change(false, null, null, null, null, null));
        Partition partition = mq.send(Message.to("orders").body("x")).partition();
        var read = new ReadRequest("billing", partition, 0, io.ternmq.Filter.all(), 1, Duration.ofMillis(100));
        assertThat(EngineMQ.engineOf(mq).read(read).join().messages()).isEmpty();

        try (TernMQ other = TernMQ.at(server.url()).set("prefix", "resume_").open()) {
            EngineMQ.engineOf(other)
                    .serverAdmin()
                    .groups()
                    .put("billing", new GroupAdmin.Change(true, null, null, null, null, null));
        }
        assertThat(EngineMQ.engineOf(mq).read(read).join().messages()).hasSize(1);
    }

    @Test
    void aRetryPassesConsumersOfOtherGroupsThatReadByOffset() {
        open(DatabaseKind.POSTGRESQL, "offsets_", 1);
        List<String> mails = new CopyOnWriteArrayList<>();
        List<String> bills = new CopyOnWriteArrayList<>();
        mq.consumer("mailer")
                .allocate(AllocationStrategies.average())
                .on("orders", order -> mails.add(order.text()))
                .start();
        mq.consumer("billing")
                .allocate(AllocationStrategies.average())
                .retry(Retry.every(Duration.ofMillis(10)).attempts(2))
                .on("orders", order -> bills.add(Integer.valueOf(order.text()).toString()))
                .start();
        String id = mq.send(Message.to("orders").body("wrong")).id();
        await().atMost(PATIENCE)
                .until(() -> !admin.deadLetters().summaries().isEmpty()
                        && admin.topics().groups("orders").size() == 2);
        assertThat(admin.messages().trace("orders", id).groups().get(0))
                .extracting("group", "standing", "attempts")
                .containsExactly("billing", MessageTrace.Standing.DEAD, 2);

        admin.deadLetters().retry("billing", id, new MessageAdmin.Edit(null, "1".getBytes(UTF_8), null));
        await().atMost(PATIENCE).until(() -> bills.contains("1"));
        mq.send(Message.to("orders").body("2"));
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(admin.groups()
                                .list("", GroupAdmin.Sort.NAME, Page.Request.first(2))
                                .items())
                        .extracting(GroupView::lagMessages)
                        .containsExactly(0L, 0L));
        assertThat(mails).containsExactly("wrong", "2");
        assertThat(admin.messages().trace("orders", id).groups())
                .extracting("group", "standing")
                .containsExactly(
                        tuple("billing", MessageTrace.Standing.DONE), tuple("mailer", MessageTrace.Standing.DONE));
    }

    @Test
    void unsupportedOperationIsRejectedByNameAndChangesNothing() {
        open(DatabaseKind.POSTGRESQL, "lacks_", 1);
        assertThat(admin.capabilities()).doesNotContain(Capability.SETTINGS, Capability.ACCOUNTS, Capability.HISTORY);
        assertRejected("unsupported", "accounts", () -> admin.accounts().list());
        assertRejected(
                "unsupported",
                "the database's own backup applies",
                () -> admin.backups().start());
        assertRejected(
                "unsupported",
                "compacted: true",
                () -> admin.topics().put("other", new TopicAdmin.Change(1, null, true, null, null, null)));
        assertRejected(
                "illegal",
                "-5 (expected: milliseconds",
                () -> admin.groups()
                        .put(
                                "other",
                                new GroupAdmin.Change(
                                        null, null, null, null, GroupAdmin.Backoff.of(List.of(-5L)), null)));

        assertThat(mq.admin().topics()).containsExactly("orders");
        assertThat(mq.admin().groups()).isEmpty();

        String id = mq.send(Message.to("orders").body("x")).id();
        try (Receiver receiver = mq.receiver("billing", "orders").open()) {
            receiver.receive(1, MINUTE, PATIENCE).get(0).deadLetter();
        }
        assertRejected("illegal", "NUL", () -> admin.messages().get("orders", "a\0b"));
        assertRejected(
                "illegal",
                "RETRY_TOPIC",
                () -> admin.deadLetters()
                        .retry("billing", id, new MessageAdmin.Edit(null, null, Map.of("RETRY_TOPIC", "other"))));
        assertThat(admin.deadLetters().summaries()).containsExactly(new DeadLetterAdmin.Summary("billing", 1, 1));

        mq.close();
        assertThat(admin.monitor().health().status()).isEqualTo(MonitorAdmin.Status.DOWN);
        assertThat(admin.monitor().reading(Set.of()).damage().value()).isEqualTo(Long.MAX_VALUE);
        assertThatExceptionOfType(AdminException.class)
                .isThrownBy(() -> admin.topics().get("orders"))
                .extracting(AdminException::kind)
                .isEqualTo(AdminException.Kind.UNAVAILABLE);
    }

    private static void assertRejected(String code, String detail, ThrowingCallable call) {
        assertThatExceptionOfType(AdminException.class)
                .isThrownBy(call)
                .withMessageContaining(detail)
                .extracting(AdminException::code)
                .isEqualTo(code);
    }
}
