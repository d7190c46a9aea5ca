package io.ternmq.bench.jdbc;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.jdbc.server.DatabaseServer;
import java.io.PrintStream;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** Prints the statements on which MySQL has spent the most CPU time, from its performance schema. */
record StatementProfile(DatabaseServer database, PrintStream out) {

    private static final String DIGESTS = "performance_schema.events_statements_summary_by_digest";
    private static final int STATEMENTS = 9;
    private static final double PICOS_PER_MICRO = 1e6;

    void reset() {
        database.execute(
                "UPDATE performance_schema.setup_consumers SET enabled = 'YES' WHERE name = 'events_statements_cpu'",
                "TRUNCATE " + DIGESTS);
    }

    /** Prints a line for each statement, with its totals since the reset divided by the number of messages. */
    void print(String load, long messages) throws SQLException {
        // Statements that list their keys have a digest for each length of the list.
        String select = "SELECT LEFT(digest_text, 48), SUM(sum_cpu_time), SUM(count_star), SUM(sum_rows_examined) FROM "
                + DIGESTS + " GROUP BY 1 ORDER BY 2 DESC LIMIT " + STATEMENTS;
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(select)) {
            while (rows.next()) {
                out.println(new JsonLine()
                        .put("profile", load)
                        .put("cpu_us", rows.getDouble(2) / PICOS_PER_MICRO / messages)
                        .put("calls", rows.getDouble(3) / messages)
                        .put("rows_examined", rows.getDouble(4) / messages)
                        .put("statement", String.valueOf(rows.getString(1))));
            }
        }
    }
}
