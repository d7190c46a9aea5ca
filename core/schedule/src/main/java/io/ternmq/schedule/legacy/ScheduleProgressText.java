package io.ternmq.schedule.legacy;

import io.ternmq.admin.LastRun;
import io.ternmq.protocol.legacy.TextForm;
import io.ternmq.schedule.ScheduleProgress;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A schedule's progress in the format of message properties. */
public final class ScheduleProgressText implements TextForm<ScheduleProgress> {
    @Override
    public String format(ScheduleProgress value) {
        LastRun last = value.last();
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("doneMs", Long.toString(value.doneMs()));
        fields.put("sent", Long.toString(value.sent()));
        if (last != null) {
            fields.put("tick", last.scheduledFor().toString());
            fields.put("at", last.at().toString());
            if (last.messageId() != null) {
                fields.put("id", last.messageId());
            }
            if (last.error() != null) {
                fields.put("error", last.error());
            }
        }
        return TextFields.format(fields);
    }

    @Override
    public ScheduleProgress parse(List<String> names, String text) {

        Map<String, String> fields = TextFields.parse(text);
        String tick = fields.get("tick");
        String at = fields.get("at");
        return new ScheduleProgress(
                Long.parseLong(fields.getOrDefault("doneMs", "0")),
                Long.parseLong(fields.getOrDefault("sent", "0")),
                tick == null || at == null
                        ? null
                        : new LastRun(Instant.parse(tick), Instant.parse(at), fields.get("id"), fields.get("error")));
    }
}
