package io.ternmq.jdbc;

import io.ternmq.UnavailableException;
import io.ternmq.engine.DaemonThreads;
import io.ternmq.jdbc.sql.BorrowedConnection;
import io.ternmq.spi.Address;
import io.ternmq.spi.OpenOptions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;

/** Where connections come from: a JDBC URL, or the application's {@link DataSource}. Thread-safe. */
interface DatabaseAddress {

    Connection connect() throws SQLException;

    /** Returns a connection in auto-commit mode, which the caller must close. */
    default BorrowedConnection borrow() throws SQLException {
        return BorrowedConnection.of(connect());
    }

    /** Runs on the thread that opens the queue, before any other connects. */
    default void initialize() throws SQLException {}

    /**
     * Returns whether connections are pooled.
     *
     * @param held a connection from {@link #connect}
     * @throws UnavailableException when the pool cannot supply a second connection
     */
    boolean checkPool(Connection held);

    /** Returns whether it is a pool that is known to be large enough to do without one more connection. */
    default boolean isLargePool() {
        return false;
    }

    /** @throws IllegalArgumentException when the address and the options do not name exactly one database */
    static DatabaseAddress of(Address address, OpenOptions options) {
        Optional<Object> resource = options.resource();
        if (resource.isPresent()) {
            if (!(resource.get() instanceof DataSource data)) {
                throw new IllegalArgumentException(
                        "using: a " + resource.get().getClass().getName() + " (expected: a javax.sql.DataSource)");
            }
            if (!address.rest().isEmpty()) {
                throw new IllegalArgumentException(
                        "address: a JDBC URL and a DataSource (expected: one of them; jdbc: alone with a DataSource)");
            }
            return new OfDataSource(data);
        }
        if (address.rest().isEmpty()) {
            throw new IllegalArgumentException("address: 'jdbc:' (expected: a JDBC URL such as"
                    + " jdbc:postgresql://localhost/shop, or a DataSource by TernMQ.at(\"jdbc:\").using(dataSource))");
        }
        return new OfUrl(address.toString(), options);
    }

    final class OfUrl implements DatabaseAddress {
        private static final Pattern PASSWORD_PARAMETER = Pattern.compile("(?i)(password\\d?=)[^&]+");
        private static final Pattern USER_INFO = Pattern.compile("//[^:/?]*:([^?]+@)");

        /**
         * By default, MySQL's driver connects read-only to every host but the first, and keeps returning to the first,
         * which is no longer the primary after a failover.
         */
        private static final Map<String, String> MYSQL_FAILOVER =
                Map.of("failOverReadOnly", "false", "secondsBeforeRetrySource", "0", "queriesBeforeRetrySource", "0");

        private final String url;
        private final OpenOptions options;

        OfUrl(String url, OpenOptions options) {
            this.url = url;
            this.options = options;
            if (url.startsWith(PostgresUrl.SCHEME)) {
                PostgresUrl.check(url);
            }
            try {
                var _ = DriverManager.getDriver(url);
                // Do not attach the exception: its message shows the URL, which may contain a password.
            } catch (SQLException missing) {
                throw new IllegalArgumentException("address: no driver for jdbc:" + url.split(":", 3)[1]
                        + " (expected: the database's JDBC driver on the class path)");
            }
        }

        @Override
        public Connection connect() throws SQLException {
            Properties properties = new Properties();
            options.credentials().ifPresent(credentials -> {
                properties.setProperty("user", credentials.accessKey());
                properties.setProperty("password", credentials.secretKey());
            });
            if (url.startsWith("jdbc:postgresql")) {
                // With this setting, bodies are transferred in binary from a statement's first execution. The URL may
                // override the setting.
                properties.setProperty("prepareThreshold", "1");
            }
            if (url.startsWith("jdbc:mysql:")) {
                MYSQL_FAILOVER.forEach((name, value) -> {
                    if (!url.contains(name + '=')) {
                        properties.setProperty(name, value);
                    }
                });
            }
            try {
                return DriverManager.getConnection(url, properties);
            } catch (SQLException failure) {
                throw withoutPassword(failure);
            }
        }

        /**
         * Removes the password from a failure. Drivers quote a malformed URL, or a part of it, in the exception or its
         * causes.
         */
        private SQLException withoutPassword(SQLException failure) {
            for (Throwable each = failure; each != null; each = each.getCause()) {
                String message = String.valueOf(each.getMessage());
                if (!redact(message).equals(message)) {
                    return new SQLException(
                            redact(String.valueOf(failure.getMessage())),
                            failure.getSQLState(),
                            failure.getErrorCode());
                }
            }
            return failure;
        }

        private String redact(String message) {
            Matcher userInfo = USER_INFO.matcher(url);
            String rest = userInfo.find() ? message.replace(userInfo.group(1), "***@") : message;
            return PASSWORD_PARAMETER.matcher(rest).replaceAll("$1***");
        }

        @Override
        public boolean checkPool(Connection held) {
            return false;
        }
    }

    /** Borrows connections from the application's DataSource. */
    final class OfDataSource implements DatabaseAddress {

        /**
         * How long to wait for a connection. This is longer than the default timeout of common pools, and bounds the
         * wait for pools that have no timeout.
         */
        private static final Duration BORROW_TIMEOUT = Duration.ofSeconds(35);

        private static final List<String> DRIVER_CLASSES = List.of(
                "org.postgresql.jdbc.PgConnection", "com.mysql.cj.jdbc.ConnectionImpl", "org.mariadb.jdbc.Connection");

        /** JDBC has no such method. These are HikariCP's, Druid's and Tomcat's, and DBCP's. */
        private static final List<String> POOL_SIZE_GETTERS =
                List.of("getMaximumPoolSize", "getMaxActive", "getMaxTotal");

        /** No more than the default of any of those pools. */
        private static final int LARGE_POOL_SIZE = 8;

        private final DataSource source;

        OfDataSource(DataSource source) {
            this.source = source;
        }

        @Override
        public Connection connect() throws SQLException {
            return source.getConnection();
        }

        /** A lazy DataSource may need locks that this thread holds, such as those of a starting Spring context. */
        @Override
        public void initialize() throws SQLException {
            connect().close();
        }

        /**
         * Recognises a pool by the fact that it wraps the driver's connections. The pool in MariaDB's driver does not
         * wrap them, so it is recognised by the class name of the DataSource.
         */
        @Override
        public boolean checkPool(Connection held) {
            requireSecondConnection(held);
            return isPool(held);
        }

        @Override
        public boolean isLargePool() {
            for (String getter : POOL_SIZE_GETTERS) {
                try {
                    return source.getClass().getMethod(getter).invoke(source) instanceof Integer size
                            && size >= LARGE_POOL_SIZE;
                } catch (ReflectiveOperationException e) {
                    // another kind of pool
                }
            }
            return false;
        }

        boolean isPool(Connection held) {
            return !DRIVER_CLASSES.contains(held.getClass().getName())
                    || source.getClass().getSimpleName().contains("Pool");
        }

        // a DataSource that has only one connection returns the same object every time
        @SuppressWarnings("ReferenceEquality")
        private void requireSecondConnection(Connection held) {
            FutureTask<Boolean> borrowing = new FutureTask<>(() -> {
                try (Connection second = source.getConnection()) {
                    // getMetaData() forces a lazy proxy to actually borrow a connection
                    return second.getMetaData() != null && second != held;
                }
            });
            DaemonThreads.start("ternmq-pool-check", borrowing);
            try {
                if (!borrowing.get(BORROW_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                    throw tooSmall("it returns the same connection each time");
                }
            } catch (ExecutionException e) {
                throw tooSmall(String.valueOf(e.getCause()));
            } catch (TimeoutException e) {
                throw tooSmall("none within " + BORROW_TIMEOUT.toSeconds() + " s");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new UnavailableException("interrupted while waiting for the DataSource", e);
            } finally {
                borrowing.cancel(true);
            }
        }

        private static UnavailableException tooSmall(String reason) {
            return new UnavailableException(
                    "pool size: the DataSource has no second connection; use a pool of at least 2, because the queue holds one: "
                            + reason);
        }
    }
}
