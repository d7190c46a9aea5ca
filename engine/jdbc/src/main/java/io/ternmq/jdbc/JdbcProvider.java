package io.ternmq.jdbc;

import io.ternmq.TernMQ;
import io.ternmq.engine.TransactionOutbox;
import io.ternmq.jdbc.outbox.OutboxSettings;
import io.ternmq.jdbc.retention.RetentionRows;
import io.ternmq.jdbc.sql.SqlFailures;
import io.ternmq.jdbc.state.ProcessIds;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.spi.Address;
import io.ternmq.spi.EngineProvider;
import io.ternmq.spi.OpenOptions;
import java.sql.SQLException;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.sql.DataSource;

/**
 * Opens database queues: {@code jdbc:postgresql:…}, {@code jdbc:mariadb:…}, {@code jdbc:mysql:…}, or {@code jdbc:}
 * with the application's {@link DataSource}. The application supplies the driver.
 */
public final class JdbcProvider implements EngineProvider {

    private static final String SCHEME = "jdbc";

    public JdbcProvider() {}

    @Override
    public Set<String> schemes() {
        return Set.of(SCHEME);
    }

    @Override
    public TernMQ open(Address address, OpenOptions options) {
        return EngineMQ.of(engine(address, options, JdbcSettings.of(options.settings())), options);
    }

    @Override
    public TernMQ withOutbox(TernMQ queue, Object database, Map<String, String> settings) {
        if (EngineMQ.engineOf(queue) instanceof JdbcEngine) {
            throw new IllegalArgumentException(
                    "outbox: for a queue in a database (expected: none, because its sends can join a transaction)");
        }
        Map<String, String> all = new HashMap<>(Map.of("prefix", "tern_outbox_", "poll", "50ms"));
        all.putAll(settings);
        boolean isOnDemand = OutboxSettings.takeIsOnDemand(all);
        OutboxSettings own = OutboxSettings.takeFrom(all);
        JdbcSettings parsed = JdbcSettings.of(all).withoutMoving();
        var options = new OpenOptions(
                "",
                Optional.empty(),
                Optional.empty(),
                List.of(),
                List.of(),
                List.of(),
                Optional.empty(),
                all,
                database instanceof String ? Optional.empty() : Optional.of(database));
        DatabaseAddress address =
                DatabaseAddress.of(Address.parse(database instanceof String url ? url : SCHEME + ':'), options);
        return EngineMQ.withOutbox(queue, (target, user) -> {
            Function<DatabaseAddress, TransactionOutbox> opener = source -> {
                JdbcEngine engine =
                        engine(source, options, parsed, opened -> opened.setup().logWarnings());
                try {
                    return new JdbcOutbox(engine, own, parsed, target, user);
                } catch (RuntimeException e) {
                    engine.close();
                    throw e;
                }
            };
            return isOnDemand
                    ? new OnDemandOutbox(address, parsed.prefix(), opener, System::nanoTime).start()
                    : opener.apply(address);
        });
    }

    /** @throws IllegalArgumentException if {@link #openForServer} would reject a setting */
    public static void checkSettings(Map<String, String> settings) {
        var _ = JdbcSettings.of(settings);
    }

    /**
     * Opens the queue for a server. Without {@code retention.time}, it applies only per-topic retention to a queue that
     * no application of this version has opened, because earlier versions did not store their time.
     */
    public static JdbcEngine openForServer(String url, String instance, Map<String, String> settings) {
        JdbcSettings parsed = JdbcSettings.of(settings);
        return engine(
                Address.parse(url),
                new OpenOptions(
                        instance,
                        Optional.empty(),
                        Optional.empty(),
                        List.of(),
                        List.of(),
                        List.of(),
                        Optional.empty(),
                        settings),
                settings.containsKey(RetentionRows.TIME) ? parsed : parsed.as(JdbcSettings.Role.SERVER));
    }

    static JdbcEngine engine(Address address, OpenOptions options, JdbcSettings settings) {
        return engine(address, options, settings, database -> database.setup().logWarnings());
    }

    static JdbcEngine engine(Address address, OpenOptions options, JdbcSettings settings, Consumer<Database> check) {
        if (options.tls().isPresent()) {
            throw new IllegalArgumentException(
                    "tls: with a JDBC URL (expected: the driver's TLS options in the URL, such as "
                            + "sslmode=verify-full)");
        }
        return engine(DatabaseAddress.of(address, options), options, settings, check);
    }

    private static JdbcEngine engine(
            DatabaseAddress address, OpenOptions options, JdbcSettings settings, Consumer<Database> check) {
        try {
            Database database = Database.open(address, settings);
            check.accept(database);
            return new JdbcEngine(
                    database,
                    ProcessIds.create(options.instance()),
                    settings,
                    options,
                    InstantSource.system(),
                    System::nanoTime);
        } catch (SQLException e) {
            throw SqlFailures.of("the queue could not be opened", e);
        }
    }
}
