package io.ternmq.jdbc;

import io.ternmq.BusyException;
import io.ternmq.ClosedException;
import io.ternmq.Lag;
import io.ternmq.OutboxMessages;
import io.ternmq.RecallResult;
import io.ternmq.ReceivedMessage;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.UnsupportedException;
import io.ternmq.admin.HealthProblem;
import io.ternmq.engine.DaemonThreads;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.engine.TransactionOutbox;
import io.ternmq.jdbc.outbox.OutboxEnvelopes;
import io.ternmq.jdbc.sql.BorrowedConnection;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An outbox that creates its tables only when a transaction first needs them. If they exist, it opens without that,
 * because they may hold messages of an earlier run or of another instance. Thread-safe.
 */
final class OnDemandOutbox implements TransactionOutbox {
    private static final Logger LOG = LoggerFactory.getLogger(OnDemandOutbox.class);
    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);

    /**
     * New tables are not used for this long. By then every instance has seen them, and keeps its direct sends behind
     * their messages.
     */
    private static final Duration NOTICE = LOOK_EVERY.multipliedBy(3).dividedBy(2);

    /** Less than a pool's usual timeout of 30 s. */
    private static final Duration OPENING_WAIT = Duration.ofSeconds(25);

    /** Without a spare connection, the opening may need those of its callers, so all but the first give up early. */
    private static final Duration CROWDED_WAIT = Duration.ofSeconds(5);

    private final DatabaseAddress pool;
    private final SpareConnection address;
    private final String prefix;
    private final Function<DatabaseAddress, TransactionOutbox> opener;
    private final LongSupplier nanoTime;
    private final CountDownLatch closed = new CountDownLatch(1);

    private volatile @Nullable TransactionOutbox outbox;
    /** Why the database cannot hold an outbox; null unless that is known. */
    private volatile @Nullable String unsupported;

    /** What the last look that succeeded has found. */
    private volatile Tables tables = Tables.UNKNOWN;

    /** Messages are stored from this time on; see {@link #NOTICE}. */
    private volatile long usableNanos;

    private volatile boolean hasWarned;
    private @Nullable FutureTask<TransactionOutbox> opening;
    private long openingNanos;

    private enum Tables {
        UNKNOWN,
        ABSENT,
        /** They have appeared while this instance was running. */
        NEW,
        OLD
    }

    OnDemandOutbox(
            DatabaseAddress address,
            String prefix,
            Function<DatabaseAddress, TransactionOutbox> opener,
            LongSupplier nanoTime) {
        this.pool = address;
        this.address = new SpareConnection(address, nanoTime);
        this.prefix = prefix;
        this.opener = opener;
        this.nanoTime = nanoTime;
    }

    /** Opens the outbox if its tables exist, now or later. A database that is down does not prevent the start. */
    OnDemandOutbox start() {
        try {
            pool.initialize();
            openIfTablesExist();
        } catch (SQLException | RuntimeException e) { // the application's DataSource may throw anything
            onLookFailed(e);
        }
        DaemonThreads.start("ternmq-outbox-watch", this::watch);
        return this;
    }

    private void watch() {
        try (address) {
            while (!isOpen() && isSupported() && !closed.await(LOOK_EVERY.toMillis(), TimeUnit.MILLISECONDS)) {
                try {
                    openIfTablesExist();
                } catch (SQLException | RuntimeException e) {
                    onLookFailed(e);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void openIfTablesExist() throws SQLException {
        if (isOpen() || isOpening()) {
            return;
        }
        if (hasTables()) {
            var _ = opened();
        } else if (isSupported()) {
            address.keep();
        }
    }

    private synchronized boolean isOpening() {
        return opening != null && !opening.isDone();
    }

    private void onLookFailed(Exception failure) {
        if (failure instanceof IllegalStateException && tables == Tables.UNKNOWN) {
            tables = Tables.ABSENT; // a DataSource that only routes to tenants leads to no outbox
        }
        if (!hasWarned && closed.getCount() > 0) {
            hasWarned = true;
            LOG.warn("Cannot look for messages in the outbox '{}…', retrying: {}", prefix, failure.toString());
        }
    }

    /** Asks the catalog, because the database would log a query of a missing table as an error. */
    private boolean hasTables() throws SQLException {
        if (address.isKept()) {
            try (BorrowedConnection borrowed = address.borrow()) {
                return hasTables(borrowed.connection());
            }
        }
        try (Connection connection = address.connect()) {
            return hasTables(connection);
        }
    }

    private boolean hasTables(Connection connection) throws SQLException {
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
                boolean exists = rows.next();
                onLook(exists);
                return exists;
            }
        }
    }

    private synchronized void onLook(boolean exists) {
        if (tables == Tables.UNKNOWN || tables == Tables.ABSENT) {
            Tables present = tables == Tables.ABSENT ? Tables.NEW : Tables.OLD;
            tables = exists ? present : Tables.ABSENT;
        }
    }

    private TransactionOutbox opened() {
        return opened(OPENING_WAIT);
    }

    private TransactionOutbox opened(Duration timeout) {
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
                waitNanos = timeout.toNanos();
            } else {
                Duration longest = address.isKept() ? OPENING_WAIT : CROWDED_WAIT;
                waitNanos = Math.min(timeout.toNanos(), openingNanos + longest.toNanos() - nanoTime.getAsLong());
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
        TransactionOutbox created = opener.apply(address);
        address.close(); // the outbox now has a reserve of its own
        onLook(true);
        usableNanos = nanoTime.getAsLong() + (tables == Tables.NEW ? NOTICE.toNanos() : 0);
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
    public boolean tryOpen() {
        try {
            var _ = opened();
            return true;
        } catch (UnsupportedException e) {
            unsupported = String.valueOf(e.getMessage());
            return false;
        } catch (TernMQException e) {
            if (tables != Tables.ABSENT) {
                throw e;
            }
            LOG.warn("Sending without an outbox, because none can be created: {}", e.toString());
            return false;
        }
    }

    @Override
    public List<SendReceipt> send(List<OutgoingMessage> messages, Object resource) {
        TransactionOutbox open = opened();
        try {
            var _ = closed.await(usableNanos - nanoTime.getAsLong(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnavailableException("interrupted while opening the outbox", e);
        }
        return open.send(messages, resource);
    }

    @Override
    public @Nullable CompletableFuture<Void> whenRelayed(List<OutgoingMessage> messages, Duration timeout) {
        if (!isOpen()) {
            if (tables == Tables.ABSENT
                    || !isSupported()
                    || OutboxEnvelopes.keysBefore(messages).isEmpty()) {
                return null;
            }
            if (tables == Tables.UNKNOWN) {
                throw new UnavailableException(
                        "not sent to '" + messages.getFirst().message().topic()
                                + "', because earlier messages with its key may wait in the outbox, whose database is unreachable");
            }
        }
        return opened(timeout).whenRelayed(messages, timeout);
    }

    @Override
    public boolean hasIssued(String handle) {
        return handle.startsWith(JdbcOutbox.HANDLE_PREFIX);
    }

    @Override
    public Optional<String> recallHandle(String topic, String id, Instant deliverAt) {
        return opened().recallHandle(topic, id, deliverAt);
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
        address.close();
        if (known != null) {
            known.close();
        }
    }
}
