package io.ternmq.jdbc;

import io.ternmq.BusyException;
import io.ternmq.ClosedException;
import io.ternmq.Lag;
import io.ternmq.OutboxMessages;
import io.ternmq.RecallResult;
import io.ternmq.ReceivedMessage;
import io.ternmq.SendReceipt;
import io.ternmq.UnavailableException;
import io.ternmq.UnsupportedException;
import io.ternmq.admin.HealthProblem;
import io.ternmq.engine.DaemonThreads;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.engine.TransactionOutbox;
import io.ternmq.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An outbox that creates its tables only when a transaction first needs them. If they exist, it opens without that,
 * because they may hold messages of an earlier run or of another instance. Thread-safe.
 */
final class OnDemandOutbox implements TransactionOutbox {
    private static final Logger LOG = LoggerFactory.getLogger(OnDemandOutbox.class);
    private static final Duration LOOK_EVERY = Duration.ofSeconds(15);

    // Opening needs two connections of the pool, and each transaction that waits for it holds one. So all but the first
    // give up early, and the first before a pool's usual timeout of 30 s.
    private static final Duration FIRST_WAIT = Duration.ofSeconds(20);
    private static final Duration OTHERS_WAIT = Duration.ofSeconds(5);

    private final DatabaseAddress address;
    private final String prefix;
    private final Supplier<TransactionOutbox> opener;
    private final LongSupplier nanoTime;
    private final CountDownLatch closed = new CountDownLatch(1);

    private volatile @Nullable TransactionOutbox outbox;
    /** Why the database cannot hold an outbox; null unless that is known. */
    private volatile @Nullable String unsupported;

    private volatile boolean hasWarned;
    private @Nullable FutureTask<TransactionOutbox> opening;
    private long openingNanos;

    OnDemandOutbox(DatabaseAddress address, String prefix, Supplier<TransactionOutbox> opener, LongSupplier nanoTime) {
        this.address = address;
        this.prefix = prefix;
        this.opener = opener;
        this.nanoTime = nanoTime;
    }

    /** Opens the outbox if its tables exist, now or later. A database that is down does not prevent the start. */
    OnDemandOutbox start() {
        openIfTablesExist();
        DaemonThreads.start("ternmq-outbox-watch", this::watch);
        return this;
    }

    private void watch() {
        try {
            while (!isOpen() && isSupported() && !closed.await(LOOK_EVERY.toMillis(), TimeUnit.MILLISECONDS)) {
                openIfTablesExist();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void openIfTablesExist() {
        try {
            if (!isOpen() && hasTables()) {

                var _ = opened();
            }
        } catch (SQLException | RuntimeException e) { // the application's DataSource may throw anything
            if (!hasWarned && closed.getCount() > 0) {
                hasWarned = true;
                LOG.warn("Cannot look for messages in the outbox '{}…', retrying: {}", prefix, e.toString());
            }
        }
    }

    /** Asks the catalog, because the database would log a query of a missing table as an error. */
    private boolean hasTables() throws SQLException {
        try (Connection connection = address.connect()) {
            String product = connection.getMetaData().getDatabaseProductName();
            String select = switch (product.toLowerCase(Locale.ROOT)) {
                case "postgresql" -> "SELECT 1 WHERE to_regclass(?) IS NOT NULL";
                case "mariadb", "mysql" ->
                    "SELECT 1 FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name = ?";
                default -> null;
            };
            if (select == null) {
                unsupported = "outbox: in " + product + " (expected: PostgreSQL, MariaDB or MySQL)";
                return false;
            }
            try (PreparedStatement statement = connection.prepareStatement(select)) {
                statement.setString(1, prefix + "version");
                try (ResultSet rows = statement.executeQuery()) {
                    return rows.next();
                }
            }
        }
    }

    private TransactionOutbox opened() {
        TransactionOutbox known = outbox;
        if (known != null) {
            return known;
        }
        FutureTask<TransactionOutbox> attempt;
        long waitNanos;
        synchronized (this) {
            requireUsable();
            if (opening == null || (opening.isDone() && outbox == null)) {
                opening = new FutureTask<>(this::open);
                openingNanos = nanoTime.getAsLong();
                DaemonThreads.start("ternmq-outbox-open", opening);
                waitNanos = FIRST_WAIT.toNanos();
            } else {
                waitNanos = openingNanos + OTHERS_WAIT.toNanos() - nanoTime.getAsLong();
            }
            attempt = opening;
        }
        try {
            return attempt.get(waitNanos, TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            throw new BusyException("outbox: still being opened for its first use; repeat the transaction", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnavailableException("interrupted while opening the outbox", e);
        }
    }

    private void requireUsable() {
        String reason = unsupported;
        if (reason != null) {
            throw new UnsupportedException(reason);
        }
        if (closed.getCount() == 0) {
            throw new ClosedException("outbox: the queue is closed");
        }
    }

    /** Runs on a thread of its own, where the DataSource knows neither a transaction nor a tenant. */
    private TransactionOutbox open() {
        try {
            var _ = hasTables();
        } catch (SQLException e) {
            throw SqlFailures.of("the outbox could not be opened", e);
        }
        requireUsable();
        TransactionOutbox created = opener.get();
        synchronized (this) {
            if (closed.getCount() > 0) {
                outbox = created;
                return created;
            }
        }
        created.close();
        throw new ClosedException("outbox: the queue is closed");
    }

    @Override
    public boolean isOpen() {
        return outbox != null;
    }

    @Override
    public boolean isSupported() {
        return unsupported == null;
    }

    @Override
    public boolean canJoin(Object resource) {
        try {
            return isSupported() && opened().canJoin(resource);
        } catch (UnsupportedException e) {
            unsupported = String.valueOf(e.getMessage());
            return false;
        }
    }

    @Override
    public SendReceipt send(OutgoingMessage message, Object resource) {
        return opened().send(message, resource);
    }

    @Override
    public boolean hasIssued(String handle) {
        return handle.startsWith(JdbcOutbox.HANDLE_PREFIX);
    }

    @Override
    public Optional<String> recallHandle(String id, Instant deliverAt) {
        return opened().recallHandle(id, deliverAt);
    }

    @Override
    public RecallResult recall(String topic, String handle, @Nullable Object resource) {
        return opened().recall(topic, handle, resource);
    }

    @Override
    public boolean once(String group, StoredMessage message, Object resource) {
        return opened().once(group, message, resource);
    }

    @Override
    public Lag lag() {
        return opened().lag();
    }

    @Override
    public OutboxMessages messages(Function<StoredMessage, ReceivedMessage> view) {
        return opened().messages(view);
    }

    @Override
    public List<HealthProblem> problems() {
        return opened().problems();
    }

    @Override
    public void close() {
        TransactionOutbox known;
        synchronized (this) {
            closed.countDown();
            known = outbox;
        }
        if (known != null) {
            known.close();
        }
    }
}
