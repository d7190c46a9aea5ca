package io.ternmq.jdbc.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.sql.ClaimCheckpoint;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.PostgresDialect;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What processes note again and again, on PostgreSQL. */
class NotesTest {

    private static final String PREFIX = "notes_";
    private static final Dialect DIALECT = new PostgresDialect(PREFIX);

    private static final int PARTS = 8;
    private static final long[] EPOCHS = new long[PARTS + 1];

    @AutoClose
    private static Connection connection;

    @BeforeAll
    static void makeTables() throws SQLException {
        DatabaseServer server = DatabaseServer.shared(DatabaseKind.POSTGRESQL);
        TernMQ.at(server.url()).set("prefix", PREFIX).open().close();
        connection = server.connect();
    }

    @Test
    void anOpenTransactionMakesNotesAndHeartbeatsNoDearer() throws SQLException {
        try (Connection holder = DatabaseServer.shared(DatabaseKind.POSTGRESQL).connect();
                Statement statement = holder.createStatement()) {
            holder.setAutoCommit(false);
            holder.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            statement.execute("SELECT 1 FROM notes_claim");
            for (int part = 1; part <= PARTS; part++) {
                EPOCHS[part] = Objects.requireNonNull(new ClaimRows(DIALECT).claim(connection, 1, part, 0, "one"))
                        .checkpoint()
                        .epoch();
            }
            statement("INSERT INTO notes_process VALUES ('one', 0, '')");

            long early = blocksAfter(50);
            assertThat(blocksAfter(1_000)).isLessThan(early + early / 3);
        }
    }

    private static void statement(String... texts) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String text : texts) {
                statement.execute(text);
            }
        }
    }

    /** What a process does while it consumes. */
    private static void round(long done) throws SQLException {
        List<ClaimCheckpoint> notes = IntStream.rangeClosed(1, PARTS)
                .mapToObj(part -> new ClaimCheckpoint(1, part, EPOCHS[part], done, done + 256, ""))
                .toList();
        assertThat(DIALECT.checkpoint(connection, notes)).hasSize(PARTS).containsOnly(true);
        assertThat(DIALECT.heartbeat(connection, "one", 20_000)).isTrue();
        assertThat(new ClaimRows(DIALECT).of(connection, 1).values())
                .hasSize(PARTS)
                .allSatisfy(claim -> assertThat(claim.done()).isEqualTo(done));
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(DIALECT.sql("SELECT until > $now FROM $present"))) {
            assertThat(row.next() && row.getBoolean(1)).isTrue();
        }
    }

    /** What one more round reads, once the server has looked at the tables, as it does every minute. */
    private static long blocksAfter(int rounds) throws SQLException {
        for (int done = 0; done < rounds; done++) {
            round(done);
        }
        statement(
                "VACUUM ANALYZE notes_claim",
                "VACUUM ANALYZE notes_note",
                "VACUUM ANALYZE notes_process",
                "VACUUM ANALYZE notes_beat");
        connection.setAutoCommit(false);
        long before = blocks();
        round(rounds);
        long after = blocks();
        connection.commit();
        connection.setAutoCommit(true);
        return after - before;
    }

    /** Of the tables and indexes, as this connection has read them in this transaction. */
    private static long blocks() throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT sum(pg_stat_get_xact_blocks_fetched(oid)) FROM pg_class"
                        + " WHERE relname LIKE 'notes\\_%'")) {
            row.next();
            return row.getLong(1);
        }
    }

    @Test
    void anOwnerContinuesAtItsPredecessorsCheckpoint() throws SQLException {
        int group = 2;
        long epoch = claim(group, "first").checkpoint().epoch();
        assertThat(DIALECT.checkpoint(connection, List.of(note(group, epoch, 10))))
                .containsExactly(true);
        new ClaimRows(DIALECT).release(connection, group, 1, epoch);

        ClaimRows.Claimed killed = claim(group, "killed");
        assertThat(killed.checkpoint().committed()).isEqualTo(10);
        assertThat(DIALECT.checkpoint(
                        connection, List.of(note(group, killed.checkpoint().epoch(), 30))))
                .containsExactly(true);
        assertThat(claim(group, "next").checkpoint().committed()).isEqualTo(30);
        assertThat(DIALECT.checkpoint(
                        connection, List.of(note(group, killed.checkpoint().epoch(), 40))))
                .containsExactly(false);
    }

    private static ClaimRows.Claimed claim(int group, String process) throws SQLException {
        return Objects.requireNonNull(new ClaimRows(DIALECT).claim(connection, group, 1, 0, process));
    }

    private static ClaimCheckpoint note(int group, long epoch, long done) {
        return new ClaimCheckpoint(group, 1, epoch, done, done + 256, "");
    }
}
