package io.ternmq.schedule;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.CronForm;
import io.ternmq.admin.MissedTicks;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.schedule.Timing.Cron;
import io.ternmq.schedule.Timing.Interval;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts a schedule to and from a string map, the form used on the wire. */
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
    public static Map<String, String> fields(ScheduleDefinition definition) {
        Map<String, String> fields = new LinkedHashMap<>();
        if (definition.timing() instanceof Cron cron) {
            fields.put("cron", cron.expression());
            fields.put("form", label(cron.form()));
            fields.put("timeZone", cron.zone().getId());
        } else if (definition.timing() instanceof Interval interval) {
            fields.put("everyMs", Long.toString(interval.everyMs()));
            fields.put("startMs", Long.toString(interval.startMs()));
        }
        fields.put("missed", label(definition.missed()));
        if (definition.paused()) {
            fields.put("paused", "true");
        }
        fields.put("topic", definition.topic());
        if (definition.body().length > 0) {
            fields.put("body", Base64.getEncoder().encodeToString(definition.body()));
        }
        definition.properties().forEach((name, value) -> fields.put(PROPERTY_PREFIX + name, value));
        return fields;
    }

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
        return new Cron(
                String.valueOf(cron), constant("form", CronForm.class, form), Timing.zone(fields.get("timeZone")));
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
        String labels =
                Stream.of(type.getEnumConstants()).map(ScheduleText::label).collect(Collectors.joining(", "));
        throw invalidField(name + ": " + text, "one of " + labels);
    }

    private static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static AdminException invalidField(String what, String expected) {
        return AdminException.invalid(what + " (expected: " + expected + ")");
    }
}
