package io.ternmq.cli.doctor;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.MqttAdmin;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.Page;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.SettingAdmin;
import io.ternmq.admin.common.TemporaryGroups;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.upgrade.Feature;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Until an upgrade is finalized, names who will begin or cease to hold messages. */
final class HoldCheck {
    static final String NAME = "retention";

    private static final int NAMED_MAX = 20;
    private static final String SHARE_PREFIX = "$share/";

    private final ServerAdmin admin;
    private final Consumer<Finding> findings;
    private final List<GroupView> groups;
    private final Set<String> undeclared;
    private boolean hasWarned;

    private HoldCheck(ServerAdmin admin, Consumer<Finding> findings) {
        this.admin = admin;
        this.findings = findings;
        this.groups = Page.all(page -> admin.groups().list("", GroupAdmin.Sort.LAG, page)).stream()
                .filter(group -> Names.isConsumerGroup(group.name()))
                .toList();
        this.undeclared = admin.groups().allSettings().stream()
                .filter(group -> group.equals(defaults(group.name())))
                .map(GroupAdmin.Settings::name)
                .collect(Collectors.toSet());
    }

    private static GroupAdmin.Settings defaults(String name) {
        return new GroupAdmin.Settings(name, true, true, false, 1, 16, true, Map.of(), GroupAdmin.Backoff.CLASSIC);
    }

    static void ofServer(ServerAdmin admin, Consumer<Finding> findings) {
        int level = admin.cluster().upgradeStatus().level();
        if (level >= Feature.TEMPORARY_GROUPS.firstLevel().number()) {
            return;
        }
        var check = new HoldCheck(admin, findings);
        if (level < Feature.RETENTION_HOLDS.firstLevel().number()) {
            check.stoppedGroups();
        }
        Map<String, String> settings = admin.settings().list().stream()
                .collect(Collectors.toMap(SettingAdmin.SettingView::key, SettingAdmin.SettingView::value));
        if (!"false".equals(settings.get("group.auto-create"))) {
            var temporary =
                    new TemporaryGroups(settings.getOrDefault(TemporaryGroups.NAMES, TemporaryGroups.NAMES_DEFAULT), 0);
            check.generatedNames(group -> temporary.isGenerated(group.name()));
            check.kafkaGroups(group -> !temporary.isGenerated(group.name()));
        }
        if (!"false".equals(settings.get("mqtt.enabled"))) {
            check.sessions();
            check.sharedSubscriptions();
        }
        if (!check.hasWarned) {
            findings.accept(Finding.ok(NAME, "no group or session begins or ceases to hold messages with the upgrade"));
        }
    }

    /** A queue without a server does not tell its version. After the upgrade, it has these groups only briefly. */
    static void ofQueue(ServerAdmin admin, Consumer<Finding> findings) {
        TemporaryGroups temporary = TemporaryGroups.of(Map.of());
        new HoldCheck(admin, findings)
                .generatedNames(group -> temporary.isGenerated(group.name())
                        && group.members() == 0
                        && !group.topics().isEmpty());
    }

    private void stoppedGroups() {
        warn(
                "from version 0.6 on, retention keeps what these groups without a consumer "
                        + "have not consumed, or will miss",
                withLag(groups.stream()
                        .filter(group -> group.members() == 0 && !group.topics().isEmpty())),
                "run 'tern group delete GROUP' for each that is no longer used");
    }

    private void generatedNames(Predicate<GroupView> isGenerated) {
        warn(
                "these groups cease to hold messages, because version 0.7 deletes a group with a "
                        + "generated name soon after its last use",
                withLag(groups.stream().filter(isGenerated.and(group -> undeclared.contains(group.name())))),
                "to keep one, change " + TemporaryGroups.NAMES + ", or give the group a setting with 'tern group set'");
    }

    private void kafkaGroups(Predicate<GroupView> isNamed) {
        Map<Boolean, List<GroupView>> byCommit = groups.stream()
                .filter(isNamed.and(group -> undeclared.contains(group.name())))
                .filter(group -> group.kafka() != null && group.members() == 0)
                .collect(Collectors.partitioningBy(this::hasCommitted));
        warn(
                "these Kafka groups cease to hold messages in version 0.7, because they have "
                        + "no member and have never committed",
                byCommit.getOrDefault(false, List.of()).stream()
                        .map(GroupView::name)
                        .toList(),
                "to keep one's messages, give the group a setting with 'tern group set'");
        warn(
                "these Kafka groups without a member begin to hold their backlog "
                        + "beyond kafka.offsets-retention in version 0.7",
                withLag(byCommit.getOrDefault(true, List.of()).stream()),
                "run 'tern group delete GROUP' for each that is no longer used");
    }

    /** A list shows a subscription like a topic with offsets, and only the details tell them apart. */
    private boolean hasCommitted(GroupView listed) {
        return AdminException.ifFound(() -> admin.groups().get(listed.name())).stream()
                .flatMap(group -> group.topics().stream())
                .anyMatch(topic -> !topic.offsets().isEmpty());
    }

    private void sessions() {
        var offline = new MqttAdmin.SessionQuery("", "", false);
        List<String> named = new ArrayList<>();
        int count = 0;
        for (String after = ""; after != null; ) { // there may be too many to collect
            var page = admin.mqtt().sessions(offline, new Page.Request(after, Page.LIMIT_MAX));
            count += page.items().size();
            page.items().stream()
                    .limit(NAMED_MAX - (long) named.size())
                    .forEach(each -> named.add(each.clientId() + " (" + each.queuedMessages() + " queued)"));
            after = page.next();
        }
        warn(
                "in version 0.7, persistent MQTT sessions begin to hold beyond 100,000 messages "
                        + "and 7 days by default; these are offline",
                named,
                count,
                "delete those that are no longer used, or set mqtt.session-messages-max and mqtt.session-expiry-max");
    }

    /** The group of {@code $share/NAME/A/B} is {@code NAME|A|B}. */
    private void sharedSubscriptions() {
        List<GroupView> candidates = groups.stream()
                .filter(group ->
                        group.name().contains("|") && group.members() == 0 && undeclared.contains(group.name()))
                .toList();
        Set<String> subscribed = new HashSet<>();
        for (String after = candidates.isEmpty() ? null : ""; after != null; ) {
            var page = admin.mqtt().subscriptions("", "", new Page.Request(after, Page.LIMIT_MAX));
            page.items().stream()
                    .map(MqttAdmin.MqttSubscriptionView::filter)
                    .filter(filter -> filter.startsWith(SHARE_PREFIX))
                    .forEach(filter -> subscribed.add(
                            filter.substring(SHARE_PREFIX.length()).replace('/', '|')));
            after = page.next();
        }
        warn(
                "these groups cease to hold messages in version 0.7, if they are MQTT shared "
                        + "subscriptions, because no session has them",
                withLag(candidates.stream()
                        .filter(group -> !subscribed.contains(NameEscaping.unescapeGroup(group.name())))),
                "to keep one, subscribe to it with a persistent session");
    }

    private static List<String> withLag(Stream<GroupView> groups) {
        return groups.map(group -> NameEscaping.unescapeGroup(group.name()) + " (lag " + group.lagMessages() + ")")
                .toList();
    }

    private void warn(String change, List<String> holders, String remedy) {
        warn(change, holders.stream().limit(NAMED_MAX).toList(), holders.size(), remedy);
    }

    private void warn(String change, List<String> named, int count, String remedy) {
        if (count > 0) {
            hasWarned = true;
            String more = count > named.size() ? ", and " + (count - named.size()) + " more" : "";
            findings.accept(Finding.warn(NAME, change + ": " + String.join(", ", named) + more, remedy));
        }
    }
}
