package io.ternmq.jdbc.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.DefinitionAdmin.GroupDefinition;
import io.ternmq.admin.DefinitionAdmin.TopicDefinition;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.common.DefinitionRules;
import io.ternmq.admin.common.FairAttributes;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.jdbc.topic.JdbcTopics;
import io.ternmq.jdbc.topic.StoredAttributes;
import io.ternmq.protocol.receive.RetryPolicy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The topics and groups of an export or import in a database. */
record DatabaseDefinitions(AdminContext context, ServerAdmin admin) implements DefinitionRules.Storage {
    @Override
    public List<TopicDefinition> topics() {
        return admin.topics().allSettings().stream()
                .filter(topic -> purpose(topic.name()) == TopicAdmin.Purpose.NORMAL)
                .map(topic ->
                        new TopicDefinition(topic.name(), topic.writeQueues(), topic.permission(), topic.attributes()))
                .toList();
    }

    @Override
    public List<GroupDefinition> groups() {
        return admin.groups().allSettings().stream()
                .map(group -> DefinitionRules.definition(
                        group,
                        group.retryDelays().equals(GroupAdmin.Backoff.CLASSIC)
                                ? null
                                : RetryPolicy.retryDelaysMs(RetryPolicy.of(group.retryDelays()))))
                .toList();
    }

    @Override
    public TopicAdmin.Purpose purpose(String topic) {
        return TopicState.purpose(topic);
    }

    @Override
    public void check(List<TopicDefinition> topics, List<GroupDefinition> groups) {
        var _ = checked(topics, groups);
    }

    /** Checks everything first, because each topic and group is stored in a transaction of its own. */
    @Override
    public void put(List<TopicDefinition> topics, List<GroupDefinition> groups) {
        Checked all = checked(topics, groups);
        all.topics.forEach(admin.topics()::replace);
        all.groups.forEach(admin.groups()::replace);
    }

    @Override
    public void checkCapacity(int topics, int partitions, int groups) {
        var _ = context.await(context.parts().topics().requireCapacity(partitions, groups));
    }

    private record Checked(List<TopicAdmin.Settings> topics, List<GroupAdmin.Settings> groups) {}

    private Checked checked(List<TopicDefinition> topicDefinitions, List<GroupDefinition> groupDefinitions) {
        Map<String, TopicAdmin.Settings> knownTopics = admin.topics().allSettings().stream()
                .collect(Collectors.toMap(TopicAdmin.Settings::name, topic -> topic));
        Map<String, GroupAdmin.Settings> knownGroups = admin.groups().allSettings().stream()
                .collect(Collectors.toMap(GroupAdmin.Settings::name, group -> group));
        List<TopicAdmin.Settings> topics = topicDefinitions.stream()
                .map(topic -> checked(topic, knownTopics.get(topic.name())))
                .toList();
        List<GroupAdmin.Settings> groups = groupDefinitions.stream()
                .map(group -> checked(group, knownGroups.get(group.name())))
                .toList();
        int addedPartitions = topics.stream()
                .mapToInt(topic -> addedPartitions(topic, knownTopics.get(topic.name())))
                .sum();
        int addedGroups = (int) groups.stream()
                .filter(group -> !knownGroups.containsKey(group.name()))
                .count();
        checkCapacity(0, addedPartitions, addedGroups);
        return new Checked(topics, groups);
    }

    private static int addedPartitions(TopicAdmin.Settings topic, TopicAdmin.@Nullable Settings existing) {
        return Math.max(0, topic.writeQueues() - (existing == null ? 0 : existing.readQueues()));
    }

    private TopicAdmin.Settings checked(TopicDefinition topic, TopicAdmin.@Nullable Settings existing) {
        TopicAdmin.Settings merged = DefinitionRules.merged(topic, existing);
        int partitions = Objects.requireNonNullElse(topic.totalPartitions(), merged.writeQueues());
        JdbcTopics.check(topic.name(), partitions);
        DatabaseTopicAdmin.checkPermission(merged.permission());
        new StoredAttributes(context.parts().dialect(), StoredAttributes.TOPICS).check(merged.attributes());
        return new TopicAdmin.Settings(
                topic.name(), partitions, partitions, merged.permission(), false, merged.attributes());
    }

    private GroupAdmin.Settings checked(GroupDefinition group, GroupAdmin.@Nullable Settings existing) {
        JdbcNames.checkGroup(group.name());
        new StoredAttributes(context.parts().dialect(), StoredAttributes.GROUPS)
                .check(DatabaseGroupAdmin.checked(new GroupAdmin.Change(
                        null,
                        group.broadcastEnabled(),
                        null,
                        group.retriesMax(),
                        group.retryDelays(),
                        group.attributes())));
        var defaults = new GroupAdmin.Settings(
                group.name(), true, true, false, 1, JdbcTopics.RETRIES, true, Map.of(), GroupAdmin.Backoff.CLASSIC);
        GroupAdmin.Settings merged = DefinitionRules.merged(group, existing == null ? defaults : existing);
        String problem = FairAttributes.problem(merged.attributes());
        if (problem != null) {
            throw AdminException.invalid("group " + group.name() + ": " + problem);
        }
        return merged;
    }
}
