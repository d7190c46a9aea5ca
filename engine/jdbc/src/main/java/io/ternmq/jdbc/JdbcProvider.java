package io.ternmq.jdbc;

import io.ternmq.TernMQ;
import io.ternmq.jdbc.sql.SqlFailures;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.spi.Address;
import io.ternmq.spi.EngineProvider;
import io.ternmq.spi.OpenOptions;
import java.sql.SQLException;
import java.time.InstantSource;
import java.util.Set;
import java.util.UUID;
import javax.sql.DataSource;

/**
 * Opens database queues: {@code jdbc:postgresql:…}, {@code jdbc:mariadb:…}, {@code jdbc:mysql:…}, or {@code jdbc:}
 * with the application's {@link DataSource}. The application supplies the driver.
 */
public final class JdbcProvider implements EngineProvider {

    private static final String SCHEME = "jdbc";
    private static final int RANDOM_CHARS = 12;
    private static final int INSTANCE_CHARS_MAX = 40;

    public JdbcProvider() {}

    @Override
    public Set<String> schemes() {
        return Set.of(SCHEME);
    }

    @Override
    public TernMQ open(Address address, OpenOptions options) {
        return EngineMQ.of(engine(address, options, JdbcSettings.of(options.settings())), options);
    }

    static JdbcEngine engine(Address address, OpenOptions options, JdbcSettings settings) {
        if (options.tls().isPresent()) {
            throw new IllegalArgumentException(
                    "tls: with a JDBC URL (expected: the driver's TLS options in the URL, such as "
                            + "sslmode=verify-full)");
        }
        try {
            Database database = Database.open(DatabaseAddress.of(address, options), settings);
            return new JdbcEngine(
                    database, process(options.instance()), settings, options, InstantSource.system(), System::nanoTime);
        } catch (SQLException e) {
            throw SqlFailures.of("the queue could not be opened", e);
        }
    }

    /** Returns a unique id, so that a restarted process is not mistaken for its predecessor. */
    private static String process(String instance) {
        String random = UUID.randomUUID().toString().replace("-", "").substring(0, RANDOM_CHARS);
        String name = instance.replaceAll("[^A-Za-z0-9_.-]", "_");
        String begin = name.isEmpty() ? "process" : name.substring(0, Math.min(name.length(), INSTANCE_CHARS_MAX));
        return begin + '-' + random;
    }
}
