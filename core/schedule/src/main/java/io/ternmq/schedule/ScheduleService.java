package io.ternmq.schedule;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the schedules. All work happens on one dedicated thread, which exists only while it is needed. The methods may
 * be called from any thread, and block until their work is done.
 */
public final class ScheduleService implements ScheduleAdmin, AutoCloseable {

    private static final int WAITING_MAX = LimitKind.ADMIN_QUEUE.max();
    private static final int TIMES_MAX = 100;
    private static final long REQUEST_MS_MAX = 30_000;

    /** The maximum number of attempts for a request that conflicts with another process's changes to its schedule. */
    private static final int CONFLICTS_MAX = 100;
    /** The maximum sleep before the clock is checked again, since it may have been adjusted. */
    private static final long SLEEP_MS_MAX = 10_000;

    /** The maximum number of send rounds that awaitIdle waits for. It is enough to catch up on all missed runs. */
    private static final int SETTLE_ROUNDS_MAX = 2 * ActiveSchedule.CATCH_UP_MAX;

    private static final long KEEP_THREAD_S = 15;
    private static final long STOP_MS_MAX = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(ScheduleService.class);

    private final ScheduleStore store;
    private final ScheduleTable table;
    private final Limit queueLimit;
    private final LongSupplier clock;
    private final Alarm alarm;
    private final ScheduledThreadPoolExecutor thread;

    private boolean isDue;
    private Runnable cancelAlarm = () -> {};

    /**
     * Creates the service. Nothing is sent before {@link #start} or the first request.
     *
     * @param clock returns epoch milliseconds
     * @param alarm the timer of a manual clock; null to use system time
     */
    public ScheduleService(ScheduleStore store, LongSupplier clock, @Nullable Alarm alarm, Limits limits) {
        this.queueLimit = limits.get(LimitKind.ADMIN_QUEUE);
        this.store = store;
        this.table = new ScheduleTable(store, limits.get(LimitKind.SCHEDULES));
        this.clock = clock;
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

    /** Starts sending, including missed ticks. Call it again when the store's leader or its schedules have changed. */
    public void start() {
        if (!store.isEmpty()) {
            wake();
        }
    }

    @Override
    public List<Status> list() {
        return store.isEmpty() ? List.of() : call(table::list); // avoids starting the thread
    }

    @Override
    public Status get(String name) {
        return call(nowMs -> table.find(name).view(nowMs));
    }

    /** Throws {@link AdminException} if the schedule's name or message is invalid. */
    public void check(Schedule schedule) {
        store.checkTopic(ScheduleDefinition.of(schedule).topic());
    }

    /** Throws {@link AdminException} unless {@link #put} would accept all these schedules, whose names differ. */
    public void checkAll(List<Schedule> schedules) {
        schedules.forEach(this::check);
        List<ScheduleDefinition> definitions =
                schedules.stream().map(ScheduleDefinition::of).toList();
        if (!definitions.isEmpty()) {
            boolean _ = call(nowMs -> {
                table.check(definitions, nowMs);
                return true;
            });
        }
    }

    @Override
    public Status put(Schedule schedule) {
        return put(schedule, "");
    }

    /** @param payer the identity of the user for whose quota the messages count; empty for nobody */
    public Status put(Schedule schedule, String payer) {
        check(schedule);
        return call(nowMs -> table.put(ScheduleDefinition.of(schedule), schedule.paused() != null, payer, nowMs));
    }

    @Override
    public Status pause(String name) {
        return call(nowMs -> table.setPaused(name, true, nowMs));
    }

    @Override
    public Status resume(String name) {
        return call(nowMs -> table.setPaused(name, false, nowMs));
    }

    @Override
    public Status delete(String name) {
        return call(nowMs -> table.delete(name, nowMs));
    }

    @Override
    public Status run(String name) {
        return call(nowMs -> table.run(name, nowMs));
    }

    @Override
    public List<Instant> times(CronTiming cron, int count) {
        if (count < 1 || count > TIMES_MAX) {
            throw AdminException.invalid("count: " + count + " (expected: 1.." + TIMES_MAX + ")");
        }
        return ActiveSchedule.next(Ticks.of(Timing.of(cron)), clock.getAsLong(), count);
    }

    private <T> T call(LongFunction<T> request) {
        try {
            if (thread.getQueue().size() >= WAITING_MAX) {
                queueLimit.hit("");
                throw busy();
            }
            return thread.submit(() -> execute(request)).get(REQUEST_MS_MAX, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof AdminException rejection
                    ? rejection
                    : new IllegalStateException("a schedule request failed", e.getCause());
        } catch (TimeoutException e) {
            throw busy();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw stopped();
        } catch (RejectedExecutionException | CancellationException e) {
            throw stopped();
        }
    }

    private <T> T execute(LongFunction<T> request) {
        for (int conflicts = 0; conflicts < CONFLICTS_MAX; conflicts++) {
            long nowMs = clock.getAsLong();
            table.refresh(nowMs);
            try {
                return request.apply(nowMs);
            } catch (ScheduleTable.StaleException e) {
                LOG.debug("Retrying a schedule request after a conflict: {}", e.getMessage());
            } finally {
                wakeAt(table.dueMs());
            }
        }
        throw busy();
    }

    private static AdminException busy() {
        return new AdminException(AdminException.Kind.BUSY, "busy", "the server is busy, try again later");
    }

    private static AdminException stopped() {
        return new AdminException(AdminException.Kind.UNAVAILABLE, "stopped", "schedules: stopped");
    }

    private void round() {
        long nowMs = clock.getAsLong();
        long dueMs = nowMs + ScheduleTable.RETRY_MS;
        try {
            if (store.isLeader()) {
                table.refresh(nowMs);
                table.sendDue(nowMs);
                dueMs = table.dueMs();
            }
        } catch (AdminException e) {
            LOG.info("Failed to read the schedules, retrying: {}", e.detail());
        } finally {
            wakeAt(dueMs);
        }
    }

    private void wakeAt(long dueMs) {
        cancelAlarm.run();
        boolean isWanted = dueMs != Ticks.NEVER && store.isLeader();
        long delayMs = dueMs - clock.getAsLong();
        isDue = isWanted && delayMs <= 0;
        if (isDue) {
            wake();
        } else if (isWanted) {
            cancelAlarm = alarm.after(delayMs, this::wake);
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

    /** Stops sending. Call before the store is closed. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            var _ = thread.awaitTermination(STOP_MS_MAX, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
