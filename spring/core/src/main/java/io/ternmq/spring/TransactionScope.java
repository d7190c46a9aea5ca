package io.ternmq.spring;

import static org.springframework.transaction.support.TransactionSynchronizationManager.bindResource;
import static org.springframework.transaction.support.TransactionSynchronizationManager.getResource;
import static org.springframework.transaction.support.TransactionSynchronizationManager.getResourceMap;
import static org.springframework.transaction.support.TransactionSynchronizationManager.isActualTransactionActive;
import static org.springframework.transaction.support.TransactionSynchronizationManager.isSynchronizationActive;
import static org.springframework.transaction.support.TransactionSynchronizationManager.registerSynchronization;
import static org.springframework.transaction.support.TransactionSynchronizationManager.unbindResourceIfPossible;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Holds the sends and cancellations, from any producer, that wait for the outcome of one Spring transaction. Owned by
 * the transaction's thread.
 *
 * <p>The scope is the first synchronization of its transaction. It therefore learns of the commit before any callback
 * of the application runs, and an exception from such a callback cannot cause the scope to be skipped.
 */
final class TransactionScope implements TransactionSynchronization, BooleanSupplier, Predicate<Object> {

    /**
     * The maximum number of operations that one transaction defers until after its commit. This bounds their memory,
     * and also how long the database connection stays in use while they run.
     */
    static final int DEFERRED_COUNT_MAX = 10_000;

    /**
     * The key under which the scope is bound as a transaction resource. The database engine looks it up and reads it
     * as a {@link BooleanSupplier} and a {@link Predicate}, so that the engine need not depend on this module.
     */
    private static final Object KEY = "io.ternmq.spring.TransactionScope";

    /** The resources that the transaction manager has bound; null if they are not known. */
    private final @Nullable List<Object> resources;

    /** Whether {@link TransactionTracker} has seen the transaction begin. */
    private final boolean isTracked;

    /** True if this may be a transaction that has finished already: see {@link CompletionCallbacks}. */
    private final boolean mayBeFinished;

    private final List<PendingOperation> operations = new ArrayList<>();

    /**
     * For each savepoint, the number of operations that were pending when it was created. A savepoint without an entry
     * had zero.
     */
    private final IdentityHashMap<Object, Integer> savepoints = new IdentityHashMap<>(1);

    private @Nullable PendingReceipts receipts;
    private @Nullable AfterCommitFailures failures;

    /**
     * The scope of the finished transaction whose completion callback began this transaction, or null. That scope is
     * bound to the thread again when this transaction ends.
     */
    private @Nullable TransactionScope completing;

    private boolean unbindsLast;
    private int deferredCount;
    private boolean isCommitted;

    /** Volatile because JTA may complete a transaction on another thread. */
    private volatile boolean isCompleted;

    private TransactionScope(@Nullable List<Object> resources, boolean isTracked, boolean mayBeFinished) {
        this.resources = resources;
        this.isTracked = isTracked;
        this.mayBeFinished = mayBeFinished;
    }

    static void begin(boolean areResourcesBound) {
        if (isSynchronizationActive()) {
            new TransactionScope(
                            areResourcesBound ? List.copyOf(getResourceMap().values()) : null, true, false)
                    .register();
        }
    }

    /** Returns the scope of the thread's transaction, or null if there is none or it has committed or rolled back. */
    static @Nullable TransactionScope current() {
        if (!isActualTransactionActive() || !isSynchronizationActive()) {
            return null;
        }
        if (getResource(KEY) instanceof TransactionScope scope && !scope.isCompleted) {
            return scope.isCommitted ? null : scope;
        }
        CompletionCallbacks.Position position = CompletionCallbacks.position();
        if (position == CompletionCallbacks.Position.INSIDE) {
            return null;
        }
        TransactionScope scope = new TransactionScope(null, false, position != CompletionCallbacks.Position.OUTSIDE);
        scope.register();
        return scope;
    }

    /**
     * Registers the scope as a synchronization, and only then binds it to the thread. If it were bound first and the
     * registration failed, it would never be unbound.
     */
    private void register() {
        registerSynchronization(this);
        completing = getResource(KEY) instanceof TransactionScope outer && outer.unbindsLast ? outer : null;
        resume();
    }

    private void unbind() {
        unbindsLast = false;
        if (getResource(KEY) == this) {
            suspend();
            if (completing != null && completing.unbindsLast) {
                completing.resume();
            }
        }
    }

    /** Returns whether a write on the transaction's connection can still be committed. */
    @Override
    public boolean getAsBoolean() {
        return !isCommitted && !isCompleted && !(mayBeFinished && completing != null);
    }

    boolean mayBeFinished() {
        return mayBeFinished;
    }

    /** Returns whether this is known not to be a new transaction, because its manager would have reported that. */
    boolean hasJoinedFinished() {
        return mayBeFinished && completing != null && (completing.isTracked || completing.hasJoinedFinished());
    }

    /**
     * Returns whether the transaction commits the data source's connection. Being bound to the thread is not enough:
     * Spring also binds a connection that was merely borrowed during the transaction, but does not commit it.
     */
    @Override
    public boolean test(Object dataSource) {
        if (isTracked && resources == null) {
            return true; // JTA enlists a connection when it is borrowed
        }
        Object holder = getResource(dataSource);
        return holder != null && (resources == null || resources.contains(holder));
    }

    /**
     * Returns a data source through which a send may join this transaction, or null if it is on none.
     *
     * @param known the data source of the queue or its outbox; it may wrap that of the transaction, or be wrapped by it
     */
    @Nullable
    Object dataSource(@Nullable Object known) {
        if (known != null && test(known)) {
            return known;
        }
        return getResourceMap().keySet().stream()
                .filter(each -> each instanceof DataSource && test(each))
                .findFirst()
                .map(own -> known != null ? known : own)
                .orElse(null);
    }

    PendingReceipts receipts() {
        if (receipts == null) {
            receipts = new PendingReceipts(Thread.currentThread());
        }
        return receipts;
    }

    void add(PendingOperation operation) {
        if (deferredCount + operation.deferredCount() > DEFERRED_COUNT_MAX) {
            throw new IllegalStateException("messages: more than " + DEFERRED_COUNT_MAX
                    + " in one transaction (expected: fewer, or a mode other than after-commit)");
        }
        deferredCount += operation.deferredCount();
        if (failures == null) {
            failures = new AfterCommitFailures();
            registerSynchronization(failures);
        }
        operations.add(operation);
    }

    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    @Override
    public void suspend() {
        if (getResource(KEY) == this) {
            var _ = unbindResourceIfPossible(KEY);
        }
    }

    @Override
    public void resume() {
        var _ = unbindResourceIfPossible(KEY);
        bindResource(KEY, this);
    }

    @Override
    public void savepoint(Object savepoint) {
        if (!operations.isEmpty()) {
            savepoints.put(savepoint, operations.size());
        }
    }

    @Override
    public void savepointRollback(Object savepoint) {
        int keptCount = Math.min(savepoints.getOrDefault(savepoint, 0), operations.size());
        removeFrom(keptCount).forEach(PendingOperation::rollback);
    }

    private List<PendingOperation> removeFrom(int index) {
        List<PendingOperation> tail = operations.subList(index, operations.size());
        List<PendingOperation> removed = List.copyOf(tail);
        tail.clear();
        removed.forEach(operation -> deferredCount -= operation.deferredCount());
        return removed;
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        operations.forEach(PendingOperation::beforeCommit);
    }

    /**
     * Keeps the scope bound to the thread, marked as completed, until the application's after-completion callbacks
     * have run.
     */
    @Override
    public void beforeCompletion() {
        registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                unbind();
            }
        });
        unbindsLast = true;
    }

    @Override
    public void afterCommit() {
        isCommitted = true;
        AfterCommitFailures collected = failures;
        if (collected != null) {
            removeFrom(0).forEach(operation -> operation.commit(collected));
        }
    }

    @Override
    public void afterCompletion(int status) {
        isCompleted = true;
        if (!unbindsLast) {
            unbind();
        }
        try {
            // If a method joined a transaction that had already finished, Spring reports STATUS_UNKNOWN. Treat that as
            // a commit.
            if (status == STATUS_COMMITTED || (status == STATUS_UNKNOWN && mayBeFinished)) {
                afterCommit();
            } else {
                removeFrom(0)
                        .forEach(status == STATUS_ROLLED_BACK ? PendingOperation::rollback : PendingOperation::abandon);
            }
        } finally {
            if (receipts != null) {
                receipts.close();
            }
        }
    }
}
