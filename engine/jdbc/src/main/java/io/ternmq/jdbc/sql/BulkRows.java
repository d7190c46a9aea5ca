package io.ternmq.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one INSERT. PostgreSQL gets an array for each column, so that it plans one short statement for any number
 * of rows. A single row uses plain SQL, because it may have to pass an application's SQL firewall. Not thread-safe.
 */
public final class BulkRows<R> {
    private final List<R> rows;
    private final List<Column> columns = new ArrayList<>();

    private record Column(String type, List<?> values, IntFunction<Object[]> newArray) {}

    /** @param rows at least one */
    public BulkRows(List<R> rows) {
        this.rows = rows;
    }

    public BulkRows<R> ints(Function<R, @Nullable Integer> value) {
        return add("int4", Integer[]::new, value);
    }

    public BulkRows<R> longs(Function<R, @Nullable Long> value) {
        return add("int8", Long[]::new, value);
    }

    public BulkRows<R> texts(Function<R, @Nullable String> value) {
        return add("text", String[]::new, value);
    }

    public BulkRows<R> bytes(Function<R, byte[]> value) {
        return add("bytea", byte[][]::new, value);
    }

    private BulkRows<R> add(String type, IntFunction<Object[]> newArray, Function<R, ?> value) {
        columns.add(new Column(type, rows.stream().map(value).toList(), newArray));
        return this;
    }

    /** Returns what follows the INSERT's list of columns. */
    public String source(Dialect dialect) {
        String marks = "(?" + ", ?".repeat(columns.size() - 1) + ")";
        return usesArrays(dialect)
                ? "SELECT * FROM unnest" + marks
                : "VALUES " + String.join(", ", Collections.nCopies(rows.size(), marks));
    }

    /** Returns the parameters of {@link #source}. */
    public List<Object> values(Dialect dialect, Connection connection) throws SQLException {
        if (usesArrays(dialect)) {
            return arrays(connection);
        }
        Object[] values = new Object[rows.size() * columns.size()];
        Arrays.setAll(values, i -> columns.get(i % columns.size()).values.get(i / columns.size()));
        return Arrays.asList(values);
    }

    /** Returns a PostgreSQL array for each column. */
    public List<Object> arrays(Connection connection) throws SQLException {
        List<Object> arrays = new ArrayList<>();
        for (Column column : columns) {
            arrays.add(connection.createArrayOf(column.type, column.values.toArray(column.newArray)));
        }
        return arrays;
    }

    private boolean usesArrays(Dialect dialect) {
        return rows.size() > 1 && !dialect.isMySql();
    }
}
