package io.ternmq.node.admin.local;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.AlertAdmin;
import io.ternmq.admin.AlertRule;
import io.ternmq.admin.DefinitionAdmin;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Adds alert channels and rules to the exported and imported definitions. Admin threads only. */
public record DefinitionsWithAlerts(DefinitionAdmin queue, ShardAlerts alerts) implements DefinitionAdmin {

    @Override
    public Document export() {
        Document document = queue.export();
        return new Document(
                VERSION,
                document.topics(),
                document.groups(),
                document.schedules(),
                alerts.channels().stream()
                        .map(AlertAdmin.ChannelStatus::asChange)
                        .toList(),
                alerts.rules());
    }

    @Override
    public Imported load(Document document) {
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

        Imported imported = queue.load(new Document(
                document.version(), document.topics(), document.groups(), document.schedules(), List.of(), List.of()));
        skipped.addAll(imported.skipped());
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
                imported.topics(), imported.groups(), imported.schedules(), channels.size(), ruleCount, skipped);
    }
}
