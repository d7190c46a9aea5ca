package io.ternmq.broker.schedule;

import io.ternmq.admin.CronForm;
import io.ternmq.admin.MissedTicks;
import io.ternmq.broker.schedule.Timing.Cron;
import io.ternmq.broker.schedule.Timing.Interval;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts a schedule to and from a string map, the form used for storage and on the wire. */
public final class ScheduleText {
    private static final String PROPERTY_PREFIX = "property.";

    /** Aliases for RocketMQ's property names. */
    private static final Map<String, String> SHORT_NAMES = Map.of(
            "key", PropertyNames.KEYS,
            "tag", PropertyNames.TAGS,
            "orderingGroup", PropertyNames.SHARDING_KEY,
            "lane", PropertyNames.LANE,
            "priority", PropertyNames.PRIORITY);

    private ScheduleText() {}

    /** Returns the schedule's fields, without its name. */
    public static Map<String, String> fields(ScheduleDefinition scheduleDefinition) {
        Map<String, String> fields = new LinkedHashMap<>();
        if (scheduleDefinition.timing() instanceof Cron cron) {
            fields.put("cron", cron.expression());
            fields.put("form", label(cron.form()));
            fields.put("timeZone", cron.zone().getId());
        } else if (scheduleDefinition.timing() instanceof Interval interval) {
            fields.put("everyMs", Long.toString(interval.everyMs()));
            fields.put("startMs", Long.toString(interval.startMs()));
        }
        fields.put("missed", label(scheduleDefinition.missed()));
        if (scheduleDefinition.paused()) {
            fields.put("paused", "true");
        }
        fields.put("topic", scheduleDefinition.topic());
        if (scheduleDefinition.body().length > 0) {
            fields.put("body", Base64.getEncoder().encodeToString(scheduleDefinition.body()));
        }
        scheduleDefinition.properties().forEach((name, value) -> fields.put(PROPERTY_PREFIX + name, value));
        return fields;
    }

    /** Builds a schedule from its fields. Throws if one is missing or invalid. */
    public static ScheduleDefinition schedule(String name, Map<String, String> fields) {
        Map<String, String> properties = new LinkedHashMap<>();
        fields.forEach((field, value) -> {
            if (field.startsWith(PROPERTY_PREFIX)) {
                properties.put(field.substring(PROPERTY_PREFIX.length()), value);
            } else if (SHORT_NAMES.containsKey(field)) {
                properties.put(SHORT_NAMES.getOrDefault(field, field), value);
            }
        });
        return new ScheduleDefinition(
                name,
                timing(fields),
                constant("missed", MissedTicks.class, fields.getOrDefault("missed", "latest")),
                Boolean.parseBoolean(fields.get("paused")),
                required(fields, "topic", "the topic to send to"),
                properties,
                body(fields.getOrDefault("body", "")));
    }

    private static Timing timing(Map<String, String> fields) {
        String every = fields.get("everyMs");
        String cron = fields.get("cron");
        if ((every == null) == (cron == null)) {
            throw invalidField(every == null ? "cron: missing" : "cron: " + cron, "either cron or every");
        }
        if (every != null) {
            return new Interval(number("every", every), number("start", fields.getOrDefault("startMs", "0")));
        }
        String form = required(fields, "form", "unix, quartz or spring: a weekday of 2 does not mean the same in each");
        return new Cron(String.valueOf(cron), constant("form", CronForm.class, form), zone(fields.get("timeZone")));
    }

    /** Returns the system's zone for null. Throws if the zone is unknown. */
    public static ZoneId zone(@Nullable String zone) {
        try {
            return zone == null ? ZoneId.systemDefault() : ZoneId.of(zone);
        } catch (DateTimeException unknown) {
            throw invalidField("timeZone: " + zone, "a name such as Europe/Berlin or UTC");
        }
    }

    private static byte[] body(String text) {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException invalid) {
            throw invalidField("body: no Base64", "bytes in Base64");
        }
    }

    private static long number(String name, String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException invalid) {
            throw invalidField(name + ": " + text, "milliseconds");
        }
    }

    private static String required(Map<String, String> fields, String name, String expected) {
        String value = fields.get(name);
        if (value == null || value.isEmpty()) {
            throw invalidField(name + ": missing", expected);
        }
        return value;
    }

    private static <E extends Enum<E>> E constant(String name, Class<E> type, String text) {
        for (E constant : type.getEnumConstants()) {
            if (label(constant).equals(text)) {
                return constant;
            }
        }
        StringBuilder words = new StringBuilder();
        for (E constant : type.getEnumConstants()) {
            words.append(words.length() == 0 ? "" : ", ").append(label(constant));
        }
        throw invalidField(name + ": " + text, "one of " + words);
    }

    private static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static RejectedException invalidField(String what, String expected) {
        return new RejectedException(ErrorCode.ILLEGAL, what + " (expected: " + expected + ")");
    }
}
