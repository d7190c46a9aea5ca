package io.ternmq.node.admin.local;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.AlertAdmin;
import io.ternmq.admin.AlertRule;
import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.broker.admin.Definitions;
import io.ternmq.schedule.ScheduleService;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Exports and imports the definitions of the metadata shard. Admin threads only. */
final class ShardDefinitions implements DefinitionAdmin {
    private final Definitions definitions;
    private final ScheduleService schedules;
    private final ShardAlerts alerts;

    ShardDefinitions(Definitions definitions, ScheduleService schedules, ShardAlerts alerts) {
        this.definitions = definitions;
        this.schedules = schedules;
        this.alerts = alerts;
    }

    @Override
    public Document export() {
        return new Document(
                VERSION,
                definitions.topics(),
                definitions.groups(),
                schedules.list().stream().map(ScheduleAdmin.Status::schedule).toList(),
                alerts.channels().stream()
                        .map(AlertAdmin.ChannelStatus::asChange)
                        .toList(),
                alerts.rules());
    }

    @Override
    public Imported load(Document document) {
        if (document.version() != VERSION) {
            throw AdminException.invalid("version: " + document.version() + " (expected: " + VERSION + ")");
        }
        document.schedules().forEach(schedules::check);
        List<String> skipped = new ArrayList<>();
        Map<String, AlertAdmin.ChannelChange> channels = new LinkedHashMap<>();
        for (AlertAdmin.ChannelChange channel : document.alertChannels()) {
            if (channel.name() == null) {
                throw AdminException.invalid("name: missing (expected: a name for each schedule, rule and channel)");
            } else if (alerts.canImport(channel.name(), channel)) {
                channels.put(channel.name(), channel);
            } else {
                skipped.add(
                        "alert channel " + channel.name() + ": its address is a secret, so it must be set separately");
            }
        }
        definitions.put(document.topics(), document.groups());
        document.schedules().forEach(schedules::put);
        channels.forEach(alerts::putChannel);
        List<String> known =
                alerts.channels().stream().map(AlertAdmin.ChannelStatus::name).toList();
        int ruleCount = 0;
        for (AlertRule rule : document.alertRules()) {
            if (known.containsAll(rule.channels())) {
                AlertRule unused = alerts.putRule(rule);
                ruleCount++;
            } else {
                skipped.add("alert rule " + rule.name() + ": one of its channels does not exist");
            }
        }
        return new Imported(
                document.topics().size(),
                document.groups().size(),
                document.schedules().size(),
                channels.size(),
                ruleCount,
                skipped);
    }
}
