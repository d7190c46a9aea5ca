package io.ternmq.jdbc.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.sql.ClaimCheckpoint;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.PostgresDialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ClaimRowsTest {

    @Test
    void anOwnerWhoseClaimAFailoverHasLostCannotOverwriteTheNextOwnersProgress() throws SQLException {
        DatabaseServer database = DatabaseServer.shared(DatabaseKind.POSTGRESQL);
        TernMQ.at(database.url()).set("prefix", "epoch_").open().close();
        Dialect dialect = new PostgresDialect("epoch_");
        var rows = new ClaimRows(dialect);
        try (Connection connection = database.connect()) {
            connection.setAutoCommit(false);
            ClaimCheckpoint lost = rows.claim(connection, 1, 1, 0, "former").checkpoint();
            connection.rollback();
            ClaimCheckpoint current = rows.claim(connection, 1, 1, 0, "next").checkpoint();

            assertThat(dialect.checkpoint(connection, List.of(lost, current))).containsExactly(false, true);
        }
    }
}
