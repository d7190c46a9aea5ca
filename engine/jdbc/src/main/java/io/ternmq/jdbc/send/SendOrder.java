package io.ternmq.jdbc.send;

import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.SqlTransaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the messages that were sent in transactions in order, whatever the database's clock does. They are read by due
 * time, because that has the index. But that is only the time of their insert, and the clock can step back, or be
 * behind on a new primary. So their numbers decide: such a row is due no later than any that was inserted after it.
 * For the thread that holds the connection.
 */
public final class SendOrder {

    /** How many numbers before a page are searched for overtaken rows. Millions of delayed messages may precede it. */
    private static final long LOOKBACK_SEQS = 100_000;

    /** How long a transaction that was open when the clock stepped back is expected to stay open. */
    private static final long STEP_NANOS_MAX = Duration.ofMinutes(10).toNanos();

    /** Two readings in whole milliseconds can differ by this much without a step. */
    private static final long ROUNDING_MS = 2;

    private static final int ADVANCED_ROWS_MAX = 2_000;

    /** How many of the newest numbers are searched for rows that wait for the clock, and how often. */
    private static final long NEWEST_SEQS = 1_000;

    private static final long RELEASE_EVERY_NANOS = Duration.ofSeconds(10).toNanos();

    private final Dialect dialect;
    private final LongSupplier nanoTime;

    /** The search for overtaken rows has covered the numbers before this one; 0 if there was none. */
    private long searchedSeq;

    private @Nullable Reading lastReading;

    /** Until the clock has made up for a step, a row with a searched number can still commit and be overtaken. */
    private long stepEndNanos;

    private long nextReleaseNanos;

    /** A row of {@code tern_waiting}. */
    public interface Ordered {
        long seq();

        long dueMs();

        /** Returns whether it has a {@linkplain RouteMark#negated negated mark}, and so was sent without a delay. */
        boolean isImmediate();
    }

    /** The database's time, as of a statement that ran between two local times. */
    public record Reading(long databaseMs, long beganNanos, long endedNanos) {}

    /**
     * The rows {@code w} that a reader takes once they are due.
     *
     * @param inHand the numbers of those that it has read before, and has left out of its page
     */
    public record Scope(String condition, List<Object> values, Collection<Long> inHand) {}

    public SendOrder(Dialect dialect, LongSupplier nanoTime) {
        this.dialect = dialect;
        this.nanoTime = nanoTime;
        this.stepEndNanos = nanoTime.getAsLong();
        this.nextReleaseNanos = stepEndNanos;
    }

    /** Call when the scope changes. */
    public void reset() {
        searchedSeq = 0;
    }

    /** Call before reading a page. Now and then, makes rows due that a step back has left in the future. */
    public void release(Connection connection, Scope scope) throws SQLException {
        if (nanoTime.getAsLong() - nextReleaseNanos < 0) {
            return;
        }
        String select = "SELECT w.seq, (SELECT $now) FROM " + table()
                + " WHERE w.seq > (SELECT max(seq) FROM tern_waiting) - " + NEWEST_SEQS
                + " AND w.asked < 0 AND 0 + w.due > (SELECT $now) AND " + scope.condition()
                + " ORDER BY w.seq DESC LIMIT 1";
        List<long[]> newest = dialect.queryByIndex(
                connection,
                select,
                row -> new long[] {row.getLong(1), row.getLong(2)},
                scope.values().toArray());
        if (newest.isEmpty()) {
            nextReleaseNanos = nanoTime.getAsLong() + RELEASE_EVERY_NANOS;
        } else {
            long seq = newest.get(0)[0];
            advance(connection, scope, seq - LOOKBACK_SEQS, seq + 1, newest.get(0)[1]);
        }
    }

    /**
     * Returns the rows that may go next, in the order of their sends. If some are left out, read again soon: the
     * rows that they had overtaken are about to be due.
     *
     * @param page the first due rows of the scope, by due time and number
     */
    public <T extends Ordered> List<T> arrange(Connection connection, List<T> page, Reading reading, Scope scope)
            throws SQLException {
        watchClock(reading);
        List<T> immediate = page.stream()
                .filter(Ordered::isImmediate)
                .sorted(Comparator.comparingLong(Ordered::seq))
                .toList();
        if (immediate.isEmpty()) {
            return page;
        }
        List<T> sorted = sorted(page, immediate);
        long lastSeq = immediate.get(immediate.size() - 1).seq();
        Optional<Long> overtaken = firstOvertaken(connection, immediate, scope);
        boolean isInOrder = overtaken.isEmpty() && sorted.equals(page);
        if (isInOrder) {
            searchedSeq = lastSeq + 1;
            return page;
        }
        long endSeq = overtaken.orElse(lastSeq + 1);
        if (endSeq < immediate.get(0).seq()) {
            long dueMs = immediate.stream().mapToLong(Ordered::dueMs).min().orElseThrow();
            advance(connection, scope, endSeq, lastSeq, dueMs);
        } else {
            searchedSeq = endSeq;
        }
        return sorted.stream()
                .takeWhile(row -> !row.isImmediate() || row.seq() < endSeq)
                .toList();
    }

    private void watchClock(Reading reading) {
        Reading last = lastReading;
        lastReading = reading;
        if (last != null) {
            long passedMs = TimeUnit.NANOSECONDS.toMillis(reading.beganNanos() - last.endedNanos());
            long stepMs = last.databaseMs() + passedMs - reading.databaseMs();
            long endNanos = nanoTime.getAsLong() + Math.min(STEP_NANOS_MAX, TimeUnit.MILLISECONDS.toNanos(stepMs));
            if (stepMs > ROUNDING_MS && endNanos - stepEndNanos > 0) {
                stepEndNanos = endNanos;
                reset();
            }
        }
    }

    /** Moves each immediate row in front of the first one that has overtaken it. */
    private static <T extends Ordered> List<T> sorted(List<T> page, List<T> immediate) {
        List<T> sorted = new ArrayList<>(page.size());
        int next = 0;
        for (T row : page) {
            if (!row.isImmediate()) {
                sorted.add(row);
                continue;
            }
            while (next < immediate.size() && immediate.get(next).seq() <= row.seq()) {
                sorted.add(immediate.get(next++));
            }
        }
        return sorted;
    }

    /** Finds the first row that belongs before one of these, and is not among them. */
    private Optional<Long> firstOvertaken(Connection connection, List<? extends Ordered> immediate, Scope scope)
            throws SQLException {
        long firstSeq = immediate.get(0).seq();
        long lastSeq = immediate.get(immediate.size() - 1).seq();
        long searched = nanoTime.getAsLong() - stepEndNanos < 0 ? 0 : searchedSeq;
        long fromSeq = Math.max(firstSeq - LOOKBACK_SEQS, Math.min(firstSeq, searched));
        if (lastSeq - fromSeq + 1 == immediate.size()) {
            return Optional.empty();
        }
        Set<Long> known = new HashSet<>(scope.inHand());
        immediate.forEach(row -> known.add(row.seq()));
        return immediateSeqs(connection, scope, fromSeq, lastSeq, Long.MIN_VALUE, known.size() + 1).stream()
                .filter(seq -> !known.contains(seq))
                .findFirst();
    }

    /** Holds the mover's lock, because a mover skips locked rows. Does nothing while another process has that lock. */
    private void advance(Connection connection, Scope scope, long fromSeq, long toSeq, long dueMs) throws SQLException {
        int _ = SqlTransaction.run(connection, open -> {
            String lock = "SELECT 1 FROM tern_chore WHERE name = 'move' FOR UPDATE SKIP LOCKED";
            List<Long> seqs = dialect.number(open, lock).isPresent()
                    ? immediateSeqs(open, scope, fromSeq, toSeq, dueMs, ADVANCED_ROWS_MAX)
                    : List.of();
            String list = seqs.stream().map(String::valueOf).collect(Collectors.joining(", "));
            return seqs.isEmpty()
                    ? 0
                    : dialect.update(open, "UPDATE " + table() + " SET due = ? WHERE seq IN (" + list + ")", dueMs);
        });
    }

    private List<Long> immediateSeqs(
            Connection connection, Scope scope, long fromSeq, long toSeq, long dueAfterMs, int countMax)
            throws SQLException {
        // The sum keeps the planner from using the index on the due time.
        String select = "SELECT w.seq FROM " + table() + " WHERE w.seq >= ? AND w.seq < ? AND w.asked < 0"
                + " AND 0 + w.due > ? AND " + scope.condition() + " ORDER BY w.seq LIMIT ?";
        List<Object> values = new ArrayList<>(List.of(fromSeq, toSeq, dueAfterMs));
        values.addAll(scope.values());
        values.add(countMax);
        return dialect.queryByIndex(connection, select, row -> row.getLong(1), values.toArray());
    }

    private String table() {
        return "tern_waiting w" + (dialect.isMySql() ? " FORCE INDEX (PRIMARY)" : "");
    }
}
