package io.ternmq.jdbc;

import io.ternmq.TernMQ;
import io.ternmq.jdbc.state.ProcessIds;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.spi.Address;
import io.ternmq.spi.OpenOptions;
import java.sql.SQLException;
import java.time.InstantSource;
import java.util.Map;

/** Opens a database queue on a machine with another clock. */
public final class SkewedQueue {
    private SkewedQueue() {}

    public static TernMQ open(String url, InstantSource clock) throws SQLException {
        JdbcSettings settings = JdbcSettings.of(Map.of("prefix", "skewed_"));
        Database database = Database.open(DatabaseAddress.of(Address.parse(url), OpenOptions.NONE), settings);
        String process = ProcessIds.create("");
        return EngineMQ.of(
                new JdbcEngine(database, process, settings, OpenOptions.NONE, clock, System::nanoTime),
                OpenOptions.NONE);
    }
}
