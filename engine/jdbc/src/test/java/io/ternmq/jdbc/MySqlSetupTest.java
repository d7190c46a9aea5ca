package io.ternmq.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.ReceivedMessage;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.UnavailableException;
import io.ternmq.jdbc.retention.RetentionRows;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Queries;
import io.ternmq.jdbc.server.Sessions;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.MySqlDialect;
import io.ternmq.jdbc.sql.Session;
import java.io.BufferedReader;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Server settings and backups of MySQL and MariaDB. */
@Tag("soak")
class MySqlSetupTest {

    private static final int PACKET = 1 << 20;

    @ParameterizedTest
    @EnumSource(names = {"MARIADB", "MYSQL"})
    void onlyTheMessageAboveMaxAllowedPacketIsRejected(DatabaseKind kind) throws SQLException {
        DatabaseServer database = DatabaseServer.shared(kind);
        long before = Queries.number(database.url(), "SELECT @@GLOBAL.max_allowed_packet");
        database.execute("SET GLOBAL max_allowed_packet = " + PACKET);
        try (TernMQ mq = TernMQ.at(database.url()).set("prefix", "packet_").open();
                Connection connection = database.connect()) {
            Producer patient = mq.producer().timeout(Delivered.TIMEOUT).open();
            Message large = Message.to("large").body(new byte[PACKET * 3 / 4]); // escaping doubles zeros
            connection.setAutoCommit(false);
            assertThat(List.<Runnable>of(
                            () -> patient.send(large),
                            () -> patient.send(large.delay(Duration.ofHours(1))),
                            () -> mq.joining(connection).send(large)))
                    .allSatisfy(send -> assertThatThrownBy(send::run)
                            .isInstanceOf(InvalidRequestException.class)
                            .hasMessageContaining("max_allowed_packet")
                            .hasMessageContaining(Integer.toString(PACKET)));
            mq.joining(connection).send(Message.to("large").body("the connection is intact"));
            connection.commit();

            Message fitting = Message.to("large").body(new byte[PACKET / 3]); // alone, but not in a batch
            List<CompletableFuture<SendReceipt>> sends = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                sends.add(patient.sendAsync(fitting));
                sends.add(patient.sendAsync(fitting.delay(Duration.ofMillis(1))));
            }
            sends.forEach(CompletableFuture::join);
            new Delivered(mq, "large").awaitCount(9);
        } finally {
            database.execute("SET GLOBAL max_allowed_packet = " + before);
        }
    }

    @Test
    void statementBasedBinaryLoggingIsRejectedAtStartup() {
        String url = DatabaseServer.shared(DatabaseKind.MYSQL).url() + "&sessionVariables=binlog_format=STATEMENT";
        assertThatThrownBy(() -> TernMQ.open(url))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("binlog_format: STATEMENT (expected: ROW or MIXED");
    }

    @ParameterizedTest
    @CsvSource({
        "MARIADB, sessionVariables=sql_mode=''",
        "MARIADB, sessionVariables=binlog_format=STATEMENT&useServerPrepStmts=true&useAffectedRows=true",
        "MYSQL, sessionVariables=sql_mode=ANSI&useServerPrepStmts=true&useAffectedRows=true",
        "MYSQL, sessionVariables=sql_mode=NO_BACKSLASH_ESCAPES"
    })
    void messagesAreStoredUnalteredWithOtherModes(DatabaseKind kind, String options) {
        String url = DatabaseServer.shared(kind).url() + "&" + options;
        byte[] body = new byte[256];
        IntStream.range(0, body.length).forEach(i -> body[i] = (byte) i);
        String text = "'\"\\ 订单 😀";
        List<ReceivedMessage> received = new CopyOnWriteArrayList<>();
        String prefix = "mode" + Integer.toHexString(options.hashCode()) + "_";
        try (TernMQ mq = TernMQ.at(url).set("prefix", prefix).open()) {
            mq.consumer("g").on("bytes", received::add).start();
            Message message = Message.to("bytes").property("text", text).body(body);
            mq.send(List.of(message, message));
            mq.send(message.delay(Duration.ofMillis(1)));
            await().atMost(Delivered.TIMEOUT).until(() -> received.size() == 3);
        }
        assertThat(received).allSatisfy(each -> {
            assertThat(each.body()).isEqualTo(body);
            assertThat(each.properties()).containsEntry("text", text);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"MARIADB", "MYSQL"})
    void aBackupSucceedsWhileRetentionEmptiesTables(DatabaseKind kind) throws Exception {
        DatabaseServer database = DatabaseServer.shared(kind);
        String url = database.createDatabase("backup");
        database.execute(
                "CREATE TABLE backup.archive AS SELECT REPEAT('x', 1000000) AS filler",
                "CREATE TABLE backup.users AS SELECT 'last table' AS name");
        Dialect dialect = MySqlDialect.of("tern_");
        boolean truncates = JdbcSettings.of(Map.of()).truncates(dialect);
        JdbcRetention jdbcRetention =
                new JdbcRetention(new RetentionRows(dialect, Duration.ofMillis(60)), truncates, System::nanoTime);
        try (TernMQ mq = TernMQ.open(url);
                Session session = Sessions.dedicated(
                        "retention", () -> DriverManager.getConnection(url), dialect, System::nanoTime)) {
            mq.send(Message.to("news").body("old"));
            Process dump = database.startDump("--single-transaction", "backup");
            try (BufferedReader output = dump.inputReader(UTF_8)) {
                // The snapshot is taken, and the dump waits for this reader before it reaches the queue's tables.
                assertThat(output.lines().anyMatch(line -> line.contains("LOCK TABLES `archive`")))
                        .isTrue();
                await().atMost(Delivered.TIMEOUT).until(() -> {
                    session.submit("keeping", jdbcRetention::enforce).join();
                    return Queries.number(url, "SELECT count(*) FROM tern_log_0") == 0;
                });
                assertThat(output.lines()
                                .filter(line -> line.contains("last table"))
                                .toList())
                        .isNotEmpty();
            }
            assertThat(dump.waitFor()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({"MARIADB, routines", "MYSQL, routines", "MARIADB, skip-routines"})
    void aRestoredDatabaseWorksWithoutTheAccountThatCreatedIt(DatabaseKind kind, String option) throws Exception {
        DatabaseServer database = DatabaseServer.shared(kind);
        String from = "from_" + option.replace('-', '_');
        String to = "to_" + option.replace('-', '_');
        String url = database.createDatabase(from).replace("user=root", "user=" + from);
        database.execute("CREATE USER " + from + "@'%'", "GRANT ALL ON " + from + ".* TO " + from + "@'%'");
        try (TernMQ mq = TernMQ.open(url)) {
            mq.send(Message.to("orders").body("before"));
        }
        Process dump = kind == DatabaseKind.MYSQL
                ? database.startDump("--" + option, "--set-gtid-purged=OFF", from)
                : database.startDump("--" + option, from);
        String restored = database.createDatabase(to);
        database.runClient(to, new String(dump.getInputStream().readAllBytes(), UTF_8));
        database.execute("DROP DATABASE " + from, "DROP USER " + from + "@'%'");

        assertThat(Queries.number(restored, "SELECT count(*) FROM tern_messages"))
                .isOne();
        try (TernMQ mq = TernMQ.open(restored)) {
            database.execute("CALL " + to + ".tern_send('orders', '2', 'called')");
            mq.send(Message.to("orders").body("after"));
            new Delivered(mq, "orders").awaitAll("before", "called", "after");
        }
    }
}
