package io.ternmq.jdbc;

import io.ternmq.InvalidRequestException;
import io.ternmq.spi.SendRoute;
import io.ternmq.spi.TransactionSource;
import jakarta.transaction.Status;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.util.Objects;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Makes sends follow the calling thread's JTA transaction, as in Quarkus or a Jakarta EE server. Thread-safe.
 *
 * <pre>{@code
 * TernMQ mq = TernMQ.at("jdbc:").using(pool).open().following(JtaTransactions.joining(registry, pool));
 * }</pre>
 *
 * <p>Outside a transaction, a message is sent at once. In one that is marked for rollback or has timed out, a send throws
 * {@link InvalidRequestException}. Within a transaction, {@code sendAsync} blocks like {@code send}, and its future is
 * complete before the commit.
 */
public final class JtaTransactions implements TransactionSource {

    private static final String REMEDY = "Register one with TernMQBuilder.transactions, or use JtaTransactions.joining"
            + " with a queue or an outbox in the transaction's database";

    private final TransactionSynchronizationRegistry registry;
    private final @Nullable JtaDataSource joined;

    private JtaTransactions(TransactionSynchronizationRegistry registry, @Nullable JtaDataSource joined) {
        this.registry = Objects.requireNonNull(registry, "registry");
        this.joined = joined;
    }

    /**
     * Stores each message or cancellation in the transaction, which needs no XA. The queue or its outbox must be in the
     * pool's database; otherwise a send throws.
     *
     * @param registry the transaction manager's
     * @param pool must enlist its connections in the current transaction, as a container's {@code DataSource} does
     * @return the argument for {@link io.ternmq.TernMQ#following}
     */
    public static TransactionSource joining(TransactionSynchronizationRegistry registry, DataSource pool) {
        return new JtaTransactions(registry, new JtaDataSource(Objects.requireNonNull(pool, "pool")));
    }

    /**
     * {@linkplain io.ternmq.TernMQ#prepare Prepares} each message, and ends it as the transaction ends. This works with
     * any database, but the queue needs a {@link io.ternmq.TransactionChecker}. A delayed message or a cancellation throws.
     *
     * @param registry the transaction manager's
     * @return the argument for {@link io.ternmq.TernMQ#following}
     */
    public static TransactionSource preparing(TransactionSynchronizationRegistry registry) {
        return new JtaTransactions(registry, null);
    }

    @Override
    public @Nullable SendRoute route(Predicate<Object> canJoin) {
        int status = registry.getTransactionStatus();
        return switch (status) {
            case Status.STATUS_NO_TRANSACTION -> null;
            case Status.STATUS_COMMITTED -> new SendRoute.AfterCommit(null, false); // in a completion callback
            case Status.STATUS_ACTIVE ->
                joined == null ? new SendRoute.Prepare(halves(), REMEDY) : new SendRoute.Join(joined, null);
            default ->
                throw new InvalidRequestException("JTA transaction: in status " + status
                        + ", as after setRollbackOnly or a timeout (expected: an active one, or none)");
        };
    }

    private JtaHalfMessages halves() {
        if (registry.getResource(this) instanceof JtaHalfMessages known) {
            return known;
        }
        var halves = new JtaHalfMessages(registry);
        registry.registerInterposedSynchronization(halves);
        registry.putResource(this, halves);
        return halves;
    }
}
