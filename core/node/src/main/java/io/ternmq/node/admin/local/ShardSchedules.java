package io.ternmq.node.admin.local;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.broker.admin.ShardAccess;
import io.ternmq.broker.schedule.ScheduleDefinition;
import io.ternmq.broker.schedule.ScheduleService;
import io.ternmq.broker.schedule.ScheduleText;
import io.ternmq.broker.schedule.ScheduleView;
import io.ternmq.broker.schedule.Timing;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Translates admin operations for the {@link ScheduleService}. Admin threads only. */
final class ShardSchedules implements ScheduleAdmin {
    private static final int TIMES_MAX = 100;

    private final ScheduleService service;

    ShardSchedules(ScheduleService service) {
        this.service = service;
    }

    @Override
    public List<Status> list() {
        return ShardAccess.await(service.list()).stream()
                .map(ShardSchedules::status)
                .toList();
    }

    @Override
    public Status put(Schedule schedule) {
        return await(service.put(definition(schedule), schedule.paused() != null));
    }

    @Override
    public Status get(String name) {
        return await(service.get(name));
    }

    @Override
    public Status delete(String name) {
        return await(service.delete(name));
    }

    @Override
    public Status pause(String name) {
        return await(service.pause(name));
    }

    @Override
    public Status resume(String name) {
        return await(service.resume(name));
    }

    @Override
    public Status run(String name) {
        return await(service.run(name));
    }

    @Override
    public List<Instant> times(CronTiming cron, int count) {
        if (count < 1 || count > TIMES_MAX) {
            throw AdminException.invalid("count: " + count + " (expected: 1.." + TIMES_MAX + ")");
        }
        return ShardAccess.await(service.next(timing(cron), count));
    }

    /** Throws if the schedule is invalid. */
    static ScheduleDefinition definition(Schedule schedule) {
        return new ScheduleDefinition(
                schedule.name(),
                schedule.cron() == null
                        ? new Timing.Interval(schedule.everyMs(), schedule.startMs())
                        : timing(schedule.cron()),
                schedule.missed(),
                Boolean.TRUE.equals(schedule.paused()),
                schedule.topic(),
                schedule.properties(),
                schedule.body());
    }

    private static Timing timing(CronTiming cron) {
        return new Timing.Cron(cron.expression(), cron.form(), ScheduleText.zone(cron.timeZone()));
    }

    private static Status await(CompletableFuture<ScheduleView> view) {
        return status(ShardAccess.await(view));
    }

    private static Status status(ScheduleView view) {
        return new Status(
                schedule(view.schedule(), view.schedule().paused()),
                view.next(),
                view.sent(),
                view.last(),
                view.waiting());
    }

    static Schedule schedule(ScheduleDefinition definition, @Nullable Boolean paused) {
        Timing.Interval interval = definition.timing() instanceof Timing.Interval given ? given : null;
        return new Schedule(
                definition.name(),
                definition.timing() instanceof Timing.Cron cron
                        ? new CronTiming(
                                cron.expression(), cron.form(), cron.zone().getId())
                        : null,
                interval == null ? 0 : interval.everyMs(),
                interval == null ? 0 : interval.startMs(),
                definition.missed(),
                paused,
                definition.topic(),
                definition.properties(),
                definition.body());
    }
}
