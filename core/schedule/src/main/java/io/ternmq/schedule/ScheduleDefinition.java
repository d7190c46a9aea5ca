package io.ternmq.schedule;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.MissedTicks;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.PropertyNames;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The definition of a recurring message.
 *
 * @param missed the misfire policy
 * @param topic the target topic, which is created if it does not exist
 * @param properties the message properties, including keys and tags
 */
@SuppressWarnings("ArrayRecordComponent") // compared by isSame, not with equals()
public record ScheduleDefinition(
        String name,
        Timing timing,
        MissedTicks missed,
        boolean paused,
        String topic,
        Map<String, String> properties,
        byte[] body) {
    public static final int BODY_BYTES_MAX = 64 * 1024;

    private static final int PROPERTIES_BYTES_MAX = 8 * 1024;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,100}");

    /** Properties that would defer delivery, hold a fixed time or are set by the broker. */
    private static final List<String> FORBIDDEN_PROPERTIES = List.of(
            PropertyNames.UNIQUE_KEY,
            PropertyNames.EXPIRES_AT_MS,
            PropertyNames.DELAY_LEVEL,
            PropertyNames.TIMER_DELIVER_MS,
            PropertyNames.TIMER_DELAY_SECONDS,
            PropertyNames.TIMER_DELAY_MS,
            PropertyNames.TIMER_OUT_MS,
            PropertyNames.TIMER_CANCELLED_KEY,
            PropertyNames.TRANSACTION_PREPARED,
            PropertyNames.REAL_TOPIC,
            PropertyNames.REAL_QUEUE_ID,
            PropertyNames.POP_CHECK);

    /** Copies the properties. Throws {@link AdminException} if the name or the message is invalid. */
    public ScheduleDefinition {
        properties = Map.copyOf(properties);
        checkName(name);
        checkMessage(properties, body);
    }

    static void checkName(String name) {
        check(NAME.matcher(name).matches(), "name: " + name, "1 to 100 letters, digits, dots, hyphens or underscores");
    }

    private static void checkMessage(Map<String, String> properties, byte[] body) {
        check(body.length <= BODY_BYTES_MAX, "body: " + body.length + " bytes", "at most " + BODY_BYTES_MAX);
        for (String name : FORBIDDEN_PROPERTIES) {
            check(!properties.containsKey(name), "property: " + name, "one that a scheduled message can have");
        }
        int bytes;
        try {
            bytes = MessageProperties.format(properties).length;
        } catch (MalformedMessageException malformed) {
            throw AdminException.invalid(String.valueOf(malformed.getMessage()));
        }
        check(bytes <= PROPERTIES_BYTES_MAX, "properties: " + bytes + " bytes", "at most " + PROPERTIES_BYTES_MAX);
    }

    private static void check(boolean condition, String what, String expected) {
        if (!condition) {
            throw AdminException.invalid(what + " (expected: " + expected + ")");
        }
    }

    public static ScheduleDefinition of(ScheduleAdmin.Schedule schedule) {
        return new ScheduleDefinition(
                schedule.name(),
                schedule.cron() == null
                        ? new Timing.Interval(schedule.everyMs(), schedule.startMs())
                        : Timing.of(schedule.cron()),
                schedule.missed(),
                Boolean.TRUE.equals(schedule.paused()),
                schedule.topic(),
                schedule.properties(),
                schedule.body());
    }

    /** @param setsPaused false to keep an existing schedule's paused state */
    public ScheduleAdmin.Schedule schedule(boolean setsPaused) {
        Timing.Interval interval = timing instanceof Timing.Interval given ? given : null;
        return new ScheduleAdmin.Schedule(
                name,
                timing instanceof Timing.Cron cron
                        ? new ScheduleAdmin.CronTiming(
                                cron.expression(), cron.form(), cron.zone().getId())
                        : null,
                interval == null ? 0 : interval.everyMs(),
                interval == null ? 0 : interval.startMs(),
                missed,
                setsPaused ? Boolean.valueOf(paused) : null,
                topic,
                properties,
                body);
    }

    boolean isSame(ScheduleDefinition other) {
        return equals(new ScheduleDefinition(
                        other.name, other.timing, other.missed, other.paused, other.topic, other.properties, body))
                && Arrays.equals(body, other.body);
    }

    Map<String, String> propertiesAt(long tickMs) {
        Map<String, String> all = new LinkedHashMap<>(properties);
        all.put("SCHEDULE", name);
        all.put("SCHEDULED_FOR", Instant.ofEpochMilli(tickMs).toString());
        return all;
    }

    /** Returns the fire times. Throws if the cron expression is invalid. */
    Ticks ticks() {
        return Ticks.of(timing);
    }

    ScheduleDefinition with(boolean nowPaused) {
        return new ScheduleDefinition(name, timing, missed, nowPaused, topic, properties, body);
    }

    ScheduleDefinition with(Timing otherTiming) {
        return new ScheduleDefinition(name, otherTiming, missed, paused, topic, properties, body);
    }
}
