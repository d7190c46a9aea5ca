package io.ternmq.jdbc.topic;

import io.ternmq.InvalidRequestException;
import io.ternmq.jdbc.sql.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Locale;

/**
 * Limits how many topics and groups can be created through the admin interface and HTTP. Those that an application
 * creates by sending or consuming are exempt. The limits are far below what one admin request can read, which leaves
 * headroom for dead-letter topics and concurrent creations.
 */
enum CatalogLimit {
    PARTITIONS("tern_part", 100_000),
    GROUPS("tern_grp", 10_000);

    private final String table;
    private final int max;

    CatalogLimit(String table, int max) {
        this.table = table;
        this.max = max;
    }

    int max() {
        return max;
    }

    /** @throws InvalidRequestException if adding this many would exceed the limit */
    void requireCapacity(Connection connection, Dialect dialect, int added) throws SQLException {
        long total = added
                + dialect.number(connection, "SELECT count(*) FROM " + table).orElseThrow();
        if (total > max) {
            throw new InvalidRequestException(name().toLowerCase(Locale.ROOT) + ": " + total
                    + " in all (expected: at most " + max + "; delete unused ones first)");
        }
    }
}
