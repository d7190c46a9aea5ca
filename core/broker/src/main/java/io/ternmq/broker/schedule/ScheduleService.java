package io.ternmq.broker.schedule;

import io.ternmq.admin.SentMessage;
import io.ternmq.broker.admin.InternalProducer;
import io.ternmq.broker.admin.ShardAccess;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.schedule.Timing.Cron;
import io.ternmq.broker.schedule.Timing.Interval;
import io.ternmq.broker.send.ProduceOptions;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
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
public final class ScheduleService implements AutoCloseable {
    public static final int COUNT_MAX = 1_000;

    /** The limit on the total body size of all schedules. */
    public static final long BODIES_BYTES_MAX = 8L * 1024 * 1024;

    private static final int WAITING_MAX = 1_024;
    private static final long RETRY_MS = 1_000;
    /** The maximum sleep before the clock is checked again, since it may have been adjusted. */
    private static final long SLEEP_MS_MAX = 10_000;

    /**
     * The maximum number of send rounds that awaitIdle waits for. This is more than are needed to catch up on missed
     * ticks.
     */
    private static final int SETTLE_ROUNDS_MAX = 2 * ActiveSchedule.CATCH_UP_MAX;

    private static final long KEEP_THREAD_S = 15;
    private static final long STOP_MS_MAX = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(ScheduleService.class);

    private final ShardAccess shard;
    private final ScheduleStore store;
    private final InternalProducer producer;
    private final EpochClock clock;
    private final Alarm alarm;
    private final ScheduledThreadPoolExecutor thread;
    private final Map<String, ActiveSchedule> running = new TreeMap<>();
    private boolean loaded;
    private boolean isDue;
    private Runnable cancelAlarm = () -> {};

    /** Creates the service. Nothing is sent before {@link #start}. */
    public ScheduleService(Broker broker, ProduceOptions options) {
        this(broker, options, null);
    }

    /** @param alarm the timer of a manual clock; null to use system time */
    public ScheduleService(Broker broker, ProduceOptions options, @Nullable Alarm alarm) {
        this.shard = new ShardAccess(broker);
        this.store = new ScheduleStore(shard);
        this.producer = new InternalProducer(broker, options);
        this.clock = broker.clock();
        this.thread = new ScheduledThreadPoolExecutor(1, work -> {
            Thread created = new Thread(work, "tern-schedule");
            created.setDaemon(true);
            return created;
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
        var waiting = thread.schedule(call, Math.min(delayMs, SLEEP_MS_MAX), TimeUnit.MILLISECONDS);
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
        return submit(() -> {
            long nowMs = clock.time();
            return running.values().stream().map(active -> active.view(nowMs)).toList();
        });
    }

    /** Returns the schedule. The future fails if it does not exist. */
    public CompletableFuture<ScheduleView> get(String name) {
        return submit(() -> find(name).view(clock.time()));
    }

    /**
     * Creates or replaces a schedule. A paused schedule stays paused, because applications register their schedules
     * again at every start. If the timing changes, ticks that were already due are skipped.
     *
     * @param scheduleDefinition if it has an interval with start time 0, the interval starts now, unless the replaced
     *     schedule had the same interval, whose start time is then kept
     */
    public CompletableFuture<ScheduleView> put(ScheduleDefinition scheduleDefinition) {
        return put(scheduleDefinition, false);
    }

    /**
     * Like {@link #put(Schedule)}, but can also resume a paused schedule.
     *
     * @param mayResume true if the caller has set {@link ScheduleDefinition#paused} explicitly; a definition that is
     *     not paused then resumes the schedule
     */
    public CompletableFuture<ScheduleView> put(ScheduleDefinition scheduleDefinition, boolean mayResume) {
        return submit(() -> {
            long nowMs = clock.time();
            ActiveSchedule before = running.get(scheduleDefinition.name());
            checkLimits(scheduleDefinition, before);
            boolean staysPaused =
                    !mayResume && before != null && before.schedule().paused();
            return store(
                    withStartTime(staysPaused ? scheduleDefinition.with(true) : scheduleDefinition, before, nowMs),
                    before,
                    nowMs);
        });
    }

    private void checkLimits(ScheduleDefinition scheduleDefinition, @Nullable ActiveSchedule before) {
        if (before == null && running.size() >= COUNT_MAX) {
            throw new RejectedException(
                    ErrorCode.BUSY, "schedules: " + running.size() + " (expected: at most " + COUNT_MAX + ")");
        }
        long bytes = (long) scheduleDefinition.body().length
                - (before == null ? 0 : before.schedule().body().length);
        for (ActiveSchedule active : running.values()) {
            bytes += active.schedule().body().length;
        }
        if (bytes > BODIES_BYTES_MAX) {
            throw new RejectedException(
                    ErrorCode.TOO_LARGE,
                    "body: " + bytes + " bytes in all schedules (expected: at most " + BODIES_BYTES_MAX + ")");
        }
    }

    private static ScheduleDefinition withStartTime(
            ScheduleDefinition scheduleDefinition, @Nullable ActiveSchedule before, long nowMs) {
        if (!(scheduleDefinition.timing() instanceof Interval interval) || interval.startMs() != 0) {
            return scheduleDefinition;
        }
        if (before != null
                && before.schedule().timing() instanceof Interval known
                && known.everyMs() == interval.everyMs()) {
            return scheduleDefinition.with(known);
        }
        return scheduleDefinition.with(new Interval(interval.everyMs(), nowMs));
    }

    private ScheduleView store(ScheduleDefinition scheduleDefinition, @Nullable ActiveSchedule before, long nowMs) {
        Ticks ticks = scheduleDefinition.ticks();
        if (ticks.after(nowMs) == Ticks.NEVER && scheduleDefinition.timing() instanceof Cron cron) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL, "cron: " + cron.expression() + " (expected: one with a future fire time)");
        }
        ScheduleProgress scheduleProgress = before == null ? ScheduleProgress.from(nowMs) : before.progress();
        boolean continues = before != null
                && before.schedule().timing().equals(scheduleDefinition.timing())
                && !before.schedule().paused();
        String stored = (continues ? scheduleProgress : scheduleProgress.upTo(nowMs)).format();
        store.put(scheduleDefinition, stored);
        ActiveSchedule now = new ActiveSchedule(scheduleDefinition, ticks, stored, nowMs);
        running.put(scheduleDefinition.name(), now);
        wakeForNext(nowMs);
        return now.view(nowMs);
    }

    /** Pauses the schedule. Until the schedule is resumed, its message is sent only by {@link #run}. */
    public CompletableFuture<ScheduleView> pause(String name) {
        return submit(() -> setPaused(name, true));
    }

    /** Resumes the schedule at its next tick. */
    public CompletableFuture<ScheduleView> resume(String name) {
        return submit(() -> setPaused(name, false));
    }

    private ScheduleView setPaused(String name, boolean paused) {
        ActiveSchedule active = find(name);
        long nowMs = clock.time();
        return active.schedule().paused() == paused
                ? active.view(nowMs)
                : store(active.schedule().with(paused), active, nowMs);
    }

    /** Deletes a schedule, but not its messages, and returns its last state. The future fails if it does not exist. */
    public CompletableFuture<ScheduleView> delete(String name) {
        return submit(() -> {
            ScheduleView last = find(name).view(clock.time());
            store.delete(name);
            running.remove(name);
            return last;
        });
    }

    /** Sends the schedule's message now, without affecting its ticks. */
    public CompletableFuture<ScheduleView> run(String name) {
        return submit(() -> {
            ActiveSchedule active = find(name);
            long nowMs = clock.time();
            String id = TickIds.of(name + "/run/" + active.progress().sent(), nowMs);
            ScheduleProgress next = active.progress().manualRun(nowMs, id);
            send(active, nowMs, nowMs, id, next);
            return active.view(nowMs);
        });
    }

    /** Previews the next fire times of a timing. The future fails if the timing is invalid. */
    public CompletableFuture<List<Instant>> next(Timing timing, int count) {
        return submit(() -> ActiveSchedule.next(Ticks.of(timing), clock.time(), count));
    }

    private ActiveSchedule find(String name) {
        ActiveSchedule active = running.get(name);
        if (active == null) {
            throw new RejectedException(
                    ErrorCode.UNKNOWN_NAME, "schedule: " + name + " (expected: the name of one that exists)");
        }
        return active;
    }

    private <T> CompletableFuture<T> submit(Supplier<T> request) {
        CompletableFuture<T> future = new CompletableFuture<>();
        if (thread.isShutdown() || thread.getQueue().size() >= WAITING_MAX) {
            future.completeExceptionally(RejectedException.busy());
            return future;
        }
        thread.execute(() -> {
            try {
                load();
                future.complete(request.get());
            } catch (Throwable failed) { // the caller must be notified even of an Error
                future.completeExceptionally(failed);
            }
        });
        return future;
    }

    private void load() {
        if (loaded) {
            return;
        }
        long nowMs = clock.time();
        store.schedules().forEach((name, text) -> {
            try {
                ScheduleDefinition scheduleDefinition = ScheduleText.schedule(name, TextFields.parse(text));
                String progress = store.progress(name);
                running.put(
                        name,
                        restore(
                                scheduleDefinition,
                                progress == null ? ScheduleProgress.from(nowMs).format() : progress,
                                nowMs));
            } catch (RuntimeException unreadable) { // for example, a time zone unknown to this JVM
                LOG.error("Cannot load schedule {}, so it sends nothing: {}", name, unreadable.toString());
            }
        });
        loaded = true;
    }

    /**
     * Restores a stored schedule. Older TernMQ versions accepted some malformed cron expressions. Such a schedule
     * never fires, but is listed with its error so that it can be replaced.
     */
    private static ActiveSchedule restore(ScheduleDefinition scheduleDefinition, String progress, long nowMs) {
        try {
            return new ActiveSchedule(scheduleDefinition, scheduleDefinition.ticks(), progress, nowMs);
        } catch (RejectedException invalid) {
            LOG.error(
                    "Schedule {} sends nothing until it is replaced: {}", scheduleDefinition.name(), invalid.detail());
            ActiveSchedule stopped = new ActiveSchedule(scheduleDefinition, timeMs -> Ticks.NEVER, progress, nowMs);
            stopped.retryAt(Ticks.NEVER, invalid.detail());
            return stopped;
        }
    }

    /** Sends at most one due message per schedule, so that other tasks can run between rounds. */
    private void round() {
        long nowMs = clock.time();
        try {
            load();
            for (ActiveSchedule active : running.values()) {
                if (active.dueMs() <= nowMs) {
                    sendDue(active, nowMs);
                }
            }
        } finally {
            wakeForNext(nowMs);
        }
    }

    private void sendDue(ActiveSchedule active, long nowMs) {
        long tickMs = active.tick(nowMs);
        if (tickMs == Ticks.NEVER) {
            return;
        }
        String name = active.schedule().name();
        String id = TickIds.of(name, tickMs);
        try {
            send(active, tickMs, nowMs, id, active.progress().sent(tickMs, nowMs, id));
        } catch (RejectedException rejection) {
            onRejected(active, tickMs, nowMs, rejection);
        } catch (RuntimeException failed) { // otherwise the other schedules would stop too
            LOG.error("Failed to send the message of schedule {}, retrying", name, failed);
            active.retryAt(nowMs + RETRY_MS, failed.toString());
        }
    }

    private void send(ActiveSchedule active, long tickMs, long nowMs, String id, ScheduleProgress next) {
        String name = active.schedule().name();
        String text = next.format();
        TickDone done = new TickDone(ScheduleStore.progressKey(name), active.stored(), text);
        SentMessage unused = producer.send(new ScheduledMessage(active.schedule(), id, tickMs, nowMs, done));
        active.onStored(next, text);
    }

    private void onRejected(ActiveSchedule active, long tickMs, long nowMs, RejectedException rejection) {
        String name = active.schedule().name();
        String stored = store.progress(name);
        if (stored != null && !stored.equals(active.stored())) { // the message was stored; only the response was late
            active.onStored(ScheduleProgress.parse(stored), stored);
            return;
        }
        boolean isFinal = switch (rejection.errorCode().kind()) {
            case INVALID, FORBIDDEN, NOT_FOUND -> true;
            case BUSY, READ_ONLY, UNAVAILABLE -> false;
        };
        if (!isFinal) {
            active.retryAt(nowMs + RETRY_MS, rejection.detail());
            return;
        }
        LOG.warn("The message of schedule {} was rejected: {}", name, rejection.detail());
        ScheduleProgress next = active.progress().failed(tickMs, nowMs, rejection.detail());
        try {
            store.putProgress(name, next.format());
            active.onStored(next, next.format());
        } catch (RejectedException storeFailure) {
            active.retryAt(nowMs + RETRY_MS, storeFailure.detail());
        }
    }

    private void wakeForNext(long nowMs) {
        long dueMs = Ticks.NEVER;
        for (ActiveSchedule active : running.values()) {
            dueMs = Math.min(dueMs, active.dueMs());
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
    public void awaitIdle() {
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
