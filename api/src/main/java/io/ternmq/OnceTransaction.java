package io.ternmq;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The transaction of one call of {@link TernMQ#handleOnce}. Not thread-safe. */
final class OnceTransaction {

    private final Connection connection;
    private boolean isRolledBack;

    OnceTransaction(Connection connection) {
        this.connection = connection;
    }

    /** @param once records the message in the transaction, and returns false if it is recorded already */
    boolean run(BooleanSupplier once, TransactionalWork work) throws Exception {
        boolean autoCommit = connection.getAutoCommit();
        connection.setAutoCommit(false);
        boolean isFirst;
        try {
            isFirst = once.getAsBoolean();
            if (isFirst) {
                work.run(guarded());
                // After an SQL error that the work has swallowed, a commit can succeed without storing anything.
                // Recording the message again then fails (PostgreSQL) or finds no record (MySQL, after a deadlock).
                if (isRolledBack || once.getAsBoolean()) {
                    throw new IllegalStateException("The transaction was rolled back before the work returned."
                            + " With MyBatis, call commit() before you close the session");
                }
            }
            connection.commit();
        } catch (Throwable failure) {
            try {
                connection.rollback();
                connection.setAutoCommit(autoCommit); // not after a failed rollback, because it would commit
            } catch (SQLException e) {
                failure.addSuppressed(e);
            }
            throw failure;
        }
        connection.setAutoCommit(autoCommit);
        return isFirst;
    }

    private Connection guarded() {
        return (Connection) Proxy.newProxyInstance(
                OnceTransaction.class.getClassLoader(), new Class<?>[] {Connection.class}, this::invoke);
    }

    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    private @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        String name = method.getName();
        if (name.equals("commit") || name.equals("setAutoCommit") || name.equals("close")) {
            return null;
        }
        if (name.equals("equals")) {
            return proxy == arguments[0];
        }
        isRolledBack |= name.equals("rollback") && method.getParameterCount() == 0;
        try {
            return method.invoke(connection, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
