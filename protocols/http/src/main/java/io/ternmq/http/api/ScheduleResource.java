package io.ternmq.http.api;

import io.ternmq.admin.CronForm;
import io.ternmq.admin.Page;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.ResponseSchema;
import java.time.Instant;
import java.util.List;
import java.util.function.BiFunction;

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

    private ScheduleResource() {}

    public static List<Operation> operations() {
        return List.of(
                Operation.get(SCHEDULES, "Lists schedules with their next fire times.")
                        .with(TEXT, HttpCall.CURSOR, HttpCall.LIMIT)
                        .responds(ResponseSchema.page(ScheduleJson.class), ScheduleResource::list),
                Operation.get(SCHEDULE, "Shows a schedule, its next fire times and the outcome of its last run.")
                        .responds(
                                ResponseSchema.of(ScheduleJson.class),
                                httpCall -> respond(httpCall, ScheduleAdmin::get)),
                Operation.put(
                                SCHEDULE,
                                "Creates or replaces a schedule, which sends a message by cron expression or at fixed "
                                        + "intervals.")
                        .accepts(ScheduleBody.class)
                        .audited()
                        .responds(ResponseSchema.of(ScheduleJson.class), httpCall -> {
                            ScheduleAdmin.Schedule schedule =
                                    httpCall.body(ScheduleBody.class).schedule(httpCall.path("schedule"));
                            respond(httpCall, (schedules, name) -> {
                                httpCall.checkCreateOnly(() -> schedules.get(name));
                                return schedules.put(schedule);
                            });
                        }),
                Operation.delete(SCHEDULE, "Deletes a schedule. Messages that it has sent are kept.")
                        .audited()
                        .responds(
                                ResponseSchema.of(ScheduleJson.class),
                                httpCall -> respond(httpCall, ScheduleAdmin::delete)),
                Operation.post(SCHEDULE + "/pause", "Pauses a schedule until it is resumed.")
                        .audited()
                        .responds(
                                ResponseSchema.of(ScheduleJson.class),
                                httpCall -> respond(httpCall, ScheduleAdmin::pause)),
                Operation.post(SCHEDULE + "/resume", "Resumes a schedule at its next fire time.")
                        .audited()
                        .responds(
                                ResponseSchema.of(ScheduleJson.class),
                                httpCall -> respond(httpCall, ScheduleAdmin::resume)),
                Operation.post(SCHEDULE + "/run", "Sends a schedule's message now, in addition to its regular runs.")
                        .audited()
                        .responds(
                                ResponseSchema.of(ScheduleJson.class),
                                httpCall -> respond(httpCall, ScheduleAdmin::run)),
                Operation.get(
                                HttpCall.BASE + "/schedule-times",
                                "Returns the next fire times of a cron expression without creating a schedule.")
                        .with(CRON, FORM, ZONE, COUNT)
                        .responds(ResponseSchema.list(Instant.class), ScheduleResource::times));
    }

    private static void respond(HttpCall httpCall, BiFunction<ScheduleAdmin, String, ScheduleAdmin.Status> request) {
        httpCall.respond(admin -> ScheduleJson.of(request.apply(admin.schedules(), httpCall.path("schedule"))));
    }

    private static void list(HttpCall httpCall) {
        String text = httpCall.get(TEXT, "");
        var page = httpCall.page();
        httpCall.respondPage(admin -> Page.byName(
                admin.schedules().list().stream()
                        .filter(status -> status.schedule().name().contains(text))
                        .map(ScheduleJson::of)
                        .toList(),
                ScheduleJson::name,
                page));
    }

    private static void times(HttpCall httpCall) {
        var cron = new ScheduleAdmin.CronTiming(httpCall.require(CRON), httpCall.require(FORM), httpCall.get(ZONE));
        int count = httpCall.get(COUNT, COUNT_DEFAULT);
        httpCall.respondList(admin -> admin.schedules().times(cron, count));
    }
}
