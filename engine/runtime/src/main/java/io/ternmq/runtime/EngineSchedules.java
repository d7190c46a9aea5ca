package io.ternmq.runtime;

import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.Schedule;
import io.ternmq.ScheduleStatus;
import io.ternmq.Schedules;
import io.ternmq.engine.EngineAdmin;
import io.ternmq.runtime.message.Awaiting;
import io.ternmq.runtime.message.Converters;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Maps the schedule API to the string maps that engines use. */
final class EngineSchedules implements Schedules {

    private final EngineAdmin engine;
    private final Converters converters;

    EngineSchedules(EngineAdmin engine, Converters converters) {
        this.engine = engine;
        this.converters = converters;
    }

    @Override
    public ScheduleStatus put(Schedule schedule) {
        Message message = schedule.message();
        if (message.isDelayed()) {
            throw new InvalidRequestException(
                    "message: delayed (expected: no delay, because the schedule sets the send time)");
        }
        Map<String, String> fields = new LinkedHashMap<>();
        if (schedule.form().isPresent()) {
            fields.put("cron", schedule.cron());
            fields.put("form", lowerCaseName(schedule.form().get()));
            fields.put("timeZone", schedule.timeZone().getId());
        } else {
            fields.put("everyMs", Long.toString(schedule.interval().toMillis()));
        }
        fields.put("missed", lowerCaseName(schedule.missed()));
        fields.put("topic", message.topic());
        byte[] body = converters.write(message.body());
        if (body.length > 0) {
            fields.put("body", Base64.getEncoder().encodeToString(body));
        }
        fields.put("key", String.join(" ", message.keys()));
        message.tag().ifPresent(tag -> fields.put("tag", tag));
        message.orderingGroup().ifPresent(group -> fields.put("orderingGroup", group));
        message.lane().ifPresent(lane -> fields.put("lane", lane));
        if (message.priority() > 0) {
            fields.put("priority", Integer.toString(message.priority()));
        }
        message.properties().forEach((name, value) -> fields.put("property." + name, value));
        fields.values().removeIf(String::isEmpty);
        fields.forEach(EngineSchedules::check);
        return call("put", schedule.name(), fields);
    }

    private static void check(String name, String value) {
        if ((name + value).chars().anyMatch(c -> c == 1 || c == 2)) {
            throw new InvalidRequestException(name + ": a control character (expected: text)");
        }
    }

    @Override
    public List<ScheduleStatus> list() {
        return Awaiting.get(engine.schedules("list", "", Map.of())).stream()
                .map(EngineSchedules::status)
                .toList();
    }

    @Override
    public ScheduleStatus delete(String name) {
        return call("delete", name, Map.of());
    }

    @Override
    public ScheduleStatus pause(String name) {
        return call("pause", name, Map.of());
    }

    @Override
    public ScheduleStatus resume(String name) {
        return call("resume", name, Map.of());
    }

    @Override
    public ScheduleStatus run(String name) {
        return call("run", name, Map.of());
    }

    private ScheduleStatus call(String action, String name, Map<String, String> fields) {
        return status(Awaiting.get(engine.schedules(action, name, fields)).get(0));
    }

    private static ScheduleStatus status(Map<String, String> fields) {
        String cron = fields.get("cron");
        return new ScheduleStatus(
                fields.getOrDefault("name", ""),
                cron == null
                        ? "every " + Duration.ofMillis(Long.parseLong(fields.getOrDefault("everyMs", "0")))
                        : cron + " (" + fields.get("form") + ", " + fields.get("timeZone") + ")",
                fields.getOrDefault("topic", ""),
                Boolean.parseBoolean(fields.get("paused")),
                Arrays.stream(fields.getOrDefault("next", "").split(","))
                        .filter(time -> !time.isEmpty())
                        .map(Instant::parse)
                        .toList(),
                Long.parseLong(fields.getOrDefault("sent", "0")),
                Optional.ofNullable(fields.get("lastFor")).map(Instant::parse),
                Optional.ofNullable(fields.get("lastId")),
                Optional.ofNullable(fields.get("waiting")).or(() -> Optional.ofNullable(fields.get("lastError"))));
    }

    private static String lowerCaseName(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
