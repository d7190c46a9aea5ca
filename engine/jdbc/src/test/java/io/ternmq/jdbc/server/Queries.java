package io.ternmq.jdbc.server;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** Helpers for tests that look at a database directly. */
public final class Queries {

    private Queries() {}

    /**
     * Runs a query.
     *
     * @param connection stays open
     * @param select     returns at least one row
     * @return the first column of the first row
     * @throws SQLException as the driver throws it
     */
    public static String text(Connection connection, String select) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(select)) {
            row.next();
            return row.getString(1);
        }
    }

    /**
     * Runs a query on a new connection.
     *
     * @param url    of the database
     * @param select returns at least one row
     * @return the first column of the first row
     * @throws SQLException as the driver throws it
     */
    public static long number(String url, String select) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            return Long.parseLong(text(connection, select));
        }
    }
}
