package io.ternmq.checker.testbed;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** An administrator's statements, each call on a new connection. */
final class Sql {
    /** Something that fails while a database is down. */
    interface Step {
        boolean run() throws SQLException;
    }

    /** The same, without a result. */
    interface Action {
        void run() throws SQLException;
    }

    private Sql() {}

    /** Returns the first column of the last statement's rows. */
    static List<String> run(String url, String... statements) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            for (String text : statements) {
                values.clear();
                if (statement.execute(text)) {
                    try (ResultSet rows = statement.getResultSet()) {
                        while (rows.next()) {
                            values.add(rows.getString(1));
                        }
                    }
                }
            }
        }
        return values;
    }

    static boolean holds(Machine machine, Step step) {
        try {
            return step.run();
        } catch (SQLException e) {
            machine.note(e.toString().lines().findFirst().orElseThrow());
            return false;
        }
    }

    static void insist(Machine machine, String description, Action action) {
        Testbed.insist(
                description + " " + machine,
                () -> holds(machine, () -> {
                    action.run();
                    return true;
                }));
    }
}
