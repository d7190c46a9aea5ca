package io.ternmq.jdbc.schedule;

import io.ternmq.InvalidRequestException;
import io.ternmq.QueueSelector;
import io.ternmq.QueueSelectors;
import io.ternmq.TernMQException;
import io.ternmq.UnsupportedException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.jdbc.message.MessageRows;
import io.ternmq.jdbc.send.DueMover;
import io.ternmq.jdbc.send.RouteMark;
import io.ternmq.jdbc.sql.DatabaseClock;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.PartitionMessage;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.state.Entry;
import io.ternmq.jdbc.state.EntryRows;
import io.ternmq.jdbc.state.OwnerEntries;
import io.ternmq.jdbc.state.SharedState;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.jdbc.topic.JdbcTopic;
import io.ternmq.jdbc.topic.JdbcTopics;
import io.ternmq.runtime.message.Awaiting;
import io.ternmq.schedule.ScheduleService;
import io.ternmq.schedule.ScheduleStore;
import io.ternmq.schedule.legacy.ScheduleDefinitionText;
import io.ternmq.schedule.legacy.ScheduleProgressText;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores each schedule and its progress in one entry. The transaction that sends a scheduled message also updates that
 * entry by compare-and-set. This guarantees that each tick fires once. A lease only avoids contention between
 * processes.
 */
public final class DatabaseSchedules implements ScheduleStore, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DatabaseSchedules.class);
    private static final String SPACE = "schedule";
    private static final String LEASE = "schedules";
    private static final int LEASE_POLLS = 4;

    /**
     * Separates the progress from the schedule. The separator cannot occur inside the progress, whose fields are
     * non-empty and end with U+0002.
     */
    private static final String SEPARATOR = "\u0002\u0002";

    private static final ScheduleDefinitionText DEFINITION = new ScheduleDefinitionText();
    private static final ScheduleProgressText PROGRESS = new ScheduleProgressText();

    private final Session session;
    private final EntryRows rows;
    private final SharedState state;
    private final JdbcTopics topics;
    private final DueMover mover;
    private final Duration leaseTime;
    private final ScheduleService service;
    private final QueueSelector selector = QueueSelectors.byKeyOrInTurn();

    /** The entries as last read or written; schedule thread only. */
    private final Map<String, Entry> known = new HashMap<>();

    /**
     * The change stamp that the last poll read. It changes whenever any schedule entry changes. Session thread only.
     */
    private long stamp;

    private volatile boolean isLeader;
    private volatile boolean isPassive;

    /** @param pollInterval how often the caller invokes {@link #poll} */
    public DatabaseSchedules(
            Session session,
            Dialect dialect,
            SharedState state,
            JdbcTopics topics,
            DueMover mover,
            DatabaseClock clock,
            Duration pollInterval) {
        this.session = session;
        this.rows = new EntryRows(dialect);
        this.state = state;
        this.topics = topics;
        this.mover = mover;
        this.leaseTime = pollInterval.multipliedBy(LEASE_POLLS);
        this.service = new ScheduleService(this, clock::nowMs, null, session.limits());
    }

    public ScheduleService service() {
        return service;
    }

    /** Prevents this process from acquiring the lease, so that other processes send the due messages. */
    public void leaveToOthers() {
        isPassive = true;
    }

    /** Takes or renews the lease if there are schedules, and notices the changes of other processes. Does not block. */
    public void poll() {
        if (!isEmpty()) {
            CompletableFuture<Boolean> _ = session.submit("polling the schedules", this::poll)
                    .exceptionally(failure -> {
                        LOG.debug("Failed to poll the schedules: {}", failure.toString());
                        return false;
                    });
        }
    }

    private boolean poll(Connection connection) throws SQLException {
        long current = isPassive ? 0 : rows.stamp(connection, SPACE);
        if (current == 0) {
            return resign(connection);
        }
        boolean wasLeader = isLeader;
        isLeader = state.acquire(connection, LEASE, leaseTime);
        if (isLeader && (!wasLeader || current != stamp)) {
            service.start();
        }
        stamp = current;
        return isLeader;
    }

    private boolean resign(Connection connection) throws SQLException {
        boolean wasLeader = isLeader;
        isLeader = false;
        return wasLeader && state.release(connection, LEASE);
    }

    @Override
    public boolean isEmpty() {
        return false; // another process may have stored one
    }

    @Override
    public boolean isLeader() {
        return isLeader;
    }

    @Override
    public void checkTopic(String topic) {
        translated(() -> {
            JdbcNames.checkTopic(topic);
            JdbcNames.requireNotInternal(topic);
            return true;
        });
    }

    @Override
    public Optional<Map<String, Supplier<Stored>>> readIfChanged() {
        Map<String, Entry> before = Map.copyOf(known);
        Map<String, Entry> current =
                isEmpty() ? before : call("reading the schedules", connection -> read(connection, before));
        if (current.equals(before)) {
            return Optional.empty();
        }
        known.clear();
        known.putAll(current);
        Map<String, Supplier<Stored>> all = new HashMap<>();
        known.forEach((name, entry) -> {
            int end = entry.value().indexOf(SEPARATOR) + 1;
            all.put(
                    name,
                    () -> new Stored(
                            DEFINITION.parse(List.of(name), entry.value().substring(end + 1)),
                            PROGRESS.parse(List.of(name), entry.value().substring(0, end))));
        });
        return Optional.of(all);
    }

    private Map<String, Entry> read(Connection connection, Map<String, Entry> before) throws SQLException {
        Map<String, Entry> current = new HashMap<>();
        for (Map.Entry<String, Long> version : rows.versions(connection, SPACE).entrySet()) {
            Entry entry = before.get(version.getKey());
            (entry != null && entry.version() == version.getValue()
                            ? Optional.of(entry)
                            : rows.get(connection, SPACE, version.getKey()))
                    .ifPresent(found -> current.put(found.name(), found));
        }
        return current;
    }

    /**
     * Encodes a schedule. The progress text already ends with the first character of the two-character separator, so
     * only the second is added.
     */
    private static Entry entry(String name, Stored schedule) {
        return new Entry(
                name,
                PROGRESS.format(schedule.progress()) + SEPARATOR.charAt(1) + DEFINITION.format(schedule.definition()),
                Entry.newVersion());
    }

    private long knownVersion(String name) {
        Entry entry = known.get(name);
        return entry == null ? Entry.ABSENT : entry.version();
    }

    @Override
    public boolean put(String name, Stored schedule) {
        Entry entry = entry(name, schedule);
        long expected = knownVersion(name);
        boolean isStored = write(entry, connection -> rows.put(connection, SPACE, entry, expected));
        poll();
        return isStored;
    }

    @Override
    public boolean send(String name, Stored before, Stored after, TickMessage message) {
        PartitionMessage sent = translated(() -> {
            JdbcTopic topic = Awaiting.get(topics.find(message.topic())
                    .thenCompose(reloaded -> topics.getOrCreateWithinLimit(message.topic())));
            topic.requireWritableForAdmin();
            return new PartitionMessage(
                    topic.route(selector, message.properties()).id(),
                    RouteMark.of(topic.routeSize(message.properties()))
                            .inPropertiesOf(MessageRows.create(
                                    message.id(), message.sentMs(), message.properties(), message.body())));
        });
        Entry entry = entry(name, after);
        long expected = knownVersion(name);
        boolean isStored = write(entry, connection -> rows.putAndSend(connection, SPACE, entry, expected, sent));
        mover.expect();
        return isStored;
    }

    private boolean write(Entry entry, Session.Work<Boolean> work) {
        boolean isStored = call("storing schedule '" + entry.name() + "'", work);
        if (isStored) {
            known.put(entry.name(), entry);
        }
        return isStored;
    }

    @Override
    public boolean delete(String name) {
        long expected = knownVersion(name);
        boolean isDeleted = call("deleting schedule '" + name + "'", connection -> {
            boolean existed = rows.delete(connection, SPACE, name, expected);
            if (existed) {
                new OwnerEntries(rows).remove(connection, DefinitionAdmin.Kind.SCHEDULE, name);
            }
            return existed;
        });
        if (isDeleted) {
            known.remove(name);
        }
        return isDeleted;
    }

    private <T> T call(String operation, Session.Work<T> work) {
        return translated(() -> Awaiting.get(session.submit(operation, work)));
    }

    private static <T> T translated(Supplier<T> action) {
        try {
            return action.get();
        } catch (UnsupportedException e) {
            throw AdminException.unsupported(String.valueOf(e.getMessage()));
        } catch (InvalidRequestException e) {
            throw AdminException.invalid(String.valueOf(e.getMessage()));
        } catch (TernMQException e) {
            throw new AdminException(AdminException.Kind.UNAVAILABLE, "failed", String.valueOf(e.getMessage()));
        }
    }

    /** Stops sending, and queues the release of the lease. Call it before the session is closed. */
    @Override
    public void close() {
        leaveToOthers();
        service.close();
        if (isLeader) {
            poll();
        }
    }
}
