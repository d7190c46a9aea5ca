package io.ternmq.http.api;

import io.ternmq.admin.CronForm;
import io.ternmq.admin.MessageKeys;
import io.ternmq.admin.MissedTicks;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.text.DurationText;
import io.ternmq.http.call.BodyText;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.RawJson;
import io.ternmq.protocol.message.PropertyNames;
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
        @Nullable RawJson body,
        BodyText.@Nullable Encoding encoding,
        @Nullable String key,
        @Nullable List<String> keys,
        @Nullable String tag,
        @Nullable Map<String, String> properties,
        @Nullable String orderingKey) {

    /** Leaves out the pause, which is no definition. */
    static ScheduleBody of(ScheduleAdmin.Schedule schedule) {
        ScheduleJson json = ScheduleJson.of(new ScheduleAdmin.Status(schedule, List.of(), 0, null, null));
        return new ScheduleBody(
                json.name(),
                json.cron(),
                json.form(),
                json.timeZone(),
                json.every(),
                schedule.startMs() == 0 ? null : json.start(),
                json.missed(),
                null,
                json.topic(),
                RawJson.ofText(json.body().toString()),
                json.encoding(),
                json.key(),
                json.keys(),
                json.tag(),
                json.properties().isEmpty() ? null : new TreeMap<>(json.properties()),
                json.orderingKey());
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

    ScheduleAdmin.Schedule schedule(String scheduleName) {
        if (name != null && !name.equals(scheduleName)) {
            throw ProblemException.invalid("name", name, "none, or " + scheduleName + " as in the path");
        }
        Map<String, String> all = new LinkedHashMap<>(Objects.requireNonNullElse(properties, Map.of()));
        put(all, PropertyNames.KEYS, MessageKeys.stored(key, keys));
        put(all, PropertyNames.TAGS, tag);
        put(all, PropertyNames.SHARDING_KEY, orderingKey);
        return new ScheduleAdmin.Schedule(
                scheduleName,
                every == null ? cronTiming() : null,
                every == null ? 0 : intervalMs(every),
                start == null ? 0 : start.toEpochMilli(),
                Objects.requireNonNullElse(missed, MissedTicks.LATEST),
                paused,
                Problem.require("topic", topic, "the topic to send to"),
                all,
                BodyText.bytes(body, encoding));
    }

    private ScheduleAdmin.CronTiming cronTiming() {
        String expression = Problem.require("cron", cron, "a cron expression, or every with a duration such as 10m");
        requireAbsent("start", start, "cron");
        return new ScheduleAdmin.CronTiming(
                expression,
                Problem.require(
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
            throw ProblemException.invalid(field, value.toString(), "none, as " + conflictingField + " is given");
        }
    }

    private static void put(Map<String, String> all, String name, @Nullable String value) {
        if (value != null && !value.isEmpty()) {
            all.put(name, value);
        }
    }
}
