package io.ternmq.http.api;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.CronForm;
import io.ternmq.admin.Page;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.definition.ScheduleBody;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.RequiredRole;
import java.time.Instant;
import java.util.List;
import java.util.function.BiFunction;

/** REST resource for schedules, which send messages by cron expression or at fixed intervals. */
public final class ScheduleResource {
    private static final String SCHEDULES = HttpCall.BASE + "/schedules";
    private static final String SCHEDULE = SCHEDULES + "/{schedule}";
    private static final Parameter<String> TEXT =
            Parameter.filter("text", "Only schedules whose names contain this text.");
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
                        .with(TEXT)
                        .requires(RequiredRole.LOGIN)
                        .returnsPage(ScheduleJson.class, ScheduleResource::list),
                Operation.get(SCHEDULE, "Shows a schedule, its next fire times and the outcome of its last run.")
                        .requires(RequiredRole.LOGIN)
                        .responds(ScheduleJson.class, call -> respond(call, ScheduleAdmin::get)),
                Operation.put(
                                SCHEDULE,
                                "Creates or replaces a schedule, which sends a message by cron expression or at fixed "
                                        + "intervals.")
                        .accepts(ScheduleBody.class)
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .responds(ScheduleJson.class, call -> {
                            ScheduleAdmin.Schedule schedule =
                                    call.body(ScheduleBody.class).schedule(call.path("schedule"));
                            respond(call, (schedules, name) -> {
                                call.checkPrecondition(() -> schedules.get(name));
                                return schedules.put(schedule);
                            });
                        }),
                Operation.delete(SCHEDULE, "Deletes a schedule. Messages that it has sent are kept.")
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .responds(ScheduleJson.class, call -> respond(call, ScheduleAdmin::delete)),
                Operation.post(SCHEDULE + "/pause", "Pauses a schedule until it is resumed.")
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .responds(ScheduleJson.class, call -> respond(call, ScheduleAdmin::pause)),
                Operation.post(SCHEDULE + "/resume", "Resumes a schedule at its next fire time.")
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .responds(ScheduleJson.class, call -> respond(call, ScheduleAdmin::resume)),
                Operation.post(SCHEDULE + "/run", "Sends a schedule's message now, in addition to its regular runs.")
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .responds(ScheduleJson.class, call -> respond(call, ScheduleAdmin::run)),
                Operation.get(
                                HttpCall.BASE + "/schedule-times",
                                "Returns the next fire times of a cron expression without creating a schedule.")
                        .with(CRON, FORM, ZONE, COUNT)
                        .requires(RequiredRole.LOGIN)
                        .returnsList(Instant.class, ScheduleResource::times));
    }

    private static void respond(HttpCall call, BiFunction<ScheduleAdmin, String, ScheduleAdmin.Status> request) {
        call.respond(admin -> ScheduleJson.of(request.apply(admin.schedules(), call.path("schedule"))));
    }

    private static Page<ScheduleJson> list(HttpCall call, AdminAreas admin) {
        String text = call.get(TEXT, "");
        List<ScheduleJson> matching = admin.schedules().list().stream()
                .filter(status -> status.schedule().name().contains(text))
                .map(ScheduleJson::of)
                .toList();
        return Page.byName(matching, ScheduleJson::name, call.page());
    }

    private static List<Instant> times(HttpCall call, AdminAreas admin) {
        var cron = new ScheduleAdmin.CronTiming(call.require(CRON), call.require(FORM), call.get(ZONE));
        return admin.schedules().times(cron, call.get(COUNT, COUNT_DEFAULT));
    }
}
