package io.ternmq.broker.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.GroupView.PartitionProgress;
import io.ternmq.admin.GroupView.TopicProgress;
import io.ternmq.admin.Owed;
import io.ternmq.admin.Page;
import io.ternmq.admin.PartitionOffsets;
import io.ternmq.admin.common.DeclaredTopics;
import io.ternmq.admin.common.FairPolicy;
import io.ternmq.admin.common.GroupPause;
import io.ternmq.admin.common.TopicRemoval;
import io.ternmq.broker.core.GroupUse;
import io.ternmq.broker.member.ConsumerGroupView;
import io.ternmq.broker.member.CoordinatedMember;
import io.ternmq.broker.traffic.Traffic;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.member.Connection;
import io.ternmq.protocol.member.ConsumerKind;
import io.ternmq.protocol.member.GroupState;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.receive.RetryPolicy;
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.shard.catalog.Deletion;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.GroupRates;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicTemplate;
import io.ternmq.shard.claim.QueueClaim;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.lease.LaneStore;
import io.ternmq.shard.state.Settings;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists, describes, creates, updates and deletes consumer groups. Admin threads only. */
public final class Groups implements GroupAdmin {

    private final ShardAccess shard;
    private final Members clients;
    private final Backlog backlog;
    private final Consumption consumption;
    private final PeerGroupTopics peers;

    Groups(ShardAccess shard, Backlog backlog, Members clients) {
        this.shard = shard;
        this.clients = clients;
        this.backlog = backlog;
        this.consumption = new Consumption(shard);
        this.peers = new PeerGroupTopics(shard.broker());
    }

    @Override
    public Page<GroupView> list(String text, Sort sort, Page.Request page) {
        String part = text.toLowerCase(Locale.ROOT);
        Collection<GroupConfig> groups = Stream.concat(shard.visibleGroups(), absentGroupsWithLag())
                .filter(group -> group.name().toLowerCase(Locale.ROOT).contains(part))
                .toList();
        Page<GroupConfig> found = switch (sort) {
            case NAME -> Page.byName(groups, GroupConfig::name, page);
            case LAG -> {
                Backlog.Snapshot snapshot = backlog.recent();
                yield Page.byValue(groups, group -> visibleLag(snapshot, group), GroupConfig::name, page);
            }
        };
        Map<String, Set<String>> elsewhere =
                peers.of(found.items().stream().map(GroupConfig::name).toList());
        return found.map(group -> view(group, elsewhere, false));
    }

    /** A page's cursor contains this lag, so it must not count topics that the caller may not view. */
    private long visibleLag(Backlog.Snapshot snapshot, GroupConfig group) {
        return snapshot.byGroup().getOrDefault(group.name(), List.of()).stream()
                .filter(lag -> shard.principal().mayViewTopic(lag.topic()))
                .mapToLong(Owed::lag)
                .sum();
    }

    /** Returns the visible groups that this shard lacks, although they consume one of its topics. */
    private Stream<GroupConfig> absentGroupsWithLag() {
        Map<String, GroupConfig> absent = peers.absentGroups();
        absent.keySet().removeIf(name -> !shard.principal().mayViewGroup(name));
        Set<String> consuming = peers.of(absent.keySet()).keySet();
        return absent.values().stream().filter(group -> consuming.contains(group.name()));
    }

    @Override
    public GroupView get(String name) {
        Map<String, Set<String>> elsewhere = peers.of(List.of(name));
        return view(known(name, elsewhere), elsewhere, true);
    }

    @Override
    public List<Owed> owed(String name) {
        Map<String, Set<String>> elsewhere = peers.of(List.of(name));
        String group = known(name, elsewhere).name();
        return backlog.of(group, consumption.of(group, visibleTopics(group, elsewhere))).stream()
                .filter(owed -> shard.principal().mayViewTopic(owed.topic()))
                .toList();
    }

    /** Returns the topics in which the group has offsets or a subscription in any shard, or has retries. */
    private List<String> visibleTopics(String group, Map<String, Set<String>> elsewhere) {
        Set<String> topics = new TreeSet<>(consumption.owingTopics(group));
        topics.addAll(elsewhere.getOrDefault(group, Set.of()));
        Topic retries = shard.broker().catalog().topic(Names.retryTopic(group));
        if (retries != null && backlog.hasRetries(retries)) {
            topics.add(retries.name());
        }
        return topics.stream().filter(shard.principal()::mayViewTopic).toList();
    }

    private GroupConfig known(String name, Map<String, Set<String>> elsewhere) {
        GroupConfig group = shard.findGroup(name);
        if (group == null && elsewhere.containsKey(name)) {
            group = peers.absentGroups().get(name);
        }
        if (group == null && !consumption.topics(name).isEmpty()) {
            group = GroupConfig.of(name); // RocketMQ's tools can delete a group without its offsets
        }
        if (group == null) {
            throw AdminErrors.unknownGroup(name);
        }
        return group;
    }

    public boolean exists(String name) {
        return shard.findGroup(name) != null;
    }

    public GroupConfig config(String name) {
        return shard.group(name);
    }

    /** Returns the configuration of all groups, sorted by name. */
    public List<GroupConfig> configs() {
        return shard.catalog().groups().stream()
                .sorted(Comparator.comparing(GroupConfig::name))
                .toList();
    }

    @Override
    public Settings settings(String name) {
        return current(config(name));
    }

    @Override
    public List<Settings> allSettings() {
        return configs().stream().map(this::current).toList();
    }

    private Settings current(GroupConfig group) {
        return current(group, shard.timeMs());
    }

    /** Returns the settings without a pause that is over. */
    public static Settings current(GroupConfig group, long nowMs) {
        boolean isPaused = group.isPaused(nowMs);
        Settings stored = settings(group);
        return new Settings(
                stored.name(),
                !isPaused,
                stored.broadcastEnabled(),
                stored.ordered(),
                stored.retryQueues(),
                stored.retriesMax(),
                stored.notifyMembers(),
                GroupPause.shown(isPaused, stored.attributes()),
                stored.retryDelays());
    }

    public static Settings settings(GroupConfig group) {
        return new Settings(
                group.name(),
                group.consumeEnabled(),
                group.broadcastEnabled(),
                group.ordered(),
                group.retryQueues(),
                group.retryMax(),
                group.notifyMembers(),
                group.attributes(),
                RetryPolicy.toBackoff(group.retryPolicy()));
    }

    @Override
    public void replace(Settings group) {
        put(config(group));
    }

    static GroupConfig config(Settings group) {
        return new GroupConfig(
                group.name(),
                group.consumeEnabled(),
                group.broadcastEnabled(),
                group.ordered(),
                group.retryQueues(),
                group.retriesMax(),
                group.notifyMembers(),
                group.attributes(),
                RetryPolicy.of(group.retryDelays()));
    }

    @Override
    public List<LaneView> lanes(String name) {
        return shard
                .broker()
                .catalog()
                .table()
                .keys(LaneStore.LANES, shard.group(name).name())
                .stream()
                .map(key -> new LaneView(key.name(1), key.name(2)))
                .filter(lane -> shard.principal().mayViewTopic(lane.topic()))
                .sorted(Comparator.comparing(LaneView::topic).thenComparing(LaneView::lane))
                .toList();
    }

    @Override
    public GroupView put(String name, Change change) {
        return change(name, change, canDeclare());
    }

    private boolean canDeclare() {
        return shard.broker().catalog().featureLevel().has(Feature.DECLARED_GROUPS);
    }

    private GroupView change(String name, Change change, boolean declares) {
        GroupConfig asNew = changed(GroupConfig.of(name), change);
        GroupRates.of(asNew); // throws here, and not on the shard thread
        requireLevelFor(asNew);
        requireRightsFor(asNew);
        GroupConfig stored = shard.changeGroup(
                name, outcome -> StateCommands.changeGroup(name, base -> changed(base, change), declares, outcome));
        return view(withRetryTopic(stored), peers.of(List.of(name)), true);
    }

    @Override
    public GroupView pause(String name, @Nullable Long durationMs) {
        return change(shard.group(name).name(), GroupPause.begin(durationMs, shard.timeMs()), false);
    }

    @Override
    public GroupView resume(String name) {
        return change(shard.group(name).name(), GroupPause.RESUME, false);
    }

    /** A shard whose leader runs the previous version would reject the group, and so would not pause it. */
    private void requireLevelFor(GroupConfig group) {
        if (group.attributes().containsKey(GroupPause.UNTIL_MS)
                && !shard.broker().catalog().featureLevel().has(Feature.TIMED_PAUSE)) {
            throw AdminErrors.illegal("a pause with a duration needs 'tern upgrade finalize' (expected: no duration)");
        }
    }

    /** A declaration holds a topic as a subscription does, so it needs the same rights. */
    private void requireRightsFor(GroupConfig group) {
        DeclaredTopics.of(group.attributes()).forEach(topic -> shard.principal().requireReceive(topic, group.name()));
    }

    private static GroupConfig changed(GroupConfig base, Change change) {
        Map<String, String> attributes = new TreeMap<>(base.attributes());
        attributes.putAll(GroupPause.attributes(change));
        attributes.values().removeIf(String::isEmpty);
        return new GroupConfig(
                base.name(),
                Objects.requireNonNullElse(change.consumeEnabled(), base.consumeEnabled()),
                Objects.requireNonNullElse(change.broadcastEnabled(), base.broadcastEnabled()),
                Objects.requireNonNullElse(change.ordered(), base.ordered()),
                base.retryQueues(),
                Objects.requireNonNullElse(change.retriesMax(), base.retryMax()),
                base.notifyMembers(),
                attributes,
                change.retryDelays() == null ? base.retryPolicy() : RetryPolicy.of(change.retryDelays()));
    }

    /**
     * Creates or replaces a group; durable on return. Also creates its retry topic, so that the group can be described
     * and reset before its first consumer connects.
     */
    public GroupConfig put(GroupConfig config) {
        requireLevelFor(config);
        requireRightsFor(config);
        GroupRates.of(config); // throws here, and not on the shard thread
        return withRetryTopic(shard.changeGroup(
                config.name(),
                outcome -> StateCommands.changeGroup(config.name(), _ -> config, canDeclare(), outcome)));
    }

    private GroupConfig withRetryTopic(GroupConfig stored) {
        shard.<Topic>changeGroup(
                stored.name(), outcome -> StateCommands.putTopicIfAbsent(TopicTemplate.retryTopic(stored), outcome));
        return stored;
    }

    @Override
    public GroupView delete(String name) {
        GroupView before = get(name);
        var _ = remove(name, true);
        return before;
    }

    @Override
    public List<Use> use(@Nullable String name) {
        if (!shard.broker().catalog().featureLevel().has(Feature.UNUSED_GROUPS)) {
            throw AdminErrors.illegal(
                    "the use of groups is not recorded yet (expected: after 'tern upgrade finalize')");
        }
        var use = new GroupUse(shard.broker());
        Stream<GroupConfig> groups = name == null ? shard.visibleGroups() : Stream.ofNullable(shard.findGroup(name));
        if (name == null) {
            use.review();
        }
        return groups.map(GroupConfig::name)
                .filter(Names::isConsumerGroup)
                .sorted()
                .map(group ->
                        Use.of(group, use.unusedSinceMs(shard.broker().catalog().table(), group), shard.timeMs()))
                .toList();
    }

    @Override
    public GroupView deleteUnused(String name, Instant unusedSince) {
        shard.principal().requireDeleteGroup(name);
        var use = new GroupUse(shard.broker());
        var tombstones = new Tombstones(shard.of(Principal.OWNER, "", Owner.SERVER));
        // The metadata shard also deletes a group that only other shards have.
        GroupView before =
                tombstones.areNeeded() && !exists(name) ? view(GroupConfig.of(name), Map.of(), false) : get(name);
        var isUsed = new AtomicBoolean();
        var _ = tombstones.deleteGroupIf(name, decision -> {
            Long sinceMs = use.unusedSinceMs(decision.state().table(), name);
            isUsed.set(decision.progress().hasBuffered(name)
                    || (decision.state().groups().get(name) != null
                            && (sinceMs == null || sinceMs > unusedSince.toEpochMilli())));
            return !isUsed.get();
        });
        if (isUsed.get()) {
            throw AdminException.groupInUse(name, unusedSince);
        }
        return before;
    }

    @Override
    public boolean remove(String name, boolean withOffsets) {
        var tombstones = new Tombstones(shard);
        return tombstones.areNeeded()
                ? tombstones.delete(withOffsets ? Deletion.Kind.GROUP_WITH_OFFSETS : Deletion.Kind.GROUP, name)
                : shard.deleteGroup(name, outcome -> StateCommands.deleteGroup(name, withOffsets, outcome));
    }

    @Override
    public long removeTopic(String name, String topic) {
        TopicRemoval.requireUnsubscribed(this, name, topic);
        return shard.<OptionalLong>changeGroup(name, outcome -> StateCommands.removeTopic(name, topic, outcome))
                .orElseThrow(
                        () -> exists(name) ? TopicRemoval.notConsumed(name, topic) : AdminErrors.unknownGroup(name));
    }

    @Override
    public boolean isSubscribed(String name, String topic) {
        shard.principal().requireViewGroup(name);
        shard.principal().requireViewTopic(topic);
        ConsumerGroupView members = shard.membership().consumers(name);
        return (members != null
                        && members.subscriptions().stream()
                                .anyMatch(each -> each.topic().equals(topic)))
                || owners(name).containsKey(topic)
                || shard.membership().pollers().of(name).stream()
                        .anyMatch(member -> member.poller().mayConsume(topic));
    }

    /** @param elsewhere the topics that groups consume in other shards */
    private GroupView view(GroupConfig group, Map<String, Set<String>> elsewhere, boolean withPartitions) {
        ConsumerGroupView members = shard.membership().consumers(group.name());
        Map<String, String> filters = new HashMap<>();
        if (members != null) {
            members.subscriptions().forEach(subscription -> filters.put(subscription.topic(), filter(subscription)));
        }
        Map<String, Map<Integer, String>> owners = owners(group.name());
        owners.keySet().forEach(topic -> filters.putIfAbsent(topic, TopicSubscription.EVERYTHING));
        Map<String, TopicProgress> topics = new TreeMap<>();
        filters.keySet().removeIf(topic -> !shard.principal().mayViewTopic(topic));
        consumption.of(group.name(), visibleTopics(group.name(), elsewhere)).stream()
                .collect(Collectors.groupingBy(PartitionOffsets::topic))
                .forEach((topic, offsets) -> topics.put(
                        topic,
                        progress(
                                group.name(),
                                topic,
                                offsets,
                                filters.get(topic),
                                owners.getOrDefault(topic, Map.of()),
                                withPartitions)));
        for (String topic : new TreeSet<>(filters.keySet())) {
            topics.putIfAbsent(topic, new TopicProgress(topic, 0, 0, filters.get(topic), null));
        }
        boolean isPaused = group.isPaused(shard.timeMs());
        return new GroupView(
                group.name(),
                clients.consumerCount(group.name()),
                topics.values().stream().mapToLong(TopicProgress::lagMessages).sum(),
                topics.values().stream()
                        .mapToLong(TopicProgress::lagSeconds)
                        .max()
                        .orElse(0),
                deliveredPerSecond(group.name(), topics.keySet()),
                deadLetters(group.name()),
                !isPaused,
                group.broadcastEnabled(),
                group.ordered(),
                group.retryMax(),
                RetryPolicy.texts(group.retryPolicy()),
                GroupPause.shown(isPaused, group.attributes()),
                List.copyOf(topics.values()),
                kafkaGroup(group.name()));
    }

    /** Maps each fair group that has consumers by offset, to which fair keys do not apply, to a topic that they read. */
    public Map<String, String> fairGroupsReadByOffset() {
        Map<String, String> found = new TreeMap<>();
        shard.visibleGroups()
                .filter(group -> group.attributes().containsKey(FairPolicy.HEADER))
                .forEach(group -> topicsReadByOffset(group.name())
                        .filter(topic -> !Names.isRetryTopic(topic))
                        .min(Comparator.naturalOrder())
                        .ifPresent(topic -> found.put(group.name(), topic)));
        return found;
    }

    private Stream<String> topicsReadByOffset(String group) {
        ConsumerGroupView members = shard.membership().consumers(group);
        if (members != null && members.kind().sharing() == ConsumerKind.Sharing.BROADCASTING) {
            return members.subscriptions().stream().map(TopicSubscription::topic);
        }
        Stream<String> embedded = shard.membership().pollers().of(group).stream()
                .filter(member -> member.poller().isByOffset())
                .flatMap(member -> member.poller().topics().stream());
        return Stream.concat(
                Stream.concat(embedded, owners(group).keySet().stream()),
                consumption.of(group, List.copyOf(consumption.topics(group))).stream()
                        .filter(offsets -> reader(group, offsets.topic(), offsets.partition()) != null)
                        .map(PartitionOffsets::topic));
    }

    private GroupView.@Nullable KafkaGroup kafkaGroup(String group) {
        GroupState state = shard.broker().coordinatedMembers().state(group);
        if (state == null) {
            return null;
        }
        int members = shard.broker().coordinatedMembers().count(group);
        // A restore removes the members, whatever the phase.
        GroupState.Phase phase = members == 0 ? GroupState.Phase.EMPTY : state.phase();
        return new GroupView.KafkaGroup(phase.label(), state.type().label(), state.protocol(), members);
    }

    /** Returns the addresses of the coordinated members by subscribed topic and by partition of this shard. */
    private Map<String, Map<Integer, String>> owners(String group) {
        Map<String, Map<Integer, String>> owners = new HashMap<>();
        int ownShard = shard.broker().shardNumber();
        for (CoordinatedMember member : shard.broker().coordinatedMembers().of(group)) {
            member.partitions().forEach((topic, partitions) -> {
                PartitionMap map = shard.broker().partitionMap(topic);
                Map<Integer, String> ofTopic = owners.computeIfAbsent(topic, absent -> new HashMap<>());
                partitions.stream()
                        .filter(partition -> map.shard(partition) == ownShard)
                        .forEach(partition -> ofTopic.put(map.queue(partition), member.address()));
            });
        }
        return owners;
    }

    /** Returns the group's delivery rate on these topics over the last minute. */
    public double deliveredPerSecond(String group, Collection<String> topics) {
        return topics.stream()
                .mapToDouble(topic -> shard.broker()
                        .traffic()
                        .stats(Traffic.Direction.GIVEN, topic, group)
                        .minute()
                        .messagesPerSecond())
                .sum();
    }

    private static String filter(TopicSubscription subscription) {
        return subscription.isByTag() ? subscription.expression() : "SQL: " + subscription.expression();
    }

    private long deadLetters(String group) {
        Topic topic = shard.broker().catalog().topic(Names.deadLetterTopic(group));
        return topic == null ? 0 : shard.messageCount(topic);
    }

    private TopicProgress progress(
            String group,
            String topic,
            List<PartitionOffsets> partitionOffsets,
            @Nullable String filter,
            Map<Integer, String> owners,
            boolean withPartitions) {
        List<PartitionProgress> partitions = partitionOffsets.stream()
                .map(offsets -> progress(group, offsets, owners.get(offsets.partition())))
                .toList();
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

    private PartitionProgress progress(String group, PartitionOffsets offsets, @Nullable String owner) {
        Owed owed = consumption.owed(group, offsets);
        return new PartitionProgress(
                offsets.partition(),
                offsets.hasCommitted() ? offsets.committed() : null,
                offsets.end(),
                owed.lag(),
                Duration.ofMillis(owed.ageMs()).toSeconds(),
                owner == null ? reader(group, offsets.topic(), offsets.partition()) : owner,
                shard.label(),
                shard.partitionNumber(offsets.topic(), offsets.partition()));
    }

    private @Nullable String reader(String group, String topic, int queueId) {
        QueueClaim claim = shard.shard().claims().find(group, topic, queueId);
        Connection reader = claim == null ? null : claim.reader(shard.timeMs());
        return reader == null ? null : reader.remoteAddress();
    }
}
