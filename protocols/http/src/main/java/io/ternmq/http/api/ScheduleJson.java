package io.ternmq.http.api;

import io.ternmq.admin.CronForm;
import io.ternmq.admin.LastRun;
import io.ternmq.admin.MessageKeys;
import io.ternmq.admin.MissedTicks;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.text.DurationText;
import io.ternmq.http.call.BodyText;
import io.ternmq.protocol.message.PropertyNames;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A schedule and its state.
 *
 * @param keys the message keys as a list; set only if one of them contains a space
 */
public record ScheduleJson(
        String name,
        @Nullable String cron,
        @Nullable CronForm form,
        @Nullable String timeZone,
        @Nullable String every,
        @Nullable Instant start,
        MissedTicks missed,
        boolean paused,
        String topic,
        Object body,
        BodyText.Encoding encoding,
        @Nullable String key,
        @Nullable List<String> keys,
        @Nullable String tag,
        @Nullable String orderingKey,
        Map<String, String> properties,
        List<Instant> next,
        long sent,
        @Nullable LastRun last,
        @Nullable String waiting) {

    static ScheduleJson of(ScheduleAdmin.Status view) {
        ScheduleAdmin.Schedule schedule = view.schedule();
        ScheduleAdmin.CronTiming cron = schedule.cron();
        Map<String, String> more = new LinkedHashMap<>(schedule.properties());
        String stored = more.remove(PropertyNames.KEYS);
        String key = stored == null ? null : MessageKeys.unescape(stored);
        BodyText body = BodyText.of(schedule.body(), null);
        return new ScheduleJson(
                schedule.name(),
                cron == null ? null : cron.expression(),
                cron == null ? null : cron.form(),
                cron == null ? null : cron.timeZone(),
                cron != null ? null : DurationText.formatField(schedule.everyMs()),
                cron != null ? null : Instant.ofEpochMilli(schedule.startMs()),
                schedule.missed(),
                Boolean.TRUE.equals(schedule.paused()),
                schedule.topic(),
                body.value(),
                body.encoding(),
                key,
                Objects.equals(key, stored) ? null : MessageKeys.split(stored),
                more.remove(PropertyNames.TAGS),
                more.remove(PropertyNames.SHARDING_KEY),
                more,
                view.next(),
                view.sent(),
                view.last(),
                view.waiting());
    }
}
