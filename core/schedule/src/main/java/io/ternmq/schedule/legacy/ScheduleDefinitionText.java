package io.ternmq.schedule.legacy;

import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.protocol.legacy.TextForm;
import io.ternmq.schedule.ScheduleDefinition;
import io.ternmq.schedule.ScheduleText;
import java.util.List;

/** A schedule's fields in the format of message properties. */
public final class ScheduleDefinitionText implements TextForm<ScheduleAdmin.Schedule> {
    @Override
    public String format(ScheduleAdmin.Schedule value) {
        return TextFields.format(ScheduleText.fields(ScheduleDefinition.of(value)));
    }

    @Override
    public ScheduleAdmin.Schedule parse(List<String> names, String text) {
        return ScheduleText.schedule(names.get(0), TextFields.parse(text)).schedule(true);
    }
}
