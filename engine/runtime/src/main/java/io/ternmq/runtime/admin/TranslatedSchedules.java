package io.ternmq.runtime.admin;

import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.Schedule;
import io.ternmq.ScheduleStatus;
import io.ternmq.Schedules;
import io.ternmq.admin.CronForm;
import io.ternmq.admin.LastRun;
import io.ternmq.admin.MissedTicks;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.runtime.message.Converters;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Schedules through the admin interface. Thread-safe. */
public final class TranslatedSchedules implements Schedules {

    private final AdminCalls calls;
    private final Function<ServerAdmin, ScheduleAdmin> area;
    private final Converters converters;

    /** Creates the schedules for a tool that has an admin interface but no engine. Bodies must be bytes or strings. */
    public TranslatedSchedules(ServerAdmin admin) {
        this(new AdminCalls(() -> admin), ServerAdmin::schedules, new Converters(List.of()));
    }

    TranslatedSchedules(AdminCalls calls, Function<ServerAdmin, ScheduleAdmin> area, Converters converters) {
        this.calls = calls;
        this.area = area;
        this.converters = converters;
    }

    @Override
    public ScheduleStatus put(Schedule schedule) {
        ScheduleAdmin.Schedule definition = definition(schedule, converters);
        return change(schedules -> schedules.put(definition));
    }

    static ScheduleAdmin.Schedule definition(Schedule schedule, Converters converters) {
        Message message = schedule.message();
        if (message.job().isPresent()) {
            throw new IllegalArgumentException("message: a keyed job (expected: no job key in a schedule)");
        }
        if (message.isDelayed()) {
            throw new InvalidRequestException(
                    "message: delayed (expected: no delay, because the schedule sets the send time)");
        }
        if (message.expires()) {
            throw new InvalidRequestException("message: with an expiry (expected: none in a schedule)");
        }
        return new ScheduleAdmin.Schedule(
                schedule.name(),
                schedule.form()
                        .map(form -> new ScheduleAdmin.CronTiming(
                                schedule.cron(),
                                CronForm.valueOf(form.name()),
                                schedule.timeZone().getId()))
                        .orElse(null),
                schedule.form().isPresent() ? 0 : schedule.interval().toMillis(),
                0,
                MissedTicks.valueOf(schedule.missed().name()),
                null,
                NameEscaping.escape(message.topic()),
                AdminValues.properties(message),
                converters.write(message.body()));
    }

    @Override
    public List<ScheduleStatus> list() {
        return calls.read(area.andThen(ScheduleAdmin::list)).stream()
                .map(TranslatedSchedules::status)
                .toList();
    }

    @Override
    public ScheduleStatus delete(String name) {
        return change(schedules -> schedules.delete(name));
    }

    @Override
    public ScheduleStatus pause(String name) {
        return change(schedules -> schedules.pause(name));
    }

    @Override
    public ScheduleStatus resume(String name) {
        return change(schedules -> schedules.resume(name));
    }

    @Override
    public ScheduleStatus run(String name) {
        return change(schedules -> schedules.run(name));
    }

    private ScheduleStatus change(Function<ScheduleAdmin, ScheduleAdmin.Status> change) {
        return status(calls.change(area.andThen(change)));
    }

    private static ScheduleStatus status(ScheduleAdmin.Status status) {
        ScheduleAdmin.Schedule schedule = status.schedule();
        Optional<LastRun> last = Optional.ofNullable(status.last());
        return new ScheduleStatus(
                schedule.name(),
                schedule.cron() == null
                        ? "every " + Duration.ofMillis(schedule.everyMs())
                        : schedule.cron().toString(),
                NameEscaping.unescape(schedule.topic()),
                Boolean.TRUE.equals(schedule.paused()),
                status.next(),
                status.sent(),
                last.map(LastRun::scheduledFor),
                last.map(LastRun::messageId),
                Optional.ofNullable(status.waiting()).or(() -> last.map(LastRun::error)));
    }
}
