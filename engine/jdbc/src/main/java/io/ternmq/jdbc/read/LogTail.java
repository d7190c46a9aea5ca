package io.ternmq.jdbc.read;

import io.ternmq.TernMQException;
import io.ternmq.engine.Engine.Scheduled;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.Part;
import io.ternmq.jdbc.topic.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls for new messages for all subscribers in this process with one statement: immediately while rows keep coming,
 * then backing off to 5, 10, 20 ms and so on. Public methods are thread-safe; the rest runs on the session thread.
 */
public final class LogTail {

    private static final Logger LOG = LoggerFactory.getLogger(LogTail.class);

    private static final Duration FIRST_PAUSE = Duration.ofMillis(5);
    private static final Duration AWAY_PAUSE = Duration.ofSeconds(1);
    private static final int WANTS_MAX = 32;

    /** An offset that is missing for this long is not an uncommitted row: it was deleted. */
    private static final long MISSING_NANOS = Duration.ofSeconds(2).toNanos();

    private final Session session;
    private final LogReader log;
    private final Topics topics;
    private final BiFunction<Duration, Runnable, Scheduled> schedule;
    private final LongSupplier nanoTime;
    private final Duration pauseMax;
    private final Set<Reading> readings = ConcurrentHashMap.newKeySet();
    private final Map<Reading, Long> missingSince = new HashMap<>();
    private Duration pause = FIRST_PAUSE;
    private @Nullable Scheduled next;
    private boolean isAsked;

    /** A reader of one partition. Called on the session thread; must not block. */
    public interface Reading {

        /** Returns the range to fetch next, or null for none. */
        @Nullable
        Want want();

        /**
         * Receives the fetched rows.
         *
         * @param want the requested range
         * @param rows not empty; the first may be beyond the requested offset if earlier messages were deleted
         */
        void found(Want want, List<MessageRow> rows);

        /** Called when a poll fails; polling continues. */
        default void failed(TernMQException cause) {}
    }

    /**
     * @param session has a dedicated connection
     * @param pauseMax the maximum interval between empty polls
     */
    public LogTail(
            Session session,
            LogReader log,
            Topics topics,
            BiFunction<Duration, Runnable, Scheduled> schedule,
            LongSupplier nanoTime,
            Duration pauseMax) {
        this.session = session;
        this.log = log;
        this.topics = topics;
        this.schedule = schedule;
        this.nanoTime = nanoTime;
        this.pauseMax = pauseMax;
    }

    public void add(Reading reading) {
        readings.add(reading);
        wake();
    }

    public void remove(Reading reading) {
        readings.remove(reading);
    }

    /** Polls as soon as possible, because a subscriber's range has changed or a message was stored. */
    public synchronized void wake() {
        pause = FIRST_PAUSE;
        if (isAsked || readings.isEmpty()) {
            return;
        }
        if (next != null) {
            next.cancel();
            next = null;
        }
        ask();
    }

    private synchronized void ask() {
        isAsked = true;
        try {
            session.execute(this::look);
        } catch (TernMQException closedOrBusy) {
            isAsked = false;
            later(AWAY_PAUSE);
        }
    }

    private void look() {
        synchronized (this) {
            isAsked = false; // a wake-up from now on submits another poll
        }
        try {
            lookForAll();
        } catch (RuntimeException | Error e) { // the session reports it
            later(AWAY_PAUSE);
            throw e;
        }
    }

    private void lookForAll() {
        List<Reading> who = new ArrayList<>();
        List<Want> wants = new ArrayList<>();
        for (Reading each : readings) {
            Want want = each.want();
            if (want != null) {
                who.add(each);
                wants.add(want);
            }
        }
        if (wants.isEmpty()) {
            return;
        }
        try {
            boolean found = false;
            for (int from = 0; from < wants.size(); from += WANTS_MAX) {
                int to = Math.min(wants.size(), from + WANTS_MAX);
                found |= look(who.subList(from, to), wants.subList(from, to));
            }
            lookAgain(found);
        } catch (TernMQException e) {
            who.forEach(each -> each.failed(e));
            later(AWAY_PAUSE);
        }
    }

    private boolean look(List<Reading> who, List<Want> wants) {
        LogReader.Look look = session.now("reading", connection -> log.look(connection, wants));
        boolean found = false;
        for (int i = 0; i < wants.size(); i++) {
            found |= give(who.get(i), wants.get(i), look.rows().get(i));
        }
        followLog(wants, look.log());
        return found;
    }

    private boolean give(Reading reading, Want want, List<MessageRow> rows) {
        if (rows.isEmpty()) {
            return false;
        }
        long first = rows.get(0).pos();
        boolean isMissing = first > Math.max(want.from(), want.part().begin());
        if (isMissing && !isLost(reading, want, first)) {
            return false;
        }
        missingSince.remove(reading);
        reading.found(want, rows);
        return true;
    }

    /** A committed row becomes visible within moments; a deleted one never does. */
    private boolean isLost(Reading reading, Want want, long first) {
        Long since = missingSince.putIfAbsent(reading, nanoTime.getAsLong());
        missingSince.keySet().retainAll(readings);
        if (since == null || nanoTime.getAsLong() - since < MISSING_NANOS) {
            return false;
        }
        LOG.warn(
                "Messages {} to {} of {} are missing in the database",
                want.from(),
                first - 1,
                want.part().partition());
        return true;
    }

    /** Partitions roll over to a new log table a few times a week, and old tables are emptied. */
    private void followLog(List<Want> wants, long newest) {
        for (Want want : wants) {
            Part part = want.part();
            boolean isBehind = part.log() < newest;
            boolean isPastSpan = want.from() >= part.begin() && !missingSince.isEmpty();
            if (isBehind || isPastSpan) {
                session.now("refreshing topic '" + part.partition().topic() + "'", connection -> {
                    topics.refresh(connection, part.partition().topic());
                    return true;
                });
            }
        }
    }

    private void lookAgain(boolean found) {
        if (found) {
            synchronized (this) {
                pause = FIRST_PAUSE;
                if (!isAsked) {
                    ask();
                }
            }
        } else {
            Duration now;
            synchronized (this) {
                now = pause;
                pause = pause.multipliedBy(2).compareTo(pauseMax) < 0 ? pause.multipliedBy(2) : pauseMax;
            }
            later(now);
        }
    }

    private synchronized void later(Duration after) {
        if (next != null) {
            next.cancel();
        }
        if (!isAsked) {
            next = schedule.apply(after, () -> {
                synchronized (this) {
                    next = null;
                    if (!isAsked) {
                        ask();
                    }
                }
            });
        }
    }
}
