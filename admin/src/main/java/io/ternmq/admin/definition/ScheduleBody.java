package io.ternmq.admin.definition;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.CronForm;
import io.ternmq.admin.MessageKeys;
import io.ternmq.admin.MissedTicks;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.text.DurationText;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A request to create or replace a schedule. Either {@code cron} or {@code every} must be set.
 *
 * @param paused true pauses the schedule, false resumes it; if absent, an existing schedule keeps its state
 */
public record ScheduleBody(
        @Nullable String name,
        @Nullable String cron,
        @Nullable CronForm form,
        @Nullable String timeZone,
        @Nullable String every,
        @Nullable Instant start,
        @Nullable MissedTicks missed,
        @Nullable Boolean paused,
        @Nullable String topic,
        @Nullable BodyValue body,
        BodyValue.@Nullable Encoding encoding,
        @Nullable String key,
        @Nullable List<String> keys,
        @Nullable String tag,
        @Nullable Map<String, String> properties,
        @Nullable String orderingKey) {

    private static final String TAG_PROPERTY = "TAGS";

    /** Leaves out the pause, which is no definition. */
    public static ScheduleBody of(ScheduleAdmin.Schedule schedule) {
        ScheduleAdmin.CronTiming cron = schedule.cron();
        Map<String, String> more = new TreeMap<>(schedule.properties());
        String stored = more.remove(MessageKeys.PROPERTY);
        String key = stored == null ? null : MessageKeys.unescape(stored);
        String tag = more.remove(TAG_PROPERTY);
        String orderingKey = more.remove(MessageKeys.ORDERING_KEY_PROPERTY);
        BodyValue.Encoding encoding = BodyValue.encodingOf(schedule.body());
        return new ScheduleBody(
                schedule.name(),
                cron == null ? null : cron.expression(),
                cron == null ? null : cron.form(),
                cron == null ? null : cron.timeZone(),
                cron != null ? null : DurationText.formatField(schedule.everyMs()),
                cron != null || schedule.startMs() == 0 ? null : Instant.ofEpochMilli(schedule.startMs()),
                schedule.missed(),
                null,
                schedule.topic(),
                BodyValue.of(schedule.body(), encoding),
                encoding,
                key,
                Objects.equals(key, stored) ? null : MessageKeys.split(stored),
                tag,
                more.isEmpty() ? null : more,
                orderingKey);
    }

    /** Returns only what has no default. */
    ScheduleBody withoutMessage() {
        return new ScheduleBody(
                name, cron, form, timeZone, every, start, null, null, topic, null, null, null, null, null, null, null);
    }

    /** Fills what is left out from an existing schedule, except fields that do not go with those that are given. */
    ScheduleBody keeping(ScheduleBody old) {
        boolean hasTiming = cron != null || every != null;
        boolean isCron = hasTiming ? every == null : old.every == null;
        boolean hasKeys = key != null || keys != null;
        return new ScheduleBody(
                name,
                hasTiming ? cron : old.cron,
                form == null && isCron ? old.form : form,
                timeZone == null && isCron ? old.timeZone : timeZone,
                hasTiming ? every : old.every,
                start == null && !hasTiming ? old.start : start,
                missed == null ? old.missed : missed,
                paused,
                topic == null ? old.topic : topic,
                body == null ? old.body : body,
                body == null ? old.encoding : encoding,
                hasKeys ? key : old.key,
                hasKeys ? keys : old.keys,
                tag == null ? old.tag : tag,
                properties == null ? old.properties : properties,
                orderingKey == null ? old.orderingKey : orderingKey);
    }

    public ScheduleAdmin.Schedule schedule(String scheduleName) {
        if (name != null && !name.equals(scheduleName)) {
            throw AdminException.invalidValue("name", name, "none, or " + scheduleName + " as in the path");
        }
        Map<String, String> all = new LinkedHashMap<>(Objects.requireNonNullElse(properties, Map.of()));
        put(all, MessageKeys.PROPERTY, MessageKeys.stored(key, keys));
        put(all, TAG_PROPERTY, tag);
        put(all, MessageKeys.ORDERING_KEY_PROPERTY, orderingKey);
        return new ScheduleAdmin.Schedule(
                scheduleName,
                every == null ? cronTiming() : null,
                every == null ? 0 : intervalMs(every),
                start == null ? 0 : start.toEpochMilli(),
                Objects.requireNonNullElse(missed, MissedTicks.LATEST),
                paused,
                AdminException.require("topic", topic, "the topic to send to"),
                all,
                body == null ? new byte[0] : body.bytes(encoding));
    }

    private ScheduleAdmin.CronTiming cronTiming() {
        String expression =
                AdminException.require("cron", cron, "a cron expression, or every with a duration such as 10m");
        requireAbsent("start", start, "cron");
        return new ScheduleAdmin.CronTiming(
                expression,
                AdminException.require(
                        "form", form, "unix, quartz or spring: weekday 2 is Monday in Quartz, Tuesday in the others"),
                timeZone);
    }

    private long intervalMs(String text) {
        requireAbsent("every", cron == null ? null : text, "cron");
        requireAbsent("form", form, "every");
        requireAbsent("timeZone", timeZone, "every");
        return DurationText.require("every", text, "a duration such as 10m or PT1H30M")
                .toMillis();
    }

    private static void requireAbsent(String field, @Nullable Object value, String conflictingField) {
        if (value != null) {
            throw AdminException.invalidValue(field, value.toString(), "none, as " + conflictingField + " is given");
        }
    }

    private static void put(Map<String, String> all, String name, @Nullable String value) {
        if (value != null && !value.isEmpty()) {
            all.put(name, value);
        }
    }
}
