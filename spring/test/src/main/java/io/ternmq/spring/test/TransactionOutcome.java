package io.ternmq.spring.test;

import io.ternmq.InvalidRequestException;
import io.ternmq.UnsupportedException;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Emulates a row written in the current transaction of Spring or {@code handleOnce}. It tells its listener, once,
 * whether the row would have been committed.
 */
final class TransactionOutcome implements TransactionSynchronization {

    /** The rows of the thread's call of {@code handleOnce}. */
    private static final ThreadLocal<@Nullable List<TransactionOutcome>> OWN_ROWS = new ThreadLocal<>();

    private final Object key;
    private final Consumer<Boolean> listener;
    private final Set<Object> laterSavepoints = Collections.newSetFromMap(new IdentityHashMap<>(1));
    private boolean isReported;

    private TransactionOutcome(Object key, Consumer<Boolean> listener) {
        this.key = key;
        this.listener = listener;
    }

    /** Stands for the DataSource in a test slice that has none. */
    static final Object NO_DATABASE = new Object();

    /**
     * Rejects a resource that the database engine would refuse to join. Also rejects a connection outside a Spring
     * transaction or {@code handleOnce}, because its commit could not be observed.
     */
    static void requireTransaction(Object resource) {
        if (!(resource instanceof DataSource) && !(resource instanceof Connection) && !resource.equals(NO_DATABASE)) {
            throw new UnsupportedException("joining a " + resource.getClass().getName()
                    + " (expected: a java.sql.Connection or a javax.sql.DataSource)");
        }
        if (ownRows(resource) != null) {
            return;
        }
        if (!TransactionSynchronizationManager.isActualTransactionActive()
                || !TransactionSynchronizationManager.isSynchronizationActive()) {
            throw new InvalidRequestException(
                    "joining a " + (resource instanceof DataSource ? "DataSource" : "Connection")
                            + ": no Spring transaction runs on it; call within @Transactional or a TransactionTemplate");
        }
    }

    /** A call of {@code handleOnce}, which has committed if it returns. */
    @FunctionalInterface
    interface Call {
        Object run() throws Throwable;
    }

    static Object withinHandleOnce(Call call) throws Throwable {
        List<TransactionOutcome> outer = OWN_ROWS.get();
        List<TransactionOutcome> rows = new ArrayList<>();
        OWN_ROWS.set(rows);
        try {
            Object result = call.run();
            rows.forEach(row -> row.report(true));
            return result;
        } finally {
            OWN_ROWS.set(outer);
            rows.forEach(row -> row.report(false));
        }
    }

    private static @Nullable List<TransactionOutcome> ownRows(Object resource) {
        return resource instanceof Connection ? OWN_ROWS.get() : null;
    }

    static void register(Object resource, Object key, Consumer<Boolean> listener) {
        var row = new TransactionOutcome(key, listener);
        List<TransactionOutcome> own = ownRows(resource);
        if (own == null) {
            TransactionSynchronizationManager.registerSynchronization(row);
        } else {
            own.add(row);
        }
    }

    static boolean isPending(Object resource, Object key) {
        List<TransactionOutcome> own = ownRows(resource);
        List<? extends TransactionSynchronization> rows =
                own == null ? TransactionSynchronizationManager.getSynchronizations() : own;
        return rows.stream()
                .anyMatch(each -> each instanceof TransactionOutcome row && !row.isReported && row.key.equals(key));
    }

    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    @Override
    public void savepoint(Object savepoint) {
        laterSavepoints.add(savepoint);
    }

    @Override
    public void savepointRollback(Object savepoint) {
        if (!laterSavepoints.contains(savepoint)) {
            report(false);
        }
    }

    @Override
    public void afterCommit() {
        report(true);
    }

    @Override
    public void afterCompletion(int status) {
        report(status == STATUS_COMMITTED);
    }

    private void report(boolean isCommitted) {
        if (!isReported) {
            isReported = true;
            listener.accept(isCommitted);
        }
    }
}
