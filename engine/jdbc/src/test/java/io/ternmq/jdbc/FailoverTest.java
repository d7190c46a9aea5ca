package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.BusyException;
import io.ternmq.LeaseLostException;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.Reader;
import io.ternmq.RecallResult;
import io.ternmq.ReceivedMessage;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.jdbc.outbox.OutboxSettings;
import io.ternmq.jdbc.retention.RetentionRows;
import io.ternmq.jdbc.retention.TopicExpiry;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Queries;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.MySqlDialect;
import io.ternmq.jdbc.sql.PostgresDialect;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.spi.Address;
import io.ternmq.spi.OpenOptions;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A failover to a standby that lacks the last commits, or has another clock. Most tests exchange a table's rows at a
 * chosen statement. To a running process, that is a failover behind a proxy: no connection breaks.
 */
@Tag("slow")
class FailoverTest {

    private static final SqlProxy.Interceptor NO_FAULT = (sql, execution) -> execution.run();
    private static final long HOUR_MS = Duration.ofHours(1).toMillis();

    /** The relay deletes so many rows as a range, and reads the next page while it sends them. */
    private static final int LONG_PAGE = 210;

    private static final Duration RETENTION = Duration.ofDays(7);

    private DatabaseKind kind = DatabaseKind.POSTGRESQL;
    private String url = "";
    private String prefix = "";

    private interface Fault {
        void run() throws SQLException;
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB", "MYSQL"})
    void theRelaySendsTheRowsThatReuseTheNumbersOfRelayedOnes(DatabaseKind database) throws SQLException {
        use(database, "fo_reuse_");
        List<String> lost = texts("lost", LONG_PAGE);
        List<String> later = texts("new", LONG_PAGE + 10);
        for (String statement : List.of("DELETE (w )?FROM .*waiting", "ORDER BY due, seq LIMIT \\?")) {
            try (TernMQ mq = outbox(false, NO_FAULT, NO_FAULT)) {
                mq.admin().deleteTopic("orders");
                execute(kind.isPostgres() ? "TRUNCATE $waiting RESTART IDENTITY" : "TRUNCATE $waiting");
                commit(mq, later);
                giveRowsToStandby();
                commit(mq, lost);
            }
            int nth = statement.startsWith("DELETE") ? 1 : 2;

            try (TernMQ mq = outbox(true, before(nth, statement, this::promote), NO_FAULT)) {
                awaitStored(mq, concat(lost, later));
            }
        }
    }

    @Test
    void theRelayRepeatsAKeysLaterMessagesAfterThoseWhoseDeletionWasLost() throws SQLException {
        use(DatabaseKind.POSTGRESQL, "fo_again_");
        try (TernMQ mq = outbox(false, NO_FAULT, NO_FAULT)) {
            commit(mq, List.of("created", "paid"));
            giveRowsToStandby();
        }
        try (TernMQ mq = outbox(true, NO_FAULT, before(2, "target_append", this::promote))) {
            execute("INSERT INTO $waiting SELECT * FROM $standby WHERE seq = 1");
            awaitStored(mq, List.of("created"));
            execute("INSERT INTO $waiting SELECT * FROM $standby WHERE seq = 2");

            awaitStored(mq, List.of("created", "paid", "created", "paid"));
        }
    }

    @Test
    void aRejectedMessageWhoseDeadLetterWasLostIsKept() throws SQLException {
        use(DatabaseKind.POSTGRESQL, "fo_dead_");
        try (TernMQ mq = outbox(true, after(1, "fo_dead_append", () -> execute("DELETE FROM $log_0")), NO_FAULT);
                Connection connection = DriverManager.getConnection(url)) {
            connection.setAutoCommit(false);
            var _ = mq.joining(connection).recall("orders", "no server takes this handle");
            connection.commit();

            patiently().until(() -> waiting() == 0);
            assertThat(mq.admin().outbox().rejectedCount()).isOne();
        }
    }

    @ParameterizedTest
    @CsvSource({"POSTGRESQL, postgresql", "MARIADB, mariadb", "MYSQL, mysql", "MYSQL, mariadb"})
    void theMoverReadsAgainIfOtherRowsHaveTheNumbersOfItsPage(DatabaseKind database, String driver)
            throws SQLException {
        use(database, "fo_" + driver + "_"); // MariaDB's driver on MySQL calls the stored procedure
        url = url.replaceFirst("jdbc:\\w+", "jdbc:" + driver)
                + (kind == DatabaseKind.MYSQL && driver.equals("mariadb") ? "&sslMode=disable" : "");
        try (TernMQ mq = sender()) {
            mq.admin().putTopic("orders", 1);
            mq.admin().putTopic("others", 1);
            commit(mq, List.of("new"));
            giveRowsToStandby();
            commit(mq, List.of(Message.to("others").body("lost")), "");
        }

        try (TernMQ mq = queue(after(1, "ORDER BY w.due, w.seq LIMIT", this::promote))) {
            awaitStored(mq, List.of("new"));
            mq.send(Message.to("orders").body("next"));
            awaitStored(mq, List.of("new", "next"));
            assertThat(mq.admin().topic("others").orElseThrow().messages()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({"POSTGRESQL, true", "POSTGRESQL, false", "MARIADB, true", "MARIADB, false", "MYSQL, true"})
    void aKeyKeepsItsOrderWhenTheClockStepsBack(DatabaseKind database, boolean isOutbox) throws SQLException {
        use(database, "fo_" + isOutbox + "_");
        try (TernMQ mq = isOutbox ? outbox(true, NO_FAULT, NO_FAULT) : queue(NO_FAULT)) {
            mq.admin().putTopic("orders", 1);
            List<String> sent = new ArrayList<>();
            // The messages from before the step are not due yet, are in the same page, or are beyond a full page.
            for (int[] round : new int[][] {{3, 1, 0}, {3, 0, -1}, {isOutbox ? 3 : 600, 0, -1}}) {
                List<String> earlier = texts("earlier " + sent.size(), 3);
                List<String> texts = concat(earlier, texts("later " + sent.size(), round[0]));
                String isEarlier = (kind.isPostgres() ? "encode(body, 'escape')" : "body") + " LIKE 'earlier%'";
                commit(
                        mq,
                        texts.stream()
                                .map(text -> Message.to("orders").key("42").body(text))
                                .toList(),
                        "UPDATE %swaiting SET due = due + CASE WHEN %s THEN %d ELSE %d END"
                                .formatted(prefix, isEarlier, round[1] * HOUR_MS, round[2] * HOUR_MS));
                sent.addAll(texts);

                awaitStored(mq, sent);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"POSTGRESQL, true", "MARIADB, false", "MYSQL, true"})
    void messagesFromBeforeAStepBackDoNotWaitForTheClock(DatabaseKind database, boolean isOutbox) throws SQLException {
        use(database, "fo_wait_");
        try (TernMQ mq = isOutbox ? outbox(false, NO_FAULT, NO_FAULT) : sender()) {
            commit(mq, texts("earlier", 3));
        }
        execute("UPDATE $waiting SET due = due + " + HOUR_MS);

        try (TernMQ mq = isOutbox ? outbox(true, NO_FAULT, NO_FAULT) : queue(NO_FAULT)) {
            awaitStored(mq, texts("earlier", 3));
        }
    }

    @Test
    void aReaderFindsTheNewMessagesOfAPrimaryWhoseClockIsBehind() {
        use(DatabaseKind.POSTGRESQL, "fo_behind_");
        try (TernMQ mq = queue(NO_FAULT)) {
            mq.admin().putTopic("orders", 1);
            texts("lost", 3).forEach(text -> mq.send(Message.to("orders").body(text)));
            try (Reader reader = mq.reader("orders").startAt(StartAt.EARLIEST).open()) {
                assertThat(reader.read(10, Delivered.TIMEOUT)).hasSize(3);

                execute("DELETE FROM $log_0");
                shiftClock(-HOUR_MS);
                texts("new", 5).forEach(text -> mq.send(Message.to("orders").body(text)));

                List<String> read = new ArrayList<>();
                patiently().until(() -> {
                    reader.read(10, Duration.ZERO).forEach(message -> read.add(message.text()));
                    return read.contains("new 4");
                });
                assertThat(read).isEqualTo(texts("new", 5));
            }
        }
    }

    @Test
    void aSendThatSurvivedIsFoundOnAPrimaryWhoseClockIsAhead() {
        use(DatabaseKind.POSTGRESQL, "fo_ahead_");
        try (TernMQ mq = queue(after(1, "fo_ahead_append", () -> {
            shiftClock(HOUR_MS);
            throw new SQLException("the primary has died", "08006");
        }))) {
            mq.send(Message.to("orders").body("paid"));

            assertThat(stored(mq)).containsExactly("paid");
        }
    }

    @Test
    void theHandleOfALostMessageIsNotBlockedByTheRowThatHasItsNumber() throws SQLException {
        use(DatabaseKind.POSTGRESQL, "fo_recall_");
        try (TernMQ mq = queue(NO_FAULT);
                Connection connection = DriverManager.getConnection(url)) {
            String lost = mq.send(Message.to("orders").delay(Duration.ofHours(1)))
                    .recallHandle()
                    .orElseThrow();
            execute("UPDATE $waiting SET id = 'another'");
            connection.setAutoCommit(false);

            assertThat(mq.joining(connection).recall("orders", lost)).isEqualTo(RecallResult.CANCELLED);
            connection.commit();
            assertThat(waiting()).isOne();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void aLargeBodyIsNotReadFromTheRowThatReusesItsNumber(DatabaseKind database) throws SQLException {
        use(database, "fo_large_");
        String padding = ".".repeat(10_000);
        try (TernMQ mq = outbox(false, NO_FAULT, NO_FAULT)) {
            commit(mq, List.of("delayed" + padding, "new"));
            execute("UPDATE $waiting SET asked = 0, due = due + " + HOUR_MS + " WHERE seq = 1");
            giveRowsToStandby();
            commit(mq, List.of("lost" + padding));
        }

        try (TernMQ mq = outbox(true, after(1, "ORDER BY due, seq LIMIT \\?", this::promote), NO_FAULT)) {
            patiently().until(() -> stored(mq).contains("new"));
            assertThat(stored(mq)).containsExactly("new");
        }
    }

    @Test
    void aTransactionCheckDoesNotDelayTheMessageThatHasItsNumber() throws SQLException {
        use(DatabaseKind.POSTGRESQL, "fo_check_");
        try (TernMQ mq = sender()) {
            commit(mq, texts("half", 2));
        }
        execute("UPDATE $waiting SET half = 'shop', asked = 0, due = seq");
        List<String> checked = new CopyOnWriteArrayList<>();
        Fault failover = () -> execute("UPDATE $waiting SET id = 'another', half = NULL, body = 'new' WHERE seq = 1");

        try (TernMQ mq = TernMQ.at("jdbc:")
                .using(new SqlProxy(url)
                        .intercepting(before(1, "SET asked = asked", failover))
                        .dataSource())
                .set("prefix", prefix)
                .set("poll", "20ms")
                .transactions("shop", message -> checked.add(message.text()) ? Decision.ROLLBACK : Decision.UNKNOWN)
                .open()) {
            patiently().until(() -> !checked.isEmpty());
            assertThat(checked).containsExactly("half 1");
            awaitStored(mq, List.of("new"));
        }
    }

    @Test
    void cancellingALostDeadLetterDoesNotResolveTheOneAtItsOffset() throws SQLException {
        use(DatabaseKind.POSTGRESQL, "fo_mark_");
        try (TernMQ mq = outbox(true, NO_FAULT, NO_FAULT);
                Connection connection = DriverManager.getConnection(url)) {
            connection.setAutoCommit(false);
            var _ = mq.joining(connection).recall("orders", "no server takes this handle");
            connection.commit();
            patiently().until(() -> waiting() == 0);
        }
        Fault failover = () -> execute("UPDATE $log_0 SET stored_at = stored_at + 1");

        try (TernMQ mq = outbox(false, before(1, "p.earlier FROM .* WHERE p.id = \\?$", failover), NO_FAULT)) {
            String id = mq.admin().outbox().rejected(1).get(0).message().id();

            assertThatThrownBy(() -> mq.admin().outbox().cancel(id)).isInstanceOf(LeaseLostException.class);
            assertThat(mq.admin().outbox().rejectedCount()).isOne();
        }
    }

    @ParameterizedTest
    @CsvSource({"POSTGRESQL, true", "POSTGRESQL, false", "MARIADB, true", "MARIADB, false", "MYSQL, true"})
    void aLostPurgeOrDeletionRemovesNoNewMessages(DatabaseKind database, boolean isPurge) throws SQLException {
        use(database, "fo_gone_" + isPurge + "_");
        try (TernMQ mq = sender()) {
            send(mq, List.of("old"));
            copyToStandby("topic", "part", "entry", "log_0");
            send(mq, texts("lost", 3));
            if (isPurge) {
                mq.admin().purgeTopic("orders");
            } else {
                mq.admin().deleteTopic("orders");
            }
        }

        try (Connection connection = connect(before(1, "DELETE FROM .*log_0", () -> {
            restoreAndSend(List.of("new"), "topic", "part", "entry", "log_0");
        }))) {
            var _ = isPurge ? expiry().enforce(connection, 1, false) : expiry().deleteRowsOfDeleted(connection);
        }
        assertStored("old", "new");
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void aPurgeOfLostMessagesHidesNoLaterOnes(DatabaseKind database) throws SQLException {
        use(database, "fo_hide_");
        try (TernMQ mq = sender();
                Connection connection = connect(before(1, "UPDATE .*part SET", () -> restore("part", "log_0")))) {
            send(mq, List.of("old"));
            copyToStandby("part", "log_0");
            send(mq, texts("lost", 3));

            assertThatThrownBy(() -> expiry().purge(connection, 1, partition -> Long.MAX_VALUE))
                    .isInstanceOf(BusyException.class);
            send(mq, List.of("new"));
        }
        assertStored("old", "new");
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void theRetentionOfLostMessagesRemovesNoNewOnes(DatabaseKind database) throws SQLException {
        use(database, "fo_expire_");
        try (TernMQ mq = sender()) {
            mq.admin().putTopic("orders", 1, Map.of("retention.time", "1h"));
            copyToStandby("part", "log_0");
            send(mq, texts("lost", 2));
        }
        execute("UPDATE $log_0 SET stored_at = 1");

        try (Connection connection =
                connect(before(1, "UPDATE .*part SET", () -> restoreAndSend(texts("new", 2), "part", "log_0")))) {
            var _ = expiry().enforce(connection, 1, false);
        }
        assertStored("new 0", "new 1");
    }

    @ParameterizedTest
    @CsvSource({"POSTGRESQL, true", "POSTGRESQL, false", "MARIADB, true", "MYSQL, false"})
    void aLogTableIsNotEmptiedIfItsRolloverWasLost(DatabaseKind database, boolean truncates) throws SQLException {
        use(database, "fo_turn_" + truncates + "_");
        try (TernMQ mq = sender()) {
            send(mq, List.of("old"));
        }
        copyToStandby("logs", "part");
        execute("INSERT INTO $logs VALUES (1, 1)");

        try (Connection connection =
                connect(after(1, "regexp_replace", () -> restoreAndSend(List.of("new"), "logs", "part")))) {
            new JdbcRetention(new RetentionRows(dialect(), RETENTION), truncates, () -> 0).enforce(connection);
        }
        assertStored("old", "new");
        assertThat(Queries.number(url, "SELECT count(*) FROM " + prefix + "logs WHERE number = 0"))
                .isOne();
    }

    @Test
    void aLogTableWhoseEmptyingWasLostIsEmptiedAgain() throws SQLException {
        use(DatabaseKind.POSTGRESQL, "fo_left_");
        try (TernMQ mq = sender()) {
            send(mq, List.of("old"));
        }
        copyToStandby("log_0");
        execute("INSERT INTO $logs VALUES (1, 1)");
        var retention = new JdbcRetention(new RetentionRows(dialect(), RETENTION), false, () -> 0);

        try (Connection connection = connect(after(1, "DELETE FROM .*log_0", () -> restore("log_0")))) {
            retention.enforce(connection);
            retention.enforce(connection);
        }
        assertThat(Queries.number(url, "SELECT count(*) FROM " + prefix + "log_0"))
                .isZero();
        assertThat(Queries.number(url, "SELECT min(number) FROM " + prefix + "logs"))
                .isOne();
    }

    @Tag("soak")
    @Test
    void theRelaySendsWhatIsCommittedOnAPromotedStandby() throws IOException, SQLException {
        try (DatabaseServer primary = DatabaseServer.own(DatabaseKind.POSTGRESQL)) {
            prefix = "fo_real_";
            url = primary.url();
            outbox(false, NO_FAULT, NO_FAULT).close();
            String host = "127.0.0.1:" + standbyPort(primary.startPgpoolWithStalledStandby());
            String standby = url.replaceFirst("//[^/]+", "//" + host);
            DatabaseServer.executeAt(standby, "ALTER SYSTEM SET primary_conninfo = ''", "SELECT pg_reload_conf()");
            patiently().until(() -> Queries.number(url, "SELECT count(*) FROM pg_stat_replication") == 0);
            url = url.replaceFirst("//([^/]+)", "//$1," + host) + "&targetServerType=primary&hostRecheckSeconds=0";
            List<String> lost = texts("lost", 50);
            List<String> later = texts("new", 50);
            Fault failover = () -> {
                primary.kill();
                DatabaseServer.executeAt(standby, "SELECT pg_promote()");
                try (TernMQ mq = outbox(false, NO_FAULT, NO_FAULT)) {
                    commit(mq, later);
                }
            };

            try (TernMQ mq = outbox(true, before(1, "DELETE FROM .*waiting", failover), NO_FAULT)) {
                commit(mq, lost);
                awaitStored(mq, concat(lost, later));
            }
            primary.start(); // only a shutdown frees its shared memory
        }
    }

    private static int standbyPort(String pgpoolUrl) throws SQLException {
        try (Connection connection = DriverManager.getConnection(pgpoolUrl + "&preferQueryMode=simple");
                Statement statement = connection.createStatement();
                ResultSet nodes = statement.executeQuery("SHOW pool_nodes")) {
            nodes.next();
            nodes.next();
            return Integer.parseInt(nodes.getString("port"));
        }
    }

    private void use(DatabaseKind database, String tablePrefix) {
        kind = database;
        // Without named statements, the engine runs each query only once.
        url = DatabaseServer.shared(kind).url() + (kind.isPostgres() ? "&prepareThreshold=0" : "");
        prefix = tablePrefix;
    }

    private static SqlProxy.Interceptor before(int nth, String regex, Fault fault) {
        var count = new AtomicInteger();
        return (sql, execution) -> {
            if (isMatch(sql, regex) && count.incrementAndGet() == nth) {
                fault.run();
            }
            return execution.run();
        };
    }

    private static SqlProxy.Interceptor after(int nth, String regex, Fault fault) {
        var count = new AtomicInteger();
        return (sql, execution) -> {
            Object result = execution.run();
            if (isMatch(sql, regex) && count.incrementAndGet() == nth) {
                fault.run();
            }
            return result;
        };
    }

    private static boolean isMatch(String sql, String regex) {
        return sql.matches("(?s).*" + regex + ".*");
    }

    /** Empties {@code tern_waiting} so that its numbers begin again, and keeps its rows for {@link #promote}. */
    private void giveRowsToStandby() {
        execute(
                "DROP TABLE IF EXISTS $standby",
                "CREATE TABLE $standby AS SELECT * FROM $waiting",
                kind.isPostgres() ? "TRUNCATE $waiting RESTART IDENTITY" : "TRUNCATE $waiting");
    }

    private void promote() {
        execute("BEGIN", "DELETE FROM $waiting", "INSERT INTO $waiting SELECT * FROM $standby", "COMMIT");
    }

    private void copyToStandby(String... tables) {
        for (String table : tables) {
            execute("CREATE TABLE $standby_" + table + " AS SELECT * FROM $" + table);
        }
    }

    private void restore(String table, String... others) {
        for (String each : concat(List.of(table), List.of(others))) {
            execute("DELETE FROM $" + each, "INSERT INTO $" + each + " SELECT * FROM $standby_" + each);
        }
    }

    private void restoreAndSend(List<String> texts, String table, String... others) {
        restore(table, others);
        try (TernMQ mq = sender()) {
            send(mq, texts);
        }
    }

    private void shiftClock(long ms) {
        execute("CREATE OR REPLACE FUNCTION $now() RETURNS bigint LANGUAGE sql AS"
                + " 'SELECT floor(extract(epoch FROM clock_timestamp()) * 1000)::bigint + " + ms + "'");
    }

    private void execute(String... statements) {
        DatabaseServer.executeAt(
                url, Stream.of(statements).map(sql -> sql.replace("$", prefix)).toArray(String[]::new));
    }

    private long waiting() throws SQLException {
        return Queries.number(url, "SELECT count(*) FROM " + prefix + "waiting");
    }

    private Connection connect(SqlProxy.Interceptor fault) throws SQLException {
        return new SqlProxy(url).intercepting(fault).connect();
    }

    private Dialect dialect() {
        return kind.isPostgres() ? new PostgresDialect(prefix) : MySqlDialect.of(prefix);
    }

    private TopicExpiry expiry() {
        return new TopicExpiry(new RetentionRows(dialect(), RETENTION), () -> 0);
    }

    /** It moves no waiting messages. */
    private TernMQ sender() {
        return EngineMQ.of(engine(prefix, NO_FAULT, false), OpenOptions.NONE);
    }

    private static void send(TernMQ mq, List<String> texts) {
        texts.forEach(text -> mq.send(Message.to("orders").body(text)));
    }

    private void assertStored(String... texts) {
        try (TernMQ mq = sender()) {
            assertThat(stored(mq)).containsExactly(texts);
        }
    }

    private TernMQ queue(SqlProxy.Interceptor fault) {
        return EngineMQ.of(engine(prefix, fault, true), OpenOptions.NONE);
    }

    /** Its target is a queue in another database, which stands for a server. */
    private TernMQ outbox(boolean relays, SqlProxy.Interceptor fault, SqlProxy.Interceptor targetFault) {
        String targetUrl = DatabaseServer.shared(DatabaseKind.POSTGRESQL).url();
        String targetPrefix = prefix + kind.name().substring(0, 2).toLowerCase(Locale.ROOT) + "target_";
        JdbcEngine target = engine(targetUrl, targetPrefix, targetFault, true);
        JdbcEngine engine = engine(prefix, fault, false);
        var own = new OutboxSettings("outbox", "", relays, List.of());
        return EngineMQ.withOutbox(
                EngineMQ.of(target, OpenOptions.NONE),
                (plain, user) -> new JdbcOutbox(engine, own, settings(prefix), plain, user));
    }

    private JdbcEngine engine(String tablePrefix, SqlProxy.Interceptor fault, boolean moves) {
        return engine(url, tablePrefix, fault, moves);
    }

    private static JdbcEngine engine(String at, String tablePrefix, SqlProxy.Interceptor fault, boolean moves) {
        var options = new OpenOptions(
                "",
                Optional.empty(),
                Optional.empty(),
                List.of(),
                List.of(),
                List.of(),
                Optional.empty(),
                Map.of(),
                Optional.of(new SqlProxy(at).intercepting(fault).dataSource()));
        JdbcSettings settings = settings(tablePrefix);
        return JdbcProvider.engine(Address.parse("jdbc:"), options, moves ? settings : settings.withoutMoving());
    }

    private static JdbcSettings settings(String tablePrefix) {
        return JdbcSettings.of(Map.of("prefix", tablePrefix, "partitions", "1", "poll", "20ms"));
    }

    private void commit(TernMQ mq, List<String> texts) throws SQLException {
        commit(
                mq,
                texts.stream()
                        .map(text -> Message.to("orders").orderingGroup("42").body(text))
                        .toList(),
                "");
    }

    /** @param update runs before the commit, unless it is empty */
    private void commit(TernMQ mq, List<Message> messages, String update) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            messages.forEach(message -> mq.joining(connection).send(message));
            if (!update.isEmpty()) {
                statement.execute(update);
            }
            connection.commit();
        }
    }

    private void awaitStored(TernMQ mq, List<String> texts) {
        patiently().ignoreExceptionsInstanceOf(SQLException.class).untilAsserted(() -> {
            assertThat(waiting()).isZero();
            assertThat(stored(mq)).isEqualTo(texts);
        });
    }

    private static List<String> stored(TernMQ mq) {
        return mq.admin().topic("orders").isEmpty()
                ? List.of()
                : mq.admin()
                        .messages("orders")
                        .browse(MessageSelection.ALL)
                        .sorted(Comparator.comparingLong(ReceivedMessage::offset))
                        .map(ReceivedMessage::text)
                        .toList();
    }

    private static ConditionFactory patiently() {
        return await().atMost(Delivered.TIMEOUT).pollInSameThread();
    }

    private static List<String> texts(String name, int count) {
        return IntStream.range(0, count).mapToObj(i -> name + " " + i).toList();
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
