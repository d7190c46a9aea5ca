package io.ternmq.jdbc.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.Capability;
import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.jdbc.topic.JdbcTopics;
import io.ternmq.jdbc.topic.StoredAttributes;
import io.ternmq.protocol.attribute.TopicRetention;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Exports and imports the topics, groups and schedules of a queue in a database. Alerts are not included, because they
 * are managed by a server.
 */
record DatabaseDefinitionAdmin(AdminContext context, ServerAdmin admin) implements DefinitionAdmin {
    private static final int PARTITIONS = 8;

    @Override
    public Document export() {
        return new Document(
                VERSION,
                admin.topics().allSettings().stream()
                        .filter(topic -> TopicState.purpose(topic.name()) == TopicAdmin.Purpose.NORMAL)
                        .map(topic -> new TopicDefinition(
                                topic.name(), topic.writeQueues(), topic.permission(), topic.attributes()))
                        .toList(),
                admin.groups().allSettings().stream()
                        .map(group -> new GroupDefinition(
                                group.name(),
                                group.consumeEnabled(),
                                group.broadcastEnabled(),
                                group.ordered(),
                                group.retriesMax(),
                                null,
                                group.attributes()))
                        .toList(),
                admin.capabilities().contains(Capability.SCHEDULES)
                        ? admin.schedules().list().stream()
                                .map(ScheduleAdmin.Status::schedule)
                                .toList()
                        : List.of(),
                List.of(),
                List.of());
    }

    @Override
    public Imported load(Document document) {
        if (document.version() != VERSION) {
            throw AdminException.invalid("version: " + document.version() + " (expected: " + VERSION + ")");
        }
        Map<String, Map<String, String>> existing = admin.topics().allSettings().stream()
                .collect(Collectors.toMap(TopicAdmin.Settings::name, TopicAdmin.Settings::attributes));
        List<TopicAdmin.Settings> topics = document.topics().stream()
                .map(topic -> checked(topic, existing))
                .toList();
        List<GroupAdmin.Settings> groups =
                document.groups().stream().map(this::checked).toList();
        document.schedules().forEach(context.parts().schedules()::check);
        topics.forEach(admin.topics()::replace);
        groups.forEach(admin.groups()::replace);
        document.schedules().forEach(admin.schedules()::put);
        List<String> skipped = Stream.concat(
                        document.alertChannels().stream().map(channel -> "alert channel " + channel.name()),
                        document.alertRules().stream().map(rule -> "alert rule " + rule.name()))
                .map(alert -> alert + ": alerts need a server")
                .toList();
        return new Imported(topics.size(), groups.size(), document.schedules().size(), 0, 0, skipped);
    }

    /** Rejects a missing name; any field of an imported document may be null. */
    private static String named(String list, @Nullable String name) {
        if (name == null) {
            throw AdminException.invalid("name: missing (expected: a name for each of the " + list + ")");
        }
        return name;
    }

    private TopicAdmin.Settings checked(TopicDefinition topic, Map<String, Map<String, String>> existing) {
        if (TopicState.purpose(named("topics", topic.name())) != TopicAdmin.Purpose.NORMAL) {
            throw AdminException.invalid("topic: " + topic.name() + " (expected: an application topic)");
        }
        int partitions = Objects.requireNonNullElse(topic.partitions(), PARTITIONS);
        JdbcTopics.check(topic.name(), partitions);
        Rejections.requireDefault("permission", topic.permission(), DatabaseTopicAdmin.READ_WRITE);
        Map<String, String> attributes = TopicRetention.keptOnImport(
                existing.getOrDefault(topic.name(), Map.of()),
                Objects.requireNonNullElse(topic.attributes(), Map.of()));
        new StoredAttributes(context.parts().dialect(), StoredAttributes.TOPICS).check(attributes);
        return new TopicAdmin.Settings(
                topic.name(), partitions, partitions, DatabaseTopicAdmin.READ_WRITE, false, attributes);
    }

    private GroupAdmin.Settings checked(GroupDefinition group) {
        JdbcNames.checkGroup(named("groups", group.name()));
        GroupAdmin.Backoff delays = group.retryDelaysMs() == null ? null : GroupAdmin.Backoff.of(group.retryDelaysMs());
        new StoredAttributes(context.parts().dialect(), StoredAttributes.GROUPS)
                .check(DatabaseGroupAdmin.checked(new GroupAdmin.Change(
                        null, group.broadcastEnabled(), null, group.retriesMax(), delays, group.attributes())));
        return new GroupAdmin.Settings(
                group.name(),
                Objects.requireNonNullElse(group.consumeEnabled(), true),
                true,
                Objects.requireNonNullElse(group.ordered(), false),
                1,
                Objects.requireNonNullElse(group.retriesMax(), JdbcTopics.RETRIES),
                true,
                Objects.requireNonNullElse(group.attributes(), Map.of()),
                GroupAdmin.Backoff.CLASSIC);
    }
}
