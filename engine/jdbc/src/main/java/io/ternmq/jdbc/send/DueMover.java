package io.ternmq.jdbc.send;

import io.ternmq.TernMQException;
import io.ternmq.engine.Engine.Scheduled;
import io.ternmq.engine.Engine.Scheduler;
import io.ternmq.jdbc.sql.DatabaseClock;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.DueMessage;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.sql.TopicSize;
import io.ternmq.jdbc.sql.WaitingKey;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves due messages from {@code tern_waiting} to the log. Every process polls for due messages periodically, and
 * polls sooner after its own sends. Only one process moves messages at a time, which preserves their order. Public
 * methods are thread-safe; the rest runs on the session thread.
 */
public final class DueMover {

    private static final Logger LOG = LoggerFactory.getLogger(DueMover.class);

    private static final Duration FIRST_PAUSE = Duration.ofMillis(5);
    private static final Duration FAILURE_PAUSE = Duration.ofSeconds(1);
    private static final int COUNT_MAX = 512;
    private static final long RETRY_MS = 20;

    /** The most rows that one scan reads. A backlog is read in large pages, so that it needs few scans. */
    private static final int PAGE_ROWS_MAX = 16 * COUNT_MAX;

    /**
     * How far a probe looks back, measured from the due time of the message that was moved last.
     *
     * <p>A row whose transaction commits late can have any earlier due time, so messages are moved only after a scan
     * from the very beginning. That scan is slow while an old snapshot keeps the deleted rows. An idle mover therefore
     * only probes for recent rows, and scans at an interval proportional to how long the last scan took.
     */
    private static final long LOOKBACK_MS = 1_000;

    /** A scan that takes longer is followed by a pause as long, because sends share the session. */
    private static final long SLOW_SCAN_NANOS = Duration.ofMillis(20).toNanos();

    private static final long FULL_SCAN_COST_FACTOR = 50;
    private static final long FULL_SCAN_NANOS_MIN = Duration.ofSeconds(1).toNanos();
    private static final long FULL_SCAN_NANOS_MAX = Duration.ofSeconds(10).toNanos();

    private static final Comparator<Due> BY_DUE_TIME =
            Comparator.comparingLong(Due::dueMs).thenComparingLong(Due::seq);

    private static final SendOrder.Scope MOVED_ROWS = new SendOrder.Scope(
            "w.half IS NULL AND (SELECT p.id FROM tern_part p WHERE p.id = w.part) IS NOT NULL", List.of(), List.of());

    private final Session session;
    private final Dialect dialect;
    private final DatabaseClock clock;
    private final Consumer<Collection<Integer>> onStored;
    private final Scheduler scheduler;
    private final LongSupplier nanoTime;
    private final Duration pauseMax;
    private final LockedRows locked = new LockedRows();
    private final SendOrder order;
    private long movedDueMs;
    private long nextFullScanNanos;
    private long pausedUntilNanos;
    private int pageRows = COUNT_MAX;
    private boolean isIdle;
    private Duration pause = FIRST_PAUSE;
    private @Nullable Scheduled next;
    private long nextNanos;
    private boolean isSubmitted;
    private boolean isFailing;

    /** Whether a poll will begin soon. Senders then skip the lock, for which the mover would have to queue behind them. */
    private volatile boolean isExpected;

    /**
     * @param onStored gets the database ids of the partitions that messages have been moved to
     * @param pauseMax the maximum poll interval
     */
    public DueMover(
            Session session,
            Dialect dialect,
            DatabaseClock clock,
            Consumer<Collection<Integer>> onStored,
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
        this.order = new SendOrder(dialect, nanoTime);
        this.nextFullScanNanos = nanoTime.getAsLong();
        this.pausedUntilNanos = nextFullScanNanos;
    }

    /** Polls soon and frequently for a while, because a message was sent that is due immediately. */
    public void expect() {
        if (!isExpected) {
            synchronized (this) {
                pause = FIRST_PAUSE;
                scheduleAtMost(pause);
                isExpected = true;
            }
        }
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

    /** Polls at once, and also finds the rows of a long transaction, which a probe would miss. Session thread only. */
    void scanNow() {
        isIdle = false;
        scheduleAtMost(Duration.ZERO);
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
            isExpected = false;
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

    /**
     * @param scanMs the database's time during the scan. A row that became due later may have unseen predecessors
     * @param isMisrouted whether its topic's partition count has changed since its key chose the partition
     */
    private record Due(DueMessage message, long dueMs, long scanMs, long log, boolean isImmediate, boolean isMisrouted)
            implements SendOrder.Ordered {

        @Override
        public long seq() {
            return message.seq();
        }

        boolean isDue() {
            return dueMs <= scanMs;
        }

        static Due read(ResultSet row) throws SQLException {
            int partitions = row.getInt(7);
            TopicSize size = partitions == 0 ? null : new TopicSize(row.getInt(6), partitions);
            var message = new DueMessage(new WaitingKey(row.getLong(1), row.getLong(9)), row.getInt(2), size);
            return new Due(
                    message,
                    row.getLong(3),
                    row.getLong(8),
                    row.getLong(4),
                    row.getInt(5) < 0,
                    size != null && new RouteMark(row.getInt(5)).routeSize() != partitions);
        }
    }

    /** Returns the due time of the next known message, or {@link Long#MAX_VALUE} if there is none. */
    long move(Connection connection) throws SQLException {
        if (nanoTime.getAsLong() - pausedUntilNanos < 0) {
            return clock.nowMs() + RETRY_MS;
        }
        if (isIdle && nanoTime.getAsLong() - nextFullScanNanos < 0) {
            List<Due> recent = readPage(connection, Math.min(movedDueMs, clock.nowMs()) - LOOKBACK_MS, 1);
            if (recent.isEmpty() || !recent.get(0).isDue()) {
                return recent.isEmpty() ? Long.MAX_VALUE : recent.get(0).dueMs();
            }
        }
        order.release(connection, MOVED_ROWS);
        long beganNanos = nanoTime.getAsLong();
        List<Due> page = readPage(connection, Long.MIN_VALUE, pageRows);
        long endedNanos = nanoTime.getAsLong();
        long costNanos = endedNanos - beganNanos;
        nextFullScanNanos = endedNanos
                + Math.min(FULL_SCAN_NANOS_MAX, Math.max(FULL_SCAN_NANOS_MIN, FULL_SCAN_COST_FACTOR * costNanos));
        pausedUntilNanos = endedNanos + (costNanos > SLOW_SCAN_NANOS ? Math.min(costNanos, FULL_SCAN_NANOS_MIN) : 0);

        List<Due> due = page.stream().takeWhile(Due::isDue).toList();
        isIdle = due.isEmpty();
        if (reroute(connection, due)) {
            return clock.nowMs() + RETRY_MS;
        }
        List<Due> arranged = isIdle
                ? due
                : order.arrange(
                        connection,
                        due,
                        new SendOrder.Reading(due.get(0).scanMs(), beganNanos, endedNanos),
                        MOVED_ROWS);
        int moved = moveInOrder(connection, arranged);
        if (moved < 0 || arranged.isEmpty() != due.isEmpty()) {
            return clock.nowMs() + RETRY_MS;
        }
        if (arranged.size() < due.size()) {
            return clock.nowMs();
        }
        if (due.size() == pageRows) {
            // Rows that are being cancelled stay at the head, so the page must reach beyond them.
            pageRows = Math.min(2 * pageRows, due.size() - moved + PAGE_ROWS_MAX);
            return clock.nowMs();
        }
        pageRows = Math.min(pageRows, due.size() + COUNT_MAX);
        return due.size() < page.size() ? page.get(due.size()).dueMs() : Long.MAX_VALUE;
    }

    /** Returns the number of messages moved, or -1 if some must be retried before any later one. */
    private int moveInOrder(Connection connection, List<Due> due) throws SQLException {
        int moved = 0;
        for (int from = 0, to; from < due.size(); from = to) {
            to = batchEnd(due, from);
            Map<Long, List<Due>> byLog = due.subList(from, to).stream()
                    .filter(each -> !each.isMisrouted())
                    .collect(Collectors.groupingBy(Due::log, TreeMap::new, Collectors.toList()));
            for (Map.Entry<Long, List<Due>> each : byLog.entrySet()) {
                int count = move(connection, each.getKey(), each.getValue());
                if (count < 0) {
                    return -1;
                }
                moved += count;
            }
        }
        return moved;
    }

    /** A partition's due times must not fall within a batch, because PostgreSQL's routine sorts by them. */
    private static int batchEnd(List<Due> due, int from) {
        Map<Integer, Due> latest = new HashMap<>();
        int to = from;
        for (; to < Math.min(due.size(), from + COUNT_MAX); to++) {
            Due next = due.get(to);
            Due before = latest.put(next.message().part(), next);
            if (before != null && BY_DUE_TIME.compare(before, next) > 0) {
                break;
            }
        }
        return to;
    }

    /**
     * Returns whether a due message of the page was in the wrong partition, so that the page is outdated. One that is
     * being cancelled does not count. A message is rerouted only when it is due, because its recall handle names its row.
     */
    private boolean reroute(Connection connection, List<Due> page) throws SQLException {
        Map<Integer, List<Long>> byTopic = new TreeMap<>();
        for (Due each : page) {
            if (each.isMisrouted()) {
                int topic = Objects.requireNonNull(each.message().size()).topic();
                byTopic.computeIfAbsent(topic, any -> new ArrayList<>())
                        .add(each.message().seq());
            }
        }
        boolean isOutdated = false;
        for (Map.Entry<Integer, List<Long>> each : byTopic.entrySet()) {
            long toMs = page.get(page.size() - 1).dueMs();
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
            onStored.accept(messages.stream().map(DueMessage::part).toList());
        }
        return moved;
    }

    /** Reads rows in the order of (due, seq), from one snapshot. */
    private List<Due> readPage(Connection connection, long fromMs, int rowsMax) throws SQLException {
        String select = "SELECT w.seq, w.part, w.due, p.log, " + RouteMark.OF_ROW + ", p.topic,"
                + " CASE WHEN " + RouteMark.IS_SET
                + " THEN (SELECT t.partitions FROM tern_topic t WHERE t.id = p.topic) END, (SELECT $now), "
                + dialect.waitingStamp("w")
                + " FROM tern_waiting w JOIN tern_part p ON p.id = w.part"
                + " WHERE w.half IS NULL AND w.due >= ? AND w.due <= ?"
                + " ORDER BY w.due, w.seq LIMIT " + rowsMax;
        return dialect.queryByIndex(connection, select, Due::read, fromMs, clock.nowMs() + pauseMax.toMillis());
    }
}
