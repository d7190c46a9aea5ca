package io.ternmq.schedule;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.LastRun;
import io.ternmq.admin.ScheduleAdmin;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Serves generic string-map requests for schedules, with the fields of {@link ScheduleText} plus each schedule's
 * status.
 */
public final class ScheduleRequests {

    private ScheduleRequests() {}

    /** Returns the schedules after the action. */
    public static List<Map<String, String>> execute(
            ScheduleAdmin schedules, String action, String name, Map<String, String> fields) {
        List<ScheduleAdmin.Status> result = switch (action) {
            case "list" -> schedules.list();
            case "get" -> List.of(schedules.get(name));
            case "put" -> {
                ScheduleDefinition definition = ScheduleText.schedule(name, fields);
                yield List.of(schedules.put(definition.schedule(definition.paused())));
            }
            case "delete" -> List.of(schedules.delete(name));
            case "pause" -> List.of(schedules.pause(name));
            case "resume" -> List.of(schedules.resume(name));
            case "run" -> List.of(schedules.run(name));
            default ->
                throw AdminException.invalid(
                        "action: " + action + " (expected: list, get, put, delete, pause, resume or run)");
        };
        return result.stream().map(ScheduleRequests::toFields).toList();
    }

    private static Map<String, String> toFields(ScheduleAdmin.Status view) {
        Map<String, String> texts = new LinkedHashMap<>(ScheduleText.fields(ScheduleDefinition.of(view.schedule())));
        texts.put("name", view.schedule().name());
        texts.put("next", view.next().stream().map(Instant::toString).collect(Collectors.joining(",")));
        texts.put("sent", Long.toString(view.sent()));
        LastRun last = view.last();
        if (last != null) {
            texts.put("lastFor", last.scheduledFor().toString());
            texts.put("lastAt", last.at().toString());
            put(texts, "lastId", last.messageId());
            put(texts, "lastError", last.error());
        }
        put(texts, "waiting", view.waiting());
        return texts;
    }

    private static void put(Map<String, String> texts, String name, @Nullable String value) {
        if (value != null) {
            texts.put(name, value);
        }
    }
}
