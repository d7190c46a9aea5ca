package io.ternmq.jdbc.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.TernMQ;
import io.ternmq.UnavailableException;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;

class PrintSchemaTest {

    @Test
    void theScriptMakesWhatTheEngineNeeds() throws SQLException {
        DatabaseServer database = DatabaseServer.shared(DatabaseKind.POSTGRESQL);
        assertThatThrownBy(() -> TernMQ.at(database.url())
                        .set("prefix", "dba_")
                        .set("schema", "check")
                        .open())
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("java -jar ternmq-jdbc.jar schema postgresql --prefix dba_");

        try (var connection = database.connect();
                Statement statement = connection.createStatement()) {
            statement.execute(PrintSchema.script("schema", "postgresql", "--prefix", "dba_"));
        }
        TernMQ.at(database.url())
                .set("prefix", "dba_")
                .set("schema", "check")
                .open()
                .close();
    }

    @Test
    void theClientOfMySqlReadsTheProcedureAsOneStatement() {
        assertThat(PrintSchema.script("schema", "mysql"))
                .contains("DELIMITER $$\n")
                .contains("$$\nDELIMITER ;")
                .contains("tern_log_7 (")
                .doesNotContain("${");
    }

    @Test
    void wrongArgumentsAreNamed() {
        assertThatThrownBy(() -> PrintSchema.script("schema", "oracle")).hasMessageContaining("schema oracle");
        assertThatThrownBy(() -> PrintSchema.script("schema", "mysql", "--prefix", "x'; DROP"))
                .hasMessageContaining("x'; DROP");
    }
}
