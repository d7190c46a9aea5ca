package io.ternmq.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Does between the engine and real databases what proxies do that no package registry has, such as ProxySQL or those
 * of cloud providers. Configure it before the first connection.
 */
final class SqlProxy {

    /** Runs a statement, or fails instead, or both. */
    interface Interceptor {
        @Nullable
        Object around(String sql, Execution execution) throws SQLException;
    }

    interface Execution {
        @Nullable
        Object run() throws SQLException;
    }

    private final String primaryUrl;
    private @Nullable String standbyUrl;
    private UnaryOperator<String> rewrite = UnaryOperator.identity();
    private Interceptor interceptor = (sql, execution) -> execution.run();

    SqlProxy(String primaryUrl) {
        this.primaryUrl = primaryUrl;
    }

    /** Sends every SELECT there, whatever its comments, until a transaction has written or locked something. */
    SqlProxy readingFrom(String url) {
        standbyUrl = url;
        return this;
    }

    SqlProxy replacing(String target, String replacement) {
        UnaryOperator<String> earlier = rewrite;
        rewrite = sql -> earlier.apply(sql).replace(target, replacement);
        return this;
    }

    SqlProxy intercepting(Interceptor statements) {
        interceptor = statements;
        return this;
    }

    DataSource dataSource() {
        return new DriverManagerDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                return connect();
            }
        };
    }

    Connection connect() throws SQLException {
        Connection primary = DriverManager.getConnection(primaryUrl);
        var client = new Client(primary, standbyUrl == null ? primary : DriverManager.getConnection(standbyUrl));
        return proxy(Connection.class, (self, method, values) -> client.call(method, values));
    }

    private final class Client {
        private final Connection primary;
        private final Connection standby;
        private boolean isStarted;
        private boolean hasWritten;

        Client(Connection primary, Connection standby) {
            this.primary = primary;
            this.standby = standby;
        }

        @Nullable
        Object call(Method method, Object[] values) throws SQLException {
            switch (method.getName()) {
                case "prepareStatement" -> {
                    String sql = rewrite.apply((String) values[0]);
                    values[0] = sql;
                    Object statement = invoke(route(sql), method, values);
                    return proxy(
                            PreparedStatement.class,
                            (self, called, given) -> called.getName().startsWith("execute")
                                    ? interceptor.around(sql, () -> invoke(statement, called, given))
                                    : invoke(statement, called, given));
                }
                case "createStatement" -> {
                    return statement();
                }
                case "commit" -> {
                    hasWritten = false;
                    return interceptor.around("COMMIT", () -> invoke(primary, method, values));
                }
                case "rollback" -> hasWritten &= values != null; // a savepoint
                case "close" -> standby.close();
                default -> {}
            }
            return invoke(primary, method, values);
        }

        private Statement statement() throws SQLException {
            var current = new AtomicReference<>(primary.createStatement());
            return proxy(Statement.class, (self, method, values) -> {
                if (method.getName().startsWith("execute") && values != null) { // a batch stays on the primary
                    current.getAndSet(route((String) values[0]).createStatement())
                            .close();
                }
                return invoke(current.get(), method, values);
            });
        }

        private Connection route(String sql) throws SQLException {
            String bare = sql.replaceFirst("^/\\*.*?\\*/ *", "");
            if (bare.matches("START TRANSACTION|COMMIT|ROLLBACK")) {
                isStarted = bare.startsWith("START");
                hasWritten = false;
            } else if (!bare.startsWith("SELECT") || bare.endsWith("FOR UPDATE")) {
                hasWritten = isStarted || !primary.getAutoCommit();
            } else if (!hasWritten) {
                return standby;
            }
            return primary;
        }
    }

    /** Returns an interceptor that fails the first statement with this text while the flag is set, and clears it. */
    static Interceptor failing(AtomicBoolean isArmed, String text, boolean runsFirst, SQLException failure) {
        return (sql, execution) -> {
            if (!sql.contains(text) || !isArmed.getAndSet(false)) {
                return execution.run();
            }
            if (runsFirst) {
                execution.run();
            }
            throw failure;
        };
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(SqlProxy.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static @Nullable Object invoke(@Nullable Object target, Method method, Object[] values)
            throws SQLException {
        try {
            return method.invoke(target, values);
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof SQLException cause ? cause : new SQLException(e.getCause());
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
