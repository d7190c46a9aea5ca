package io.ternmq.http.api;

import io.ternmq.broker.manage.Page;
import io.ternmq.broker.schedule.CronForm;
import io.ternmq.broker.schedule.Schedule;
import io.ternmq.broker.schedule.ScheduleView;
import io.ternmq.broker.schedule.Schedules;
import io.ternmq.broker.schedule.Timing;
import io.ternmq.broker.schedule.Timing.Cron;
import io.ternmq.http.call.Call;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.Shape;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** REST resource for schedules, which send messages by cron expression or at fixed intervals. */
public final class ScheduleResource {
    private static final String SCHEDULES = Call.BASE + "/schedules";
    private static final String SCHEDULE = SCHEDULES + "/{schedule}";
    private static final Parameter<String> TEXT = Parameter.text("text", "Only schedules whose names contain this text.");
    private static final Parameter<String> CRON =
            Parameter.text("cron", "A cron expression.").required();
    private static final Parameter<CronForm> FORM = Parameter.oneOf(
                    "form", CronForm.class, "The cron dialect: weekday 2 is Monday in Quartz and Tuesday in the others.")
            .required();
    private static final Parameter<String> ZONE =
            Parameter.text("timeZone", "The time zone, such as Europe/Berlin; the server's by default.");
    private static final Parameter<Integer> COUNT =
            Parameter.number("count", 1, 100, "The number of fire times; 5 by default.");
    private static final int COUNT_DEFAULT = 5;

    private final Schedules schedules;

    public ScheduleResource(Schedules schedules) {
        this.schedules = schedules;
    }

    public List<Operation> operations() {
        return List.of(
                Operation.get(SCHEDULES, "Lists schedules with their next fire times.")
                        .with(TEXT, Call.CURSOR, Call.LIMIT)
                        .answers(Shape.page(ScheduleJson.class), this::list),
                Operation.get(SCHEDULE, "Shows a schedule, its next fire times and the outcome of its last run.")
                        .answers(Shape.of(ScheduleJson.class), call -> answer(call, schedules::get)),
                Operation.put(SCHEDULE, "Creates or replaces a schedule, which sends a message by cron expression or at fixed " + "intervals.")
                        .takes(ScheduleBody.class)
                        .noted("schedule set", "schedule")
                        .answers(Shape.of(ScheduleJson.class), call -> {
                            ScheduleBody body = call.body(ScheduleBody.class);
                            Schedule schedule = body.schedule(call.path("schedule"));
                            answer(call, name -> schedules.put(schedule, body.paused() != null));
                        }),
                Operation.delete(SCHEDULE, "Deletes a schedule. Messages that it has sent are kept.")
                        .noted("schedule delete", "schedule")
                        .answers(Shape.of(ScheduleJson.class), call -> answer(call, schedules::delete)),
                Operation.post(SCHEDULE + "/pause", "Pauses a schedule until it is resumed.")
                        .noted("schedule pause", "schedule")
                        .answers(Shape.of(ScheduleJson.class), call -> answer(call, schedules::pause)),
                Operation.post(SCHEDULE + "/resume", "Resumes a schedule at its next fire time.")
                        .noted("schedule resume", "schedule")
                        .answers(Shape.of(ScheduleJson.class), call -> answer(call, schedules::resume)),
                Operation.post(SCHEDULE + "/run", "Sends a schedule's message now, in addition to its regular runs.")
                        .noted("schedule run", "schedule")
                        .answers(Shape.of(ScheduleJson.class), call -> answer(call, schedules::run)),
                Operation.get(
                                Call.BASE + "/schedule-times",
                                "Returns the next fire times of a cron expression without creating a schedule.")
                        .with(CRON, FORM, ZONE, COUNT)
                        .answers(Shape.list(Instant.class), this::times));
    }

    private static void answer(Call call, Function<String, CompletableFuture<ScheduleView>> request) {
        call.then(request.apply(call.path("schedule")), view -> call.json(ScheduleJson.of(view)));
    }

    private void list(Call call) {
        String text = call.get(TEXT, "");
        var page = call.page();
        call.then(
                schedules.list(),
                all -> call.page(Page.byName(
                        all.stream()
                                .filter(view -> view.schedule().name().contains(text))
                                .map(ScheduleJson::of)
                                .toList(),
                        ScheduleJson::name,
                        page)));
    }

    private void times(Call call) {
        Timing timing = calendar(call.require(CRON), call.get(FORM), call.get(ZONE));
        call.then(schedules.next(timing, call.get(COUNT, COUNT_DEFAULT)), times -> call.json(Map.of("items", times)));
    }

    static Timing calendar(String expression, @Nullable CronForm form, @Nullable String zone) {
        if (form == null) {
            throw new ProblemException(Problem.wrongValue(
                    "form", "missing", "unix, quartz or spring: weekday 2 is Monday in Quartz, Tuesday in the others"));
        }
        try {
            return new Cron(expression, form, zone == null ? ZoneId.systemDefault() : ZoneId.of(zone));
        } catch (DateTimeException unknown) {
            throw new ProblemException(
                    Problem.wrongValue("timeZone", String.valueOf(zone), "a name such as Europe/Berlin or UTC"));
        }
    }
}
