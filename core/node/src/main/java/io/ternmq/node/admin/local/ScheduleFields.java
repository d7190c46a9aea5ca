package io.ternmq.node.admin.local;

import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.ScheduleAdmin.Status;
import io.ternmq.broker.schedule.ScheduleDefinition;
import io.ternmq.broker.schedule.ScheduleRequests;
import io.ternmq.broker.schedule.ScheduleText;
import io.ternmq.broker.schedule.ScheduleView;
import java.util.List;
import java.util.Map;

/** Translates the client library's schedule requests, whose schedules are string maps, to the admin interface. */
public final class ScheduleFields {
    private ScheduleFields() {}

    /** Returns the schedules after the action. */
    public static List<Map<String, String>> execute(
            ScheduleAdmin schedules, String action, String name, Map<String, String> fields) {
        List<Status> result = switch (action) {
            case "list" -> schedules.list();
            case "get" -> List.of(schedules.get(name));
            case "put" -> {
                ScheduleDefinition definition = ScheduleText.schedule(name, fields);
                yield List.of(schedules.put(ShardSchedules.schedule(definition, definition.paused() ? true : null)));
            }
            case "delete" -> List.of(schedules.delete(name));
            case "pause" -> List.of(schedules.pause(name));
            case "resume" -> List.of(schedules.resume(name));
            case "run" -> List.of(schedules.run(name));
            default -> throw ScheduleRequests.unknownAction(action);
        };
        return result.stream()
                .map(one -> new ScheduleView(
                        ShardSchedules.definition(one.schedule()), one.next(), one.sent(), one.last(), one.waiting()))
                .map(ScheduleRequests::toFields)
                .toList();
    }
}
