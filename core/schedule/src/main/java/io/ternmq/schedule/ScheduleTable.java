package io.ternmq.schedule;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.ScheduleAdmin.Status;
import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.schedule.ScheduleStore.Stored;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The schedules of a store, and the rules for changing and firing them. Schedule thread only. */
final class ScheduleTable {

    static final long RETRY_MS = 1_000;

    private static final int COUNT_MAX = LimitKind.SCHEDULES.max();

    private static final long BODIES_BYTES_MAX = 8L * 1024 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(ScheduleTable.class);

    private final ScheduleStore store;
    private final Limit limit;
    private final Map<String, ActiveSchedule> running = new TreeMap<>();

    /** The schedules that could not be loaded, so that each is logged only once. */
    private final Set<String> unreadable = new HashSet<>();

    /** Another process has changed the schedule; the operation must be repeated after {@link #refresh}. */
    static final class StaleException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        StaleException() {
            super("changed by another process", null, false, false);
        }
    }

    ScheduleTable(ScheduleStore store, Limit limit) {
        this.store = store;
        this.limit = limit;
        limit.measure(() -> new Limit.Use(running.size(), COUNT_MAX));
    }

    void refresh(long nowMs) {
        store.readIfChanged().ifPresent(all -> {
            running.keySet().retainAll(all.keySet());
            unreadable.retainAll(all.keySet());
            all.forEach((name, stored) -> load(name, stored, nowMs));
        });
    }

    private void load(String name, Supplier<Stored> source, long nowMs) {
        try {
            Stored stored = source.get();
            ScheduleDefinition definition = ScheduleDefinition.of(stored.definition());
            ActiveSchedule known = running.get(name);
            if (known == null
                    || !known.schedule().isSame(definition)
                    || !known.stored().progress().equals(stored.progress())) {
                running.put(name, restore(definition, stored, nowMs).replacing(known));
            }
            unreadable.remove(name);
        } catch (RuntimeException e) { // for example, a time zone unknown to this JVM
            if (unreadable.add(name)) {
                LOG.error("Cannot load schedule {}, so it sends nothing: {}", name, e.toString());
            }
            running.remove(name);
        }
    }

    /**
     * Restores a stored schedule. Older TernMQ versions accepted some malformed cron expressions. Such a schedule
     * never fires, but is listed with its error so that it can be replaced.
     */
    private static ActiveSchedule restore(ScheduleDefinition definition, Stored stored, long nowMs) {
        try {
            return new ActiveSchedule(definition, definition.ticks(), stored, nowMs);
        } catch (AdminException invalid) {
            LOG.error("Schedule {} sends nothing until it is replaced: {}", definition.name(), invalid.detail());
            ActiveSchedule stopped = new ActiveSchedule(definition, timeMs -> Ticks.NEVER, stored, nowMs);
            stopped.retryAt(Ticks.NEVER, invalid.detail());
            return stopped;
        }
    }

    List<Status> list(long nowMs) {
        return running.values().stream().map(active -> active.view(nowMs)).toList();
    }

    ActiveSchedule find(String name) {
        ActiveSchedule active = running.get(name);
        if (active == null) {
            throw new AdminException(
                    AdminException.Kind.NOT_FOUND,
                    "unknown-name",
                    "schedule: " + name + " (expected: the name of one that exists)");
        }
        return active;
    }

    /**
     * @param mayResume false leaves a paused schedule paused, because applications register their schedules again at
     *     every start
     */
    Status put(ScheduleDefinition definition, boolean mayResume, String payer, long nowMs) {
        ActiveSchedule before = running.get(definition.name());
        checkLimits(List.of(definition));
        boolean staysPaused = !mayResume && before != null && before.schedule().paused();
        return store(
                withStartTime(staysPaused ? definition.with(true) : definition, before, nowMs), before, payer, nowMs);
    }

    /** Throws unless all these schedules can be put. */
    void check(List<ScheduleDefinition> definitions, long nowMs) {
        checkLimits(definitions);
        definitions.forEach(definition -> {
            var _ = futureTicks(withStartTime(definition, running.get(definition.name()), nowMs), nowMs);
        });
    }

    private static Ticks futureTicks(ScheduleDefinition definition, long nowMs) {
        Ticks ticks = definition.ticks();
        if (ticks.after(nowMs) == Ticks.NEVER && definition.timing() instanceof Timing.Cron cron) {
            throw AdminException.invalid("cron: " + cron.expression() + " (expected: one with a future fire time)");
        }
        return ticks;
    }

    private void checkLimits(List<ScheduleDefinition> definitions) {
        Map<String, Integer> bodyBytes = new HashMap<>();
        running.forEach((name, active) -> bodyBytes.put(name, active.schedule().body().length));
        definitions.forEach(definition -> bodyBytes.put(definition.name(), definition.body().length));
        if (bodyBytes.size() > Math.max(COUNT_MAX, running.size())) {
            limit.hit("");
            throw new AdminException(
                    AdminException.Kind.BUSY,
                    "busy",
                    "schedules: " + bodyBytes.size() + " (expected: at most " + COUNT_MAX + ")");
        }
        long bytes = bodyBytes.values().stream().mapToLong(Integer::longValue).sum();
        if (bytes > BODIES_BYTES_MAX) {
            limit.hit("");
            throw new AdminException(
                    AdminException.Kind.INVALID,
                    "too-large",
                    "body: " + bytes + " bytes in all schedules (expected: at most " + BODIES_BYTES_MAX + ")");
        }
    }

    /**
     * Sets the start time of an interval schedule that has none. If it replaces a schedule with the same interval, it
     * inherits that start time. In all other cases it starts now.
     */
    private static ScheduleDefinition withStartTime(
            ScheduleDefinition definition, @Nullable ActiveSchedule before, long nowMs) {
        if (!(definition.timing() instanceof Timing.Interval interval) || interval.startMs() != 0) {
            return definition;
        }
        if (before != null
                && before.schedule().timing() instanceof Timing.Interval known
                && known.everyMs() == interval.everyMs()) {
            return definition.with(known);
        }
        return definition.with(new Timing.Interval(interval.everyMs(), nowMs));
    }

    /** @param payer null to keep it */
    private Status store(
            ScheduleDefinition definition, @Nullable ActiveSchedule before, @Nullable String payer, long nowMs) {
        Ticks ticks = futureTicks(definition, nowMs);
        ScheduleProgress progress = before == null ? ScheduleProgress.from(nowMs) : before.progress();
        boolean continues = before != null
                && before.schedule().timing().equals(definition.timing())
                && !before.schedule().paused();
        Stored stored = new Stored(definition.schedule(true), continues ? progress : progress.upTo(nowMs));
        require(payer == null ? store.put(definition.name(), stored) : store.put(definition.name(), stored, payer));
        ActiveSchedule now = new ActiveSchedule(definition, ticks, stored, nowMs).replacing(before);
        running.put(definition.name(), now);
        return now.view(nowMs);
    }

    private static void require(boolean isStored) {
        if (!isStored) {
            throw new StaleException();
        }
    }

    Status setPaused(String name, boolean paused, long nowMs) {
        ActiveSchedule active = find(name);
        return active.schedule().paused() == paused
                ? active.view(nowMs)
                : store(active.schedule().with(paused), active, null, nowMs);
    }

    Status delete(String name, long nowMs) {
        Status last = find(name).view(nowMs);
        require(store.delete(name));
        running.remove(name);
        return last;
    }

    Status run(String name, long nowMs) {
        ActiveSchedule active = find(name);
        String id = TickIds.of(name + "/run/" + active.progress().sent(), nowMs);
        send(active, nowMs, nowMs, id, active.progress().manualRun(nowMs, id));
        return active.view(nowMs);
    }

    /** Returns the time of the next send attempt, or {@link Ticks#NEVER}. */
    long dueMs() {
        return running.values().stream().mapToLong(ActiveSchedule::dueMs).min().orElse(Ticks.NEVER);
    }

    /** Sends at most one due message per schedule, so that other tasks can run in between. */
    void sendDue(long nowMs) {
        for (ActiveSchedule active : running.values()) {
            long tickMs = active.dueMs() <= nowMs ? active.tick(nowMs) : Ticks.NEVER;
            try {
                if (tickMs != Ticks.NEVER) {
                    sendTick(active, tickMs, nowMs);
                }
            } catch (AdminException | StaleException e) {
                // The message may have been stored. Reloading the schedules before the retry will show whether it was.
                active.retryAt(nowMs + RETRY_MS, String.valueOf(e.getMessage()));
            } catch (RuntimeException e) { // caught so that the other schedules keep running
                LOG.error(
                        "Failed to send the message of schedule {}, retrying",
                        active.schedule().name(),
                        e);
                active.retryAt(nowMs + RETRY_MS, e.toString());
            }
        }
    }

    private void sendTick(ActiveSchedule active, long tickMs, long nowMs) {
        String name = active.schedule().name();
        String id = TickIds.of(name, tickMs);
        try {
            send(active, tickMs, nowMs, id, active.progress().sent(tickMs, nowMs, id));
        } catch (AdminException rejection) {
            // Only a fault of the message is final. Its topic can be reopened, unblocked or created.
            boolean isFinal = switch (rejection.kind()) {
                case INVALID -> true;
                case FORBIDDEN, NOT_FOUND, READ_ONLY, BUSY, UNAVAILABLE -> false;
            };
            if (!isFinal) {
                throw rejection;
            }
            LOG.warn("The message of schedule {} was rejected: {}", name, rejection.detail());
            ScheduleProgress next = active.progress().failed(tickMs, nowMs, rejection.detail());
            require(store.put(name, active.storedWith(next)));
            active.onStored(next);
        }
    }

    private void send(ActiveSchedule active, long tickMs, long nowMs, String id, ScheduleProgress next) {
        ScheduleDefinition schedule = active.schedule();
        ScheduleStore.TickMessage message = new ScheduleStore.TickMessage(
                schedule.topic(), id, nowMs, schedule.propertiesAt(tickMs), schedule.body());
        require(store.send(schedule.name(), active.stored(), active.storedWith(next), message));
        active.onStored(next);
    }
}
