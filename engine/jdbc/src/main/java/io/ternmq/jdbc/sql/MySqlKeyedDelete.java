package io.ternmq.jdbc.sql;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/**
 * Implements {@link Dialect#deleteUnlocked} for InnoDB. There a DELETE blocks on every locked row that it scans, even
 * if the row does not match. So the matching keys are read first, a page at a time. The DELETE then joins these keys
 * to the table and touches no other rows.
 */
final class MySqlKeyedDelete {

    private static final int PAGE_ROWS = 500;

    private MySqlKeyedDelete() {}

    static int run(Connection connection, ReadRouting routing, String table, List<String> key, String condition)
            throws SQLException {
        String columns = String.join(", ", key);
        // The keys are not locked between the two statements. Meanwhile, an expired id or job key can be renewed, and a
        // failover can give a waiting message's number to another.
        String recheck = key.equals(Dialect.ONCE_KEY) ? "" : " WHERE " + condition.replace(table + '.', "t.");
        String after = "";
        int deleted = 0;
        try (Statement statement = connection.createStatement()) {
            while (true) {
                String select = "SELECT " + columns + " FROM " + table + " WHERE (" + condition + ")" + after
                        + " ORDER BY " + columns + " LIMIT " + PAGE_ROWS + " FOR UPDATE SKIP LOCKED";
                List<long[]> page = routing.onPrimary(connection, open -> keys(statement, select, key.size()));
                if (!page.isEmpty()) {
                    deleted += statement.executeUpdate(delete(table, key, page) + recheck);
                }
                if (page.size() < PAGE_ROWS) {
                    return deleted;
                }
                after = " AND " + greater(key, page.get(PAGE_ROWS - 1), 0);
            }
        }
    }

    private static List<long[]> keys(Statement statement, String select, int columns) throws SQLException {
        List<long[]> keys = new ArrayList<>();
        try (ResultSet rows = statement.executeQuery(select)) {
            while (rows.next()) {
                long[] values = new long[columns];
                for (int i = 0; i < columns; i++) {
                    values[i] = rows.getLong(i + 1);
                }
                keys.add(values);
            }
        }
        return keys;
    }

    private static String delete(String table, List<String> key, List<long[]> page) {
        StringJoiner rows = new StringJoiner(" UNION ALL ");
        for (long[] values : page) {
            StringJoiner row = new StringJoiner(", ", "SELECT ", "");
            for (int i = 0; i < values.length; i++) {
                row.add(values[i] + " AS key_" + key.get(i));
            }
            rows.add(row.toString());
        }
        return "DELETE t FROM (" + rows + ") k STRAIGHT_JOIN " + table + " t FORCE INDEX (PRIMARY) ON "
                + String.join(
                        " AND ",
                        key.stream()
                                .map(name -> "t." + name + " = k.key_" + name)
                                .toList());
    }

    /**
     * Builds the condition "key is greater than these values" from comparisons of single columns. MySQL would not use
     * an index range for a row comparison such as {@code (a, b) > (1, 2)}.
     */
    private static String greater(List<String> key, long[] values, int index) {
        String greater = key.get(index) + " > " + values[index];
        return index == key.size() - 1
                ? greater
                : "(" + greater + " OR " + key.get(index) + " = " + values[index] + " AND "
                        + greater(key, values, index + 1) + ")";
    }
}
