package io.ternmq.jdbc.send;

import io.ternmq.TernMQException;
import io.ternmq.engine.Engine.Scheduled;
import io.ternmq.engine.Engine.Scheduler;
import io.ternmq.jdbc.sql.DatabaseClock;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.DueMessage;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.sql.TopicSize;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves due messages from {@code tern_waiting} to the log. Every process polls for due messages periodically, and
 * polls sooner after its own sends. Only one process moves messages at a time, which preserves their order. Public
 * methods are thread-safe; the rest runs on the session thread.
 */
public final class OutboxRelay {

    private static final Logger LOG = LoggerFactory.getLogger(OutboxRelay.class);

    private static final Duration FIRST_PAUSE = Duration.ofMillis(5);
    private static final Duration FAILURE_PAUSE = Duration.ofSeconds(1);
    private static final int COUNT_MAX = 512;
    private static final long RETRY_MS = 20;

    /**
     * How far each poll looks back, measured from the due time of the message that was moved last.
     *
     * <p>A row whose transaction commits late can have an earlier due time than rows that were already moved. Scanning
     * from the very beginning would find it, but is slow because the database must visit the deleted rows. So a normal
     * poll looks back only this far. A full scan runs at an interval proportional to how long the last full scan took.
     */
    private static final long LOOKBACK_MS = 1_000;

    private static final long FULL_SCAN_COST_FACTOR = 50;
    private static final long FULL_SCAN_NANOS_MIN = Duration.ofSeconds(1).toNanos();

    private final Session session;
    private final Dialect dialect;
    private final DatabaseClock clock;
    private final Runnable onStored;
    private final Scheduler scheduler;
    private final LongSupplier nanoTime;
    private final Duration pauseMax;
    private final LockedRows locked = new LockedRows();
    private long movedDueMs;
    private long nextFullScanNanos;
    private Duration pause = FIRST_PAUSE;
    private @Nullable Scheduled next;
    private long nextNanos;
    private boolean isSubmitted;
    private boolean isFailing;

    /**
     * @param onStored called when messages have been moved to the log
     * @param pauseMax the maximum poll interval
     */
    public OutboxRelay(
            Session session,
            Dialect dialect,
            DatabaseClock clock,
            Runnable onStored,
            Scheduler scheduler,
            LongSupplier nanoTime,
            Duration pauseMax) {
        this.session = session;
        this.dialect = dialect;
        this.clock = clock;
        this.onStored = onStored;
        this.scheduler = scheduler;
        this.nanoTime = nanoTime;
        this.pauseMax = pauseMax;
        this.nextFullScanNanos = nanoTime.getAsLong();
    }

    /** Polls soon and frequently for a while, because a message was sent that is due immediately. */
    public synchronized void expect() {
        pause = FIRST_PAUSE;
        scheduleAtMost(pause);
    }

    /**
     * Schedules a poll for the due time of a message that this process has stored.
     *
     * @param dueMs by the database clock
     */
    public synchronized void expect(long dueMs) {
        // Cap the delay at the regular poll interval. While a poll is running, no other poll is scheduled, so the one
        // scheduled here may become the next poll.
        scheduleAtMost(Duration.ofMillis(Math.min(pauseMax.toMillis(), Math.max(0, dueMs - clock.nowMs()))));
    }

    private synchronized void later(Duration after) {
        if (next != null) {
            next.cancel();
        }
        nextNanos = nanoTime.getAsLong() + after.toNanos();
        next = scheduler.schedule(after, this::submitPoll);
    }

    private synchronized void submitPoll() {
        next = null;
        if (!isSubmitted) {
            isSubmitted = true;
            try {
                session.execute(this::poll);
            } catch (TernMQException closedOrBusy) {
                isSubmitted = false;
                later(FAILURE_PAUSE);
            }
        }
    }

    private void poll() {
        synchronized (this) {
            isSubmitted = false;
        }
        Duration nextPass = FAILURE_PAUSE;
        try {
            long soonestMs = session.call("moving due messages", this::move);
            Duration after;
            synchronized (this) {
                after = pause;
                pause = pause.multipliedBy(2).compareTo(pauseMax) < 0 ? pause.multipliedBy(2) : pauseMax;
            }
            Duration untilDue = Duration.ofMillis(Math.max(0, soonestMs - clock.nowMs()));
            nextPass = untilDue.compareTo(after) < 0 ? untilDue : after;
            isFailing = false;
        } catch (TernMQException e) {
            if (!isFailing && !session.isClosed()) {
                LOG.warn("Failed to move due messages to the log, retrying: {}", e.toString());
            }
            isFailing = true;
        } finally {
            scheduleAtMost(nextPass);
        }
    }

    /** Schedules a poll after the given delay, unless a poll is already scheduled for an earlier time. */
    private synchronized void scheduleAtMost(Duration after) {
        if (next == null || nextNanos - nanoTime.getAsLong() > after.toNanos()) {
            later(after);
        }
    }

    /** @param isMisrouted whether its topic's partition count has changed since its key chose the partition */
    private record Due(DueMessage message, long dueMs, long log, boolean isMisrouted) {

        static Due read(ResultSet row) throws SQLException {
            int partitions = row.getInt(7);
            TopicSize size = partitions == 0 ? null : new TopicSize(row.getInt(6), partitions);
            var message = new DueMessage(row.getLong(1), row.getInt(2), size);
            return new Due(
                    message,
                    row.getLong(3),
                    row.getLong(4),
                    size != null && new RouteMark(row.getInt(5)).routeSize() != partitions);
        }
    }

    /** Returns the due time of the next known message, or {@link Long#MAX_VALUE} if there is none. */
    private long move(Connection connection) throws SQLException {
        long beganNanos = nanoTime.getAsLong();
        boolean isFullScan = beganNanos - nextFullScanNanos >= 0;
        List<Due> page = readPage(connection, isFullScan ? 0 : movedDueMs - LOOKBACK_MS, 0);
        if (isFullScan) {
            long cost = nanoTime.getAsLong() - beganNanos;
            nextFullScanNanos = nanoTime.getAsLong() + Math.max(FULL_SCAN_NANOS_MIN, FULL_SCAN_COST_FACTOR * cost);
        }
        while (true) {
            long nowMs = clock.nowMs();
            if (reroute(connection, page, nowMs)) {
                return nowMs + RETRY_MS;
            }
            Map<Long, List<Due>> byLog = new TreeMap<>();
            long soonestMs = Long.MAX_VALUE;
            for (Due each : page) {
                if (each.dueMs() > nowMs) {
                    soonestMs = Math.min(soonestMs, each.dueMs());
                } else if (!each.isMisrouted()) {
                    byLog.computeIfAbsent(each.log(), any -> new ArrayList<>()).add(each);
                }
            }
            int moved = 0;
            for (Map.Entry<Long, List<Due>> each : byLog.entrySet()) {
                int count = move(connection, each.getKey(), each.getValue());
                if (count < 0) {
                    return nowMs + RETRY_MS;
                }
                moved += count;
            }
            if (page.size() < COUNT_MAX || soonestMs != Long.MAX_VALUE) {
                return soonestMs;
            }
            if (moved > 0) {
                return nowMs;
            }
            // no message of this page could be moved, because all of them are being cancelled
            Due last = page.get(COUNT_MAX - 1);
            page = readPage(connection, last.dueMs(), last.message().seq());
        }
    }

    /**
     * Returns whether a due message of the page was in the wrong partition, so that the page is outdated. One that is
     * being cancelled does not count. A message is rerouted only when it is due, because its recall handle names its row.
     */
    private boolean reroute(Connection connection, List<Due> page, long nowMs) throws SQLException {
        Map<Integer, List<Long>> byTopic = new TreeMap<>();
        for (Due each : page) {
            if (each.isMisrouted() && each.dueMs() <= nowMs) {
                int topic = Objects.requireNonNull(each.message().size()).topic();
                byTopic.computeIfAbsent(topic, any -> new ArrayList<>())
                        .add(each.message().seq());
            }
        }
        boolean isOutdated = false;
        for (Map.Entry<Integer, List<Long>> each : byTopic.entrySet()) {
            long toMs = Math.min(nowMs, page.get(page.size() - 1).dueMs());
            Set<Long> cancelling = new WaitingRoutes(dialect)
                    .reroute(connection, each.getKey(), page.get(0).dueMs(), toMs);
            isOutdated |= !cancelling.containsAll(each.getValue());
        }
        return isOutdated;
    }

    /**
     * Returns the number of messages moved to the log. Returns -1 if they could not be moved now; they must then be
     * retried before any message that is due later.
     */
    private int move(Connection connection, long log, List<Due> due) throws SQLException {
        List<DueMessage> messages = due.stream().map(Due::message).toList();
        int moved = dialect.move(connection, log, messages);
        if (moved < 0) {
            Optional<Set<Long>> movable = dialect.movable(connection, messages);
            if (movable.isEmpty() || !locked.maySkip(messages, movable.get(), clock.nowMs())) {
                return -1;
            }
            List<DueMessage> rest = messages.stream()
                    .filter(each -> movable.get().contains(each.seq()))
                    .toList();
            moved = rest.isEmpty() ? 0 : dialect.move(connection, log, rest);
        }
        if (moved >= 0) {
            movedDueMs = Math.max(movedDueMs, due.get(due.size() - 1).dueMs());
            onStored.run();
        }
        return moved;
    }

    /** Reads the next page in the order of (due, seq), after the given position. */
    private List<Due> readPage(Connection connection, long fromMs, long afterSeq) throws SQLException {
        String select = "SELECT w.seq, w.part, w.due, p.log, " + RouteMark.OF_ROW + ", p.topic,"
                + " CASE WHEN " + RouteMark.IS_SET
                + " THEN (SELECT t.partitions FROM tern_topic t WHERE t.id = p.topic) END"
                + " FROM tern_waiting w JOIN tern_part p ON p.id = w.part"
                + " WHERE w.half IS NULL AND w.due >= ? AND w.due <= ? AND (w.due > ? OR w.seq > ?)"
                + " ORDER BY w.due, w.seq LIMIT " + COUNT_MAX;
        return dialect.query(
                connection, select, Due::read, fromMs, clock.nowMs() + pauseMax.toMillis(), fromMs, afterSeq);
    }
}
