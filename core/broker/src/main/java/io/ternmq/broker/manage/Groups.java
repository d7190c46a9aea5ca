package io.ternmq.broker.manage;

import io.ternmq.broker.catalog.GroupConfig;
import io.ternmq.broker.catalog.Names;
import io.ternmq.broker.catalog.RetryPolicy;
import io.ternmq.broker.catalog.SettingKey;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.catalog.TopicTemplate;
import io.ternmq.broker.claim.Connection;
import io.ternmq.broker.claim.QueueClaim;
import io.ternmq.broker.command.StateCommands;
import io.ternmq.broker.manage.GroupView.PartitionProgress;
import io.ternmq.broker.manage.GroupView.TopicProgress;
import io.ternmq.broker.member.ConsumerGroupView;
import io.ternmq.broker.member.Subscription;
import io.ternmq.broker.traffic.Traffic;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Consumer groups: lists, shows, makes, changes and deletes them. Management threads only. */
public final class Groups {
    private static final String LANES = "TERN_LANES";
    private static final int DELAYS_SHOWN = 5;
    private final ShardAccess shard;
    private final Clients clients;
    private final Backlog backlog;
    private final Consumption consumption;

    /** @param backlog says which are behind */
    Groups(ShardAccess shard, Backlog backlog) {
        this.shard = shard;
        this.clients = new Clients(shard);
        this.backlog = backlog;
        this.consumption = new Consumption(shard);
    }

    /** Which groups come first. */
    public enum Sort {
        /** By name. */
        NAME,
        /** Those that most messages wait for. */
        LAG
    }

    /** @param text their names contain it, whatever the case; empty for all; @return a page of groups, by name */
    public Page<GroupView> list(String text, Page.Request page) {
        return list(text, Sort.NAME, page);
    }

    /** @param text their names contain it, whatever the case; empty for all; @return a page of groups in that order */
    public Page<GroupView> list(String text, Sort sort, Page.Request page) {
        String part = text.toLowerCase(Locale.ROOT);
        Collection<GroupConfig> groups = shard.catalog().groups().stream()
                .filter(group -> group.name().toLowerCase(Locale.ROOT).contains(part))
                .toList();
        Page<GroupConfig> found = switch (sort) {
            case NAME -> Page.byName(groups, GroupConfig::name, page);
            case LAG -> {
                Backlog.Recent recent = backlog.recent();
                yield Page.byValue(groups, group -> recent.ofGroup(group.name()), GroupConfig::name, page);
            }
        };
        return found.map(group -> view(group, false));
    }

    /** @return the group with its progress in each partition; refuses when there is none */
    public GroupView get(String name) {
        return view(shard.group(name), true);
    }

    /** @return whether there is such a group */
    public boolean exists(String name) {
        return shard.findGroup(name) != null;
    }

    /** @return the settings of the group; refuses when there is none */
    public GroupConfig config(String name) {
        return shard.group(name);
    }

    /** @return the settings of all groups, by name */
    public List<GroupConfig> configs() {
        return shard.catalog().groups().stream()
                .sorted(Comparator.comparing(GroupConfig::name))
                .toList();
    }

    /** @return the members of the group that are connected; refuses when there is no such group */
    public List<MemberView> members(String name) {
        return clients.consumers(shard.group(name).name());
    }

    /**
     * A lane that a group has open.
     *
     * @param topic whose messages go by it
     * @param lane its name
     */
    public record LaneView(String topic, String lane) {}

    /** @return the open lanes of the group, by topic and name; refuses when there is no such group */
    public List<LaneView> lanes(String name) {
        String prefix = shard.group(name).name() + " ";
        return shard.broker().catalog().settings().keySet().stream()
                .filter(key -> key.namespace().equals(LANES) && key.key().startsWith(prefix))
                .map(SettingKey::key)
                .sorted()
                .map(key -> key.substring(prefix.length()).split(" ", 2))
                .filter(parts -> parts.length == 2)
                .map(parts -> new LaneView(parts[0], parts[1]))
                .toList();
    }

    /**
     * What a group shall be; null leaves a part as it is, or at its default.
     *
     * @param consumeEnabled whether its members get messages at all
     * @param broadcastEnabled whether each of its members may get all messages
     * @param ordered whether it is declared to consume in order
     * @param retriesMax how often a failed message is given again before it becomes a dead letter
     * @param retryPolicy how long a failed message waits
     * @param attributes more settings by name; an empty value takes one away
     */
    public record Change(
            @Nullable Boolean consumeEnabled,
            @Nullable Boolean broadcastEnabled,
            @Nullable Boolean ordered,
            @Nullable Integer retriesMax,
            @Nullable RetryPolicy retryPolicy,
            @Nullable Map<String, String> attributes) {}

    /** Makes or changes a group, with its retry topic; durable when it returns. @return the group as it is now */
    public GroupView put(String name, Change change) {
        GroupConfig known = shard.findGroup(name);
        GroupConfig base = known == null ? GroupConfig.of(name) : known;
        Map<String, String> attributes = new TreeMap<>(base.attributes());
        if (change.attributes != null) {
            attributes.putAll(change.attributes);
            attributes.values().removeIf(String::isEmpty);
        }
        GroupConfig config = new GroupConfig(
                name,
                Objects.requireNonNullElse(change.consumeEnabled, base.consumeEnabled()),
                Objects.requireNonNullElse(change.broadcastEnabled, base.broadcastEnabled()),
                Objects.requireNonNullElse(change.ordered, base.ordered()),
                base.retryQueues(),
                Objects.requireNonNullElse(change.retriesMax, base.retryMax()),
                base.notifyMembers(),
                attributes,
                Objects.requireNonNullElse(change.retryPolicy, base.retryPolicy()));
        return view(put(config), true);
    }

    /**
     * Makes or changes a group as a whole; durable when it returns. With its retry topic it can be shown and reset before its first consumer
     * comes.
     *
     * @return the settings as they are now
     */
    public GroupConfig put(GroupConfig config) {
        GroupConfig made = shard.changeGroup(config.name(), outcome -> StateCommands.putGroup(config, outcome));
        Topic unused = shard.changeGroup(
                made.name(), outcome -> StateCommands.putTopicIfAbsent(TopicTemplate.retryTopic(made), outcome));
        return made;
    }

    /** Deletes a group with its progress; refuses when there is none. Its dead letters stay. @return what it was */
    public GroupView delete(String name) {
        GroupView was = get(name);
        boolean unused = remove(name, true);
        return was;
    }

    /**
     * Deletes a group, if there is one.
     *
     * @param withProgress whether it begins anew should it ever come back
     * @return whether there was one
     */
    public boolean remove(String name, boolean withProgress) {
        return shard.<Boolean>changeGroup(name, outcome -> StateCommands.deleteGroup(name, withProgress, outcome));
    }

    private GroupView view(GroupConfig group, boolean withPartitions) {
        ConsumerGroupView members = shard.broker().membership().consumers(group.name());
        Map<String, String> filters = new HashMap<>();
        if (members != null) {
            members.subscriptions().forEach(wanted -> filters.put(wanted.topic(), filter(wanted)));
        }
        Map<String, TopicProgress> topics = new TreeMap<>();
        consumption.of(group.name(), consumption.topics(group.name())).stream()
                .collect(Collectors.groupingBy(Consumption.Standing::topic))
                .forEach((topic, standings) -> topics.put(
                        topic, progress(group.name(), topic, standings, filters.get(topic), withPartitions)));
        for (String topic : new TreeSet<>(filters.keySet())) {
            topics.putIfAbsent(topic, new TopicProgress(topic, 0, 0, filters.get(topic), null));
        }
        return new GroupView(
                group.name(),
                clients.consumerCount(group.name()),
                topics.values().stream().mapToLong(TopicProgress::lagMessages).sum(),
                topics.values().stream()
                        .mapToLong(TopicProgress::lagSeconds)
                        .max()
                        .orElse(0),
                givenPerSecond(group.name(), topics.keySet()),
                deadLetters(group.name()),
                group.consumeEnabled(),
                group.broadcastEnabled(),
                group.ordered(),
                group.retryMax(),
                delays(group),
                group.attributes(),
                List.copyOf(topics.values()));
    }

    /** @return how many messages of these topics the group was given in each second of the last minute */
    public double givenPerSecond(String group, Collection<String> topics) {
        return topics.stream()
                .mapToDouble(topic -> shard.broker()
                        .traffic()
                        .figures(Traffic.Direction.GIVEN, topic, group)
                        .minute()
                        .messagesPerSecond())
                .sum();
    }

    private static String filter(Subscription wanted) {
        return wanted.isByTag() ? wanted.expression() : "SQL: " + wanted.expression();
    }

    private static List<String> delays(GroupConfig group) {
        return IntStream.range(0, Math.min(group.retryMax(), DELAYS_SHOWN))
                .mapToObj(retry ->
                        Duration.ofMillis(group.retryPolicy().delayMs(retry)).toString())
                .toList();
    }

    private long deadLetters(String group) {
        Topic topic = shard.broker().catalog().topic(Names.deadLetterTopic(group));
        return topic == null
                ? 0
                : IntStream.of(topic.queueNos())
                        .mapToLong(queueNo -> shard.shard().queues().maxOffset(queueNo)
                                - shard.shard().queues().minOffset(queueNo))
                        .sum();
    }

    private TopicProgress progress(
            String group,
            String topic,
            List<Consumption.Standing> standings,
            @Nullable String filter,
            boolean withPartitions) {
        List<PartitionProgress> partitions =
                standings.stream().map(standing -> progress(group, standing)).toList();
        return new TopicProgress(
                topic,
                partitions.stream().mapToLong(PartitionProgress::lagMessages).sum(),
                partitions.stream()
                        .mapToLong(PartitionProgress::lagSeconds)
                        .max()
                        .orElse(0),
                filter,
                withPartitions ? partitions : null);
    }

    private PartitionProgress progress(String group, Consumption.Standing standing) {
        return new PartitionProgress(
                standing.partition(),
                standing.hasBegun() ? standing.committed() : null,
                standing.end(),
                standing.lag(),
                Duration.ofMillis(consumption.waitingMs(standing)).toSeconds(),
                reader(group, standing.topic(), standing.partition()));
    }

    private @Nullable String reader(String group, String topic, int queueId) {
        QueueClaim claim = shard.shard().claims().find(group, topic, queueId);
        Connection reader = claim == null ? null : claim.reader(shard.shard().timeMs());
        return reader == null ? null : reader.remoteAddress();
    }
}
