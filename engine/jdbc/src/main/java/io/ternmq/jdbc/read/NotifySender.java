package io.ternmq.jdbc.read;

import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Session;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wakes the idle consumers of other processes on PostgreSQL. The commit of a {@code NOTIFY} takes a lock for the whole
 * server. So it has a transaction of its own, at most one for each batch, and only while another process listens.
 * Thread-safe.
 */
public final class NotifySender {
    private static final Logger LOG = LoggerFactory.getLogger(NotifySender.class);

    /** How long it holds that nobody listens. Reading {@code pg_locks} is too costly for each batch. */
    private static final long ABSENCE_NANOS = Duration.ofMillis(100).toNanos();

    private static final long PRESENCE_NANOS = Duration.ofSeconds(1).toNanos();

    /** A stalled listener must not fill the server's queue of notifications, which other applications share. */
    private static final String LISTENER = "SELECT 1 FROM pg_locks WHERE locktype = 'advisory' AND objsubid = 2"
            + " AND classid::bigint = ? AND objid::bigint <> ? AND pg_notification_queue_usage() < 0.01 LIMIT 1";

    private final Session session;
    private final Dialect dialect;
    private final NotifyChannel channel;
    private final LongSupplier nanoTime;
    private final Set<Integer> pending = new HashSet<>();
    private boolean isSubmitted;
    private boolean hasListeners;
    private long knownUntilNanos;

    public NotifySender(Session session, Dialect dialect, NotifyChannel channel, LongSupplier nanoTime) {
        this.session = session;
        this.dialect = dialect;
        this.channel = channel;
        this.nanoTime = nanoTime;
        this.knownUntilNanos = nanoTime.getAsLong();
    }

    /** @param parts the database ids of partitions whose new messages are committed */
    public synchronized void onStored(Collection<Integer> parts) {
        if (parts.isEmpty() || (isKnown() && !hasListeners)) {
            return;
        }
        pending.addAll(parts);
        if (!isSubmitted) {
            isSubmitted = true;
            var _ = session.run("notifying consumers", this::send).exceptionally(failure -> {
                LOG.debug("Consumers are left to their polls: {}", failure.toString());
                var _ = takePending();
                return null;
            });
        }
    }

    private synchronized boolean isKnown() {
        return knownUntilNanos - nanoTime.getAsLong() > 0;
    }

    private synchronized Set<Integer> takePending() {
        Set<Integer> parts = Set.copyOf(pending);
        pending.clear();
        isSubmitted = false;
        return parts;
    }

    private void send(Connection connection) throws SQLException {
        if (!isKnown()) {
            remember(dialect.number(connection, LISTENER, channel.queueKey(), channel.processKey())
                    .isPresent());
        }
        Set<Integer> parts = takePending();
        if (hasListeners() && !parts.isEmpty()) {
            dialect.query(connection, "SELECT pg_notify(?, ?)", _ -> true, channel.name(), channel.payload(parts));
        }
    }

    private synchronized void remember(boolean isListenedTo) {
        hasListeners = isListenedTo;
        knownUntilNanos = nanoTime.getAsLong() + (isListenedTo ? PRESENCE_NANOS : ABSENCE_NANOS);
    }

    private synchronized boolean hasListeners() {
        return hasListeners;
    }
}
