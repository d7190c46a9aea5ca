package io.ternmq.http.api;

import io.ternmq.admin.CronForm;
import io.ternmq.admin.Page;
import io.ternmq.broker.schedule.ScheduleDefinition;
import io.ternmq.broker.schedule.ScheduleService;
import io.ternmq.broker.schedule.ScheduleView;
import io.ternmq.broker.schedule.Timing;
import io.ternmq.broker.schedule.Timing.Cron;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.ResponseSchema;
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
    private static final String SCHEDULES = HttpCall.BASE + "/schedules";
    private static final String SCHEDULE = SCHEDULES + "/{schedule}";
    private static final Parameter<String> TEXT =
            Parameter.text("text", "Only schedules whose names contain this text.");
    private static final Parameter<String> CRON =
            Parameter.text("cron", "A cron expression.").required();
    private static final Parameter<CronForm> FORM = Parameter.oneOf(
                    "form",
                    CronForm.class,
                    "The cron dialect: weekday 2 is Monday in Quartz and Tuesday in the others.")
            .required();
    private static final Parameter<String> ZONE =
            Parameter.text("timeZone", "The time zone, such as Europe/Berlin; the server's by default.");
    private static final Parameter<Integer> COUNT =
            Parameter.number("count", 1, 100, "The number of fire times; 5 by default.");
    private static final int COUNT_DEFAULT = 5;

    private final ScheduleService scheduleService;

    public ScheduleResource(ScheduleService scheduleService) {
        this.scheduleService = scheduleService;
    }

    public List<Operation> operations() {
        return List.of(
                Operation.get(SCHEDULES, "Lists schedules with their next fire times.")
                        .with(TEXT, HttpCall.CURSOR, HttpCall.LIMIT)
                        .responds(ResponseSchema.page(ScheduleJson.class), this::list),
                Operation.get(SCHEDULE, "Shows a schedule, its next fire times and the outcome of its last run.")
                        .responds(
                                ResponseSchema.of(ScheduleJson.class),
                                httpCall -> respond(httpCall, scheduleService::get)),
                Operation.put(
                                SCHEDULE,
                                "Creates or replaces a schedule, which sends a message by cron expression or at fixed "
                                        + "intervals.")
                        .accepts(ScheduleBody.class)
                        .audited("schedule set", "schedule")
                        .responds(ResponseSchema.of(ScheduleJson.class), httpCall -> {
                            ScheduleBody body = httpCall.body(ScheduleBody.class);
                            ScheduleDefinition scheduleDefinition = body.schedule(httpCall.path("schedule"));
                            respond(httpCall, name -> scheduleService.put(scheduleDefinition, body.paused() != null));
                        }),
                Operation.delete(SCHEDULE, "Deletes a schedule. Messages that it has sent are kept.")
                        .audited("schedule delete", "schedule")
                        .responds(
                                ResponseSchema.of(ScheduleJson.class),
                                httpCall -> respond(httpCall, scheduleService::delete)),
                Operation.post(SCHEDULE + "/pause", "Pauses a schedule until it is resumed.")
                        .audited("schedule pause", "schedule")
                        .responds(
                                ResponseSchema.of(ScheduleJson.class),
                                httpCall -> respond(httpCall, scheduleService::pause)),
                Operation.post(SCHEDULE + "/resume", "Resumes a schedule at its next fire time.")
                        .audited("schedule resume", "schedule")
                        .responds(
                                ResponseSchema.of(ScheduleJson.class),
                                httpCall -> respond(httpCall, scheduleService::resume)),
                Operation.post(SCHEDULE + "/run", "Sends a schedule's message now, in addition to its regular runs.")
                        .audited("schedule run", "schedule")
                        .responds(
                                ResponseSchema.of(ScheduleJson.class),
                                httpCall -> respond(httpCall, scheduleService::run)),
                Operation.get(
                                HttpCall.BASE + "/schedule-times",
                                "Returns the next fire times of a cron expression without creating a schedule.")
                        .with(CRON, FORM, ZONE, COUNT)
                        .responds(ResponseSchema.list(Instant.class), this::times));
    }

    private static void respond(HttpCall httpCall, Function<String, CompletableFuture<ScheduleView>> request) {
        httpCall.then(request.apply(httpCall.path("schedule")), view -> httpCall.json(ScheduleJson.of(view)));
    }

    private void list(HttpCall httpCall) {
        String text = httpCall.get(TEXT, "");
        var page = httpCall.page();
        httpCall.then(
                scheduleService.list(),
                all -> httpCall.page(Page.byName(
                        all.stream()
                                .filter(view -> view.schedule().name().contains(text))
                                .map(ScheduleJson::of)
                                .toList(),
                        ScheduleJson::name,
                        page)));
    }

    private void times(HttpCall httpCall) {
        Timing timing = parseCron(httpCall.require(CRON), httpCall.get(FORM), httpCall.get(ZONE));
        httpCall.then(
                scheduleService.next(timing, httpCall.get(COUNT, COUNT_DEFAULT)),
                times -> httpCall.json(Map.of("items", times)));
    }

    static Timing parseCron(String expression, @Nullable CronForm form, @Nullable String zone) {
        if (form == null) {
            throw new ProblemException(Problem.invalidValue(
                    "form", "missing", "unix, quartz or spring: weekday 2 is Monday in Quartz, Tuesday in the others"));
        }
        try {
            return new Cron(expression, form, zone == null ? ZoneId.systemDefault() : ZoneId.of(zone));
        } catch (DateTimeException unknown) {
            throw new ProblemException(
                    Problem.invalidValue("timeZone", String.valueOf(zone), "a name such as Europe/Berlin or UTC"));
        }
    }
}
