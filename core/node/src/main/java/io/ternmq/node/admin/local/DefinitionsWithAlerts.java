package io.ternmq.node.admin.local;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.AlertAdmin;
import io.ternmq.admin.AlertRule;
import io.ternmq.admin.DefinitionAdmin;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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
    public void check(Document document) {
        queue.check(document);
        for (AlertRule rule : document.alertRules()) {
            if (!alerts.supports(rule.watch())) {
                throw AdminException.invalidValue("watch", rule.watch(), "a metric that this server has");
            }
        }
    }

    @Override
    public List<Owned> owners() {
        return queue.owners();
    }

    @Override
    public void own(@Nullable String owner, List<Claim> claims) {
        queue.own(owner, claims);
    }

    @Override
    public void checkCapacity(int topics, int partitions, int groups) {
        queue.checkCapacity(topics, partitions, groups);
    }

    @Override
    public List<String> announce(String user, String owner, String instance, @Nullable String revision) {
        return queue.announce(user, owner, instance, revision);
    }

    @Override
    public Imported load(Document document) {
        document.check();
        List<String> skipped = new ArrayList<>();
        Map<String, AlertAdmin.ChannelChange> channels = new LinkedHashMap<>();
        for (AlertAdmin.ChannelChange channel : document.alertChannels()) {
            String name = Objects.requireNonNull(channel.name());
            if (alerts.canImport(name, channel)) {
                channels.put(name, channel);
            } else {
                skipped.add("alert channel " + name + ": its address is a secret, so it must be set separately");
            }
        }
        Set<String> known = new HashSet<>(channels.keySet());
        alerts.channels().forEach(channel -> known.add(channel.name()));
        List<AlertRule> rules = new ArrayList<>();
        for (AlertRule rule : document.alertRules()) {
            if (!alerts.supports(rule.watch())) {
                skipped.add("alert rule " + rule.name() + ": this server does not have its metric");
            } else if (known.containsAll(rule.channels())) {
                rules.add(rule);
            } else {
                skipped.add("alert rule " + rule.name() + ": one of its channels does not exist");
            }
        }
        alerts.requireCapacity(
                channels.keySet(), rules.stream().map(AlertRule::name).toList());
        Imported imported = queue.load(new Document(
                document.version(), document.topics(), document.groups(), document.schedules(), List.of(), List.of()));
        skipped.addAll(imported.skipped());
        channels.forEach(alerts::putChannel);
        rules.forEach(alerts::putRule);
        return new Imported(
                imported.topics(), imported.groups(), imported.schedules(), channels.size(), rules.size(), skipped);
    }
}
