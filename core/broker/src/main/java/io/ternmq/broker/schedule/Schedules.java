package io.ternmq.broker.schedule;

import io.ternmq.broker.access.Broker;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.manage.Operator;
import io.ternmq.broker.manage.SentMessage;
import io.ternmq.broker.manage.ShardAccess;
import io.ternmq.broker.schedule.Timing.Cron;
import io.ternmq.broker.schedule.Timing.Interval;
import io.ternmq.broker.send.SendTerms;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the schedules. All work happens on one dedicated thread, which exists only while it is needed. Any thread may
 * call; results are returned as futures.
 */
public final class Schedules implements AutoCloseable {
    public static final int COUNT_MAX = 1_000;

    /** The limit on the total body size of all schedules. */
    public static final long BODIES_BYTES_MAX = 8L * 1024 * 1024;

    private static final int WAITING_MAX = 1_024;
    private static final long RETRY_MS = 1_000;
    /** The maximum sleep before the clock is checked again, since it may have been adjusted. */
    private static final long LOOK_MS_MAX = 10_000;

    /** More rounds than a catch-up needs. */
    private static final int SETTLE_ROUNDS_MAX = 2 * Running.CATCH_UP_MAX;

    private static final long KEEP_THREAD_S = 15;
    private static final long STOP_MS_MAX = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(Schedules.class);

    private final ShardAccess shard;
    private final ScheduleStore store;
    private final Operator operator;
    private final EpochClock clock;
    private final Alarm alarm;
    private final ScheduledThreadPoolExecutor thread;
    private final Map<String, Running> running = new TreeMap<>();
    private boolean loaded;
    private boolean isDue;
    private Runnable cancelAlarm = () -> {};

    /** Creates the service. Nothing is sent before {@link #start}. */
    public Schedules(Broker broker, SendTerms terms) {
        this(broker, terms, null);
    }

    /** @param alarm the timer of a manual clock; null to use system time */
    public Schedules(Broker broker, SendTerms terms, @Nullable Alarm alarm) {
        this.shard = new ShardAccess(broker);
        this.store = new ScheduleStore(shard);
        this.operator = new Operator(broker, terms);
        this.clock = broker.clock();
        this.thread = new ScheduledThreadPoolExecutor(1, work -> {
            Thread made = new Thread(work, "tern-schedule");
            made.setDaemon(true);
            return made;
        });
        thread.setKeepAliveTime(KEEP_THREAD_S, TimeUnit.SECONDS);
        thread.allowCoreThreadTimeOut(true);
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        thread.setRemoveOnCancelPolicy(true);
        this.alarm = alarm == null ? this::alarmOfThread : alarm;
    }

    private Runnable alarmOfThread(long delayMs, Runnable call) {
        if (thread.isShutdown()) {
            return () -> {};
        }
        var waiting = thread.schedule(call, Math.min(delayMs, LOOK_MS_MAX), TimeUnit.MILLISECONDS);
        return () -> waiting.cancel(false);
    }

    /** Starts sending, including missed ticks. */
    public void start() {
        if (!store.schedules().isEmpty()) {
            thread.execute(this::round);
        }
    }

    /** Returns all schedules, sorted by name. */
    public CompletableFuture<List<ScheduleView>> list() {
        if (store.schedules().isEmpty()) {
            return CompletableFuture.completedFuture(List.of()); // avoids starting the thread
        }
        return ask(() -> {
            long nowMs = clock.time();
            return running.values().stream().map(one -> one.view(nowMs)).toList();
        });
    }

    /** Returns the schedule. The future fails if it does not exist. */
    public CompletableFuture<ScheduleView> get(String name) {
        return ask(() -> find(name).view(clock.time()));
    }

    /**
     * Creates or replaces a schedule. A paused schedule stays paused, because applications put their schedules at
     * every start. If the timing changes, ticks that were already due are skipped.
     *
     * @param schedule an interval with start time 0 starts now, or keeps its previous start time
     */
    public CompletableFuture<ScheduleView> put(Schedule schedule) {
        return put(schedule, false);
    }

    public CompletableFuture<ScheduleView> put(Schedule schedule, boolean mayResume) {
        return ask(() -> {
            long nowMs = clock.time();
            Running before = running.get(schedule.name());
            checkRoom(schedule, before);
            boolean staysPaused =
                    !mayResume && before != null && before.schedule().paused();
            return store(begun(staysPaused ? schedule.with(true) : schedule, before, nowMs), before, nowMs);
        });
    }

    private void checkRoom(Schedule schedule, @Nullable Running before) {
        if (before == null && running.size() >= COUNT_MAX) {
            throw new RefusedException(
                    Refusal.BUSY, "schedules: " + running.size() + " (expected: at most " + COUNT_MAX + ")");
        }
        long bytes = (long) schedule.body().length
                - (before == null ? 0 : before.schedule().body().length);
        for (Running one : running.values()) {
            bytes += one.schedule().body().length;
        }
        if (bytes > BODIES_BYTES_MAX) {
            throw new RefusedException(
                    Refusal.TOO_LARGE,
                    "body: " + bytes + " bytes in all schedules (expected: at most " + BODIES_BYTES_MAX + ")");
        }
    }

    private static Schedule begun(Schedule schedule, @Nullable Running before, long nowMs) {
        if (!(schedule.timing() instanceof Interval interval) || interval.startMs() != 0) {
            return schedule;
        }
        if (before != null
                && before.schedule().timing() instanceof Interval known
                && known.everyMs() == interval.everyMs()) {
            return schedule.with(known);
        }
        return schedule.with(new Interval(interval.everyMs(), nowMs));
    }

    private ScheduleView store(Schedule schedule, @Nullable Running before, long nowMs) {
        Ticks ticks = schedule.ticks();
        if (ticks.after(nowMs) == Ticks.NEVER && schedule.timing() instanceof Cron cron) {
            throw new RefusedException(
                    Refusal.ILLEGAL, "cron: " + cron.expression() + " (expected: one with a future fire time)");
        }
        Progress progress = before == null ? Progress.from(nowMs) : before.progress();
        boolean goesOn = before != null
                && before.schedule().timing().equals(schedule.timing())
                && !before.schedule().paused();
        String stored = (goesOn ? progress : progress.upTo(nowMs)).format();
        store.put(schedule, stored);
        Running now = new Running(schedule, ticks, stored, nowMs);
        running.put(schedule.name(), now);
        wakeForNext(nowMs);
        return now.view(nowMs);
    }

    /** Pauses the schedule. Only {@link #run} sends until it is resumed. */
    public CompletableFuture<ScheduleView> pause(String name) {
        return ask(() -> setPaused(name, true));
    }

    /** Resumes the schedule at its next tick. */
    public CompletableFuture<ScheduleView> resume(String name) {
        return ask(() -> setPaused(name, false));
    }

    private ScheduleView setPaused(String name, boolean paused) {
        Running one = find(name);
        long nowMs = clock.time();
        return one.schedule().paused() == paused
                ? one.view(nowMs)
                : store(one.schedule().with(paused), one, nowMs);
    }

    /** Deletes a schedule, but not its messages, and returns its last state. The future fails if it does not exist. */
    public CompletableFuture<ScheduleView> delete(String name) {
        return ask(() -> {
            ScheduleView last = find(name).view(clock.time());
            store.delete(name);
            running.remove(name);
            return last;
        });
    }

    /** Sends the schedule's message now, without affecting its ticks. */
    public CompletableFuture<ScheduleView> run(String name) {
        return ask(() -> {
            Running one = find(name);
            long nowMs = clock.time();
            String id = TickIds.of(name + "/run/" + one.progress().sent(), nowMs);
            Progress next = one.progress().ran(nowMs, id);
            send(one, nowMs, nowMs, id, next);
            return one.view(nowMs);
        });
    }

    /** Previews the next fire times of a timing. The future fails if the timing is invalid. */
    public CompletableFuture<List<Instant>> next(Timing timing, int count) {
        return ask(() -> Running.next(Ticks.of(timing), clock.time(), count));
    }

    private Running find(String name) {
        Running one = running.get(name);
        if (one == null) {
            throw new RefusedException(
                    Refusal.UNKNOWN_NAME, "schedule: " + name + " (expected: the name of one that exists)");
        }
        return one;
    }

    private <T> CompletableFuture<T> ask(Supplier<T> request) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        if (thread.isShutdown() || thread.getQueue().size() >= WAITING_MAX) {
            answer.completeExceptionally(RefusedException.busy());
            return answer;
        }
        thread.execute(() -> {
            try {
                load();
                answer.complete(request.get());
            } catch (Throwable failed) { // the caller must be notified even of an Error
                answer.completeExceptionally(failed);
            }
        });
        return answer;
    }

    private void load() {
        if (loaded) {
            return;
        }
        long nowMs = clock.time();
        store.schedules().forEach((name, text) -> {
            try {
                Schedule schedule = ScheduleText.schedule(name, TextFields.parse(text));
                String progress = store.progress(name);
                running.put(
                        name,
                        restore(
                                schedule,
                                progress == null ? Progress.from(nowMs).format() : progress,
                                nowMs));
            } catch (RuntimeException unreadable) { // for example, a time zone unknown to this JVM
                LOG.error("Cannot load schedule {}, so it sends nothing: {}", name, unreadable.toString());
            }
        });
        loaded = true;
    }

    /**
     * Earlier versions stored some malformed expressions. Such a schedule is listed with its error so that it can be
     * replaced.
     */
    private static Running restore(Schedule schedule, String progress, long nowMs) {
        try {
            return new Running(schedule, schedule.ticks(), progress, nowMs);
        } catch (RefusedException invalid) {
            LOG.error("Schedule {} sends nothing until it is replaced: {}", schedule.name(), invalid.detail());
            Running stopped = new Running(schedule, momentMs -> Ticks.NEVER, progress, nowMs);
            stopped.retryAt(Ticks.NEVER, invalid.detail());
            return stopped;
        }
    }

    /** Sends at most one due message per schedule, so that other tasks can run between rounds. */
    private void round() {
        long nowMs = clock.time();
        try {
            load();
            for (Running one : running.values()) {
                if (one.dueMs() <= nowMs) {
                    sendDue(one, nowMs);
                }
            }
        } finally {
            wakeForNext(nowMs);
        }
    }

    private void sendDue(Running one, long nowMs) {
        long tickMs = one.tick(nowMs);
        if (tickMs == Ticks.NEVER) {
            return;
        }
        String name = one.schedule().name();
        String id = TickIds.of(name, tickMs);
        try {
            send(one, tickMs, nowMs, id, one.progress().sent(tickMs, nowMs, id));
        } catch (RefusedException refused) {
            refused(one, tickMs, nowMs, refused);
        } catch (RuntimeException failed) { // otherwise the other schedules would stop too
            LOG.error("Failed to send the message of schedule {}, retrying", name, failed);
            one.retryAt(nowMs + RETRY_MS, failed.toString());
        }
    }

    private void send(Running one, long tickMs, long nowMs, String id, Progress next) {
        String name = one.schedule().name();
        String text = next.format();
        TickDone done = new TickDone(ScheduleStore.progressKey(name), one.stored(), text);
        SentMessage unused = operator.send(new ScheduledMessage(one.schedule(), id, tickMs, nowMs, done));
        one.became(next, text);
    }

    private void refused(Running one, long tickMs, long nowMs, RefusedException refused) {
        String name = one.schedule().name();
        String stored = store.progress(name);
        if (stored != null && !stored.equals(one.stored())) { // the message was stored; only the response was late
            one.became(Progress.parse(stored), stored);
            return;
        }
        boolean isFinal = switch (refused.refusal().kind()) {
            case INVALID, FORBIDDEN, NOT_FOUND -> true;
            case BUSY, READ_ONLY, UNAVAILABLE -> false;
        };
        if (!isFinal) {
            one.retryAt(nowMs + RETRY_MS, refused.detail());
            return;
        }
        LOG.warn("The message of schedule {} was rejected: {}", name, refused.detail());
        Progress next = one.progress().failed(tickMs, nowMs, refused.detail());
        try {
            store.putProgress(name, next.format());
            one.became(next, next.format());
        } catch (RefusedException cannotBeNoted) {
            one.retryAt(nowMs + RETRY_MS, cannotBeNoted.detail());
        }
    }

    private void wakeForNext(long nowMs) {
        long dueMs = Ticks.NEVER;
        for (Running one : running.values()) {
            dueMs = Math.min(dueMs, one.dueMs());
        }
        cancelAlarm.run();
        isDue = dueMs <= nowMs;
        if (isDue) {
            wake();
        } else if (dueMs != Ticks.NEVER) {
            cancelAlarm = alarm.after(dueMs - nowMs, this::wake);
        }
    }

    private void wake() {
        if (!thread.isShutdown()) {
            thread.execute(this::round);
        }
    }

    /** Blocks until the due messages have been sent, or a timeout passes. For callers that advance a manual clock. */
    public void settle() {
        try {
            boolean more = !thread.isShutdown();
            for (int round = 0; more && round < SETTLE_ROUNDS_MAX; round++) {
                more = thread.submit(() -> isDue).get(STOP_MS_MAX, TimeUnit.MILLISECONDS);
            }
        } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
            LOG.debug("Stopped waiting for due scheduled messages", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops sending. Call before the shard is closed. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            boolean unused = thread.awaitTermination(STOP_MS_MAX, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
