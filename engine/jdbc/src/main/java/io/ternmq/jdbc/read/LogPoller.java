package io.ternmq.jdbc.read;

import io.ternmq.TernMQException;
import io.ternmq.engine.Engine.Scheduled;
import io.ternmq.engine.Engine.Scheduler;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls for new messages on behalf of all subscribers in this process, with one SQL statement. While polls return
 * rows, the next poll follows immediately. After empty polls, the pause grows to 5, 10, 20 ms and so on. Public
 * methods are thread-safe; the rest runs on the session thread.
 */
public final class LogPoller {

    private static final Logger LOG = LoggerFactory.getLogger(LogPoller.class);

    private static final Duration FIRST_PAUSE = Duration.ofMillis(5);
    private static final Duration FAILURE_PAUSE = Duration.ofSeconds(1);
    private static final int RANGES_MAX = 32;

    /** If an offset stays missing for this long, its row is taken to be deleted rather than not yet committed. */
    private static final long MISSING_NANOS = Duration.ofSeconds(2).toNanos();

    private static final long IDLE_NANOS = Duration.ofSeconds(1).toNanos();

    private final Session session;
    private final LogTableReader log;
    private final JdbcTopics topics;
    private final LogValidator validator;
    private final Scheduler scheduler;
    private final LongSupplier nanoTime;
    private final Duration pauseMax;
    private final Set<Subscriber> subscribers = ConcurrentHashMap.newKeySet();
    private final Map<Subscriber, Long> missingSince = new HashMap<>();
    private volatile ReadAheadLimit limit = ReadAheadLimit.NONE;
    private int turn;
    private Duration pause = FIRST_PAUSE;
    private @Nullable Scheduled next;
    private boolean isSubmitted;

    /** The database ids of the partitions that {@link #pollStored} will read. */
    private final Set<Integer> stored = new HashSet<>();

    private volatile long idleUntilNanos;

    /** A reader of one partition. Called on the session thread; must not block. */
    public interface Subscriber {

        /** Returns the range to fetch next, or null for none. */
        @Nullable
        FetchRange nextRange();

        /**
         * Receives the fetched rows.
         *
         * @param rows not empty; the first may be beyond the requested offset if earlier messages were deleted
         */
        void onRows(FetchRange range, List<MessageRow> rows);

        /**
         * Called instead of {@link #onRows} if the database has lost messages of the range's history.
         *
         * @param offset where to read again, unless the subscriber is still before it
         */
        void onDiverged(long offset);

        /**
         * Called after each fetch, once all subscribers of its statement have their rows.
         *
         * @param hasMore whether the range was full
         */
        default void onFetched(boolean hasMore) {}

        /** Returns the heap size of the fetched rows that the subscriber still holds. */
        default long heldBytes() {
            return 0;
        }

        /** Called when a poll fails; polling continues. */
        default void onFailure(TernMQException cause) {}
    }

    /**
     * @param session has a dedicated connection
     * @param pauseMax the maximum interval between empty polls
     */
    public LogPoller(
            Session session,
            LogTableReader log,
            JdbcTopics topics,
            Scheduler scheduler,
            LongSupplier nanoTime,
            Duration pauseMax) {
        this.session = session;
        this.log = log;
        this.topics = topics;
        this.validator = new LogValidator(log, topics);
        this.scheduler = scheduler;
        this.nanoTime = nanoTime;
        this.pauseMax = pauseMax;
        this.idleUntilNanos = nanoTime.getAsLong();
    }

    /** Returns the maximum interval between empty polls. */
    public Duration pauseMax() {
        return pauseMax;
    }

    public ReadAheadLimit limit() {
        return limit;
    }

    /** Call before the first group is joined. */
    public void limitReadAhead(long bytesMax) {
        limit = new ReadAheadLimit(bytesMax);
    }

    public void add(Subscriber subscriber) {
        subscribers.add(subscriber);
        wake();
    }

    public void remove(Subscriber subscriber) {
        subscribers.remove(subscriber);
    }

    /** Polls as soon as possible, because a subscriber's range has changed. */
    public synchronized void wake() {
        pause = FIRST_PAUSE;
        pollNow();
    }

    /** Like {@link #wake}, but leaves the pauses as long as they are. */
    synchronized void pollNow() {
        if (isSubmitted || subscribers.isEmpty()) {
            return;
        }
        if (next != null) {
            next.cancel();
            next = null;
        }
        submitPoll();
    }

    /** Reads only these partitions, by their database ids, which is quicker than a poll of all. */
    public synchronized void onStored(Collection<Integer> parts) {
        boolean isPending = !stored.isEmpty();
        if (subscribers.isEmpty() || !stored.addAll(parts) || isPending) {
            return;
        }
        try {
            session.execute(this::pollStored);
        } catch (TernMQException closedOrBusy) {
            stored.clear(); // the next poll finds the messages
        }
    }

    private synchronized Set<Integer> takeStored() {
        Set<Integer> parts = Set.copyOf(stored);
        stored.clear();
        return parts;
    }

    private void pollStored() {
        Set<Integer> parts = takeStored();
        List<Subscriber> active = new ArrayList<>();
        List<FetchRange> ranges = new ArrayList<>();
        collectRanges(range -> parts.contains(range.part().id()), active, ranges);
        if (ranges.isEmpty()) {
            return;
        }
        if (limit.isSet() || ranges.size() > RANGES_MAX) {
            wake();
            return;
        }
        try {
            if (poll(active, ranges) == Found.ALL) {
                resume();
            } else {
                wake();
            }
        } catch (TernMQException e) {
            wake(); // which reports a lasting failure
        }
    }

    private void collectRanges(Predicate<FetchRange> isWanted, List<Subscriber> active, List<FetchRange> ranges) {
        for (Subscriber each : subscribers) {
            FetchRange range = each.nextRange();
            if (range != null && isWanted.test(range)) {
                active.add(each);
                ranges.add(range);
            }
        }
    }

    /** Returns whether a subscriber has recently had to wait for messages. */
    boolean isIdle() {
        return !subscribers.isEmpty() && idleUntilNanos - nanoTime.getAsLong() > 0;
    }

    /** Polls again if polling has stopped because no subscriber wanted anything. */
    public synchronized void resume() {
        if (next == null) {
            wake();
        }
    }

    private synchronized void submitPoll() {
        if (isSubmitted) {
            return;
        }
        isSubmitted = true;
        try {
            session.execute(this::poll);
        } catch (TernMQException closedOrBusy) {
            isSubmitted = false;
            later(FAILURE_PAUSE);
        }
    }

    private void poll() {
        synchronized (this) {
            isSubmitted = false; // a wake-up from now on submits another poll
        }
        try {
            if (limit.isSet()) {
                pollWithinLimit();
            } else {
                pollAll();
            }
        } catch (RuntimeException | Error e) { // keep polling; the session reports the rethrown exception
            later(FAILURE_PAUSE);
            throw e;
        }
    }

    private void pollAll() {
        List<Subscriber> active = new ArrayList<>();
        List<FetchRange> ranges = new ArrayList<>();
        collectRanges(_ -> true, active, ranges);
        if (ranges.isEmpty()) {
            return;
        }
        try {
            boolean found = false;
            for (int from = 0; from < ranges.size(); from += RANGES_MAX) {
                int to = Math.min(ranges.size(), from + RANGES_MAX);
                found |= poll(active.subList(from, to), ranges.subList(from, to)) != Found.NONE;
            }
            scheduleNext(found);
        } catch (TernMQException e) {
            active.forEach(each -> each.onFailure(e));
            later(FAILURE_PAUSE);
        }
    }

    /**
     * Polls the subscribers round-robin, checking the read-ahead limit before each statement. Polling continues even
     * while the limit blocks all subscribers, because a group may free memory at any time.
     */
    private void pollWithinLimit() {
        List<Subscriber> all = new ArrayList<>(subscribers);
        Collections.rotate(all, turn--);
        boolean found = false;
        boolean hasChanged = true;
        for (Iterator<Subscriber> rest = all.iterator(); rest.hasNext(); ) {
            if (hasChanged) {
                limit.update(all.stream().mapToLong(Subscriber::heldBytes).sum());
            }
            List<Subscriber> active = new ArrayList<>();
            List<FetchRange> ranges = new ArrayList<>();
            while (rest.hasNext() && ranges.size() < RANGES_MAX) {
                Subscriber each = rest.next();
                FetchRange range = each.nextRange();
                if (range != null) {
                    active.add(each);
                    ranges.add(range);
                }
            }
            int rowsEach = ReadAheadLimit.STATEMENT_ROWS_MAX / Math.max(1, ranges.size());
            ranges.replaceAll(range ->
                    new FetchRange(range.part(), range.from(), Math.min(range.count(), rowsEach), range.history()));
            try {
                hasChanged = !ranges.isEmpty() && poll(active, ranges) != Found.NONE;
                found |= hasChanged;
            } catch (TernMQException e) {
                active.forEach(each -> each.onFailure(e));
                later(FAILURE_PAUSE);
                return;
            }
        }
        if (!all.isEmpty()) {
            scheduleNext(found);
        }
    }

    private enum Found {
        NONE,
        /** The log may have more. */
        SOME,
        ALL
    }

    private Found poll(List<Subscriber> active, List<FetchRange> ranges) {
        long bytesMax = limit.isSet() ? ReadAheadLimit.STATEMENT_BYTES_MAX : Long.MAX_VALUE;
        LogTableReader.FetchResult result =
                session.call("reading", connection -> log.fetch(connection, ranges, bytesMax));
        boolean found = false;
        boolean isComplete = result.isComplete();
        List<Runnable> completions = new ArrayList<>();
        try {
            for (int i = 0; i < result.rows().size(); i++) {
                FetchRange range = ranges.get(i);
                OptionalLong diverged = result.unconfirmed().get(i)
                        ? session.call("validating a position", connection -> validator.divergence(connection, range))
                        : OptionalLong.empty();
                if (diverged.isPresent()) {
                    active.get(i).onDiverged(diverged.getAsLong());
                    isComplete = false;
                    continue;
                }
                found |= deliver(active.get(i), range, result.rows().get(i));
                Subscriber subscriber = active.get(i);
                boolean hasMore = result.rows().get(i).size() == range.count();
                isComplete &= !hasMore;
                completions.add(() -> subscriber.onFetched(hasMore));
            }
        } finally {
            completions.forEach(Runnable::run);
        }
        followLog(ranges, result.log());
        if (!found) {
            return Found.NONE;
        }
        return isComplete ? Found.ALL : Found.SOME;
    }

    private boolean deliver(Subscriber subscriber, FetchRange range, List<MessageRow> rows) {
        if (rows.isEmpty()) {
            return false;
        }
        long first = rows.get(0).pos();
        if (first > range.begin() && !isLost(subscriber, range, first)) {
            return false;
        }
        missingSince.remove(subscriber);
        subscriber.onRows(range, rows);
        return true;
    }

    /**
     * Returns whether the rows before {@code first} have been missing for so long that they must have been deleted. A
     * row that was only waiting for its commit would be visible by now.
     */
    private boolean isLost(Subscriber subscriber, FetchRange range, long first) {
        Long since = missingSince.putIfAbsent(subscriber, nanoTime.getAsLong());
        missingSince.keySet().retainAll(subscribers);
        if (since == null || nanoTime.getAsLong() - since < MISSING_NANOS) {
            return false;
        }
        LOG.warn(
                "Messages {} to {} of {} are missing in the database",
                range.from(),
                first - 1,
                range.part().partition());
        return true;
    }

    /**
     * Refreshes partition metadata that may be stale. It changes a few times a week, when partitions roll over to a
     * new log table and old tables are emptied.
     */
    private void followLog(List<FetchRange> ranges, long newest) {
        for (FetchRange range : ranges) {
            JdbcPartition part = range.part();
            boolean isBehind = part.log() != newest && !part.isPinned(); // the heartbeat sees a pin end
            boolean isPastSpan = range.from() >= part.begin() && !missingSince.isEmpty();
            if (isBehind || isPastSpan) {
                String topic = part.partition().topic();
                session.call("refreshing topic '" + topic + "'", connection -> topics.refresh(connection, topic));
            }
        }
    }

    private synchronized void scheduleNext(boolean found) {
        if (found) {
            pause = FIRST_PAUSE;
            submitPoll();
        } else {
            idleUntilNanos = nanoTime.getAsLong() + pause.toNanos() + IDLE_NANOS;
            later(pause);
            pause = pause.multipliedBy(2).compareTo(pauseMax) < 0 ? pause.multipliedBy(2) : pauseMax;
        }
    }

    private synchronized void later(Duration after) {
        if (next != null) {
            next.cancel();
        }
        if (!isSubmitted) {
            next = scheduler.schedule(after, () -> {
                synchronized (this) {
                    next = null;
                    submitPoll();
                }
            });
        }
    }
}
