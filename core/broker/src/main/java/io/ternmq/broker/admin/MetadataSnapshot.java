package io.ternmq.broker.admin;

import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.Fences;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Deletion;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Partitioning;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The metadata shard's topics and groups, or some of them, at one version.
 *
 * @param featureLevel the number of the level that a shard has to reach first
 * @param deletions those that a shard has to apply first, in order
 * @param epochs the epoch of each topic that has {@link Fences}
 * @param partitionings by topic
 */
public record MetadataSnapshot(
        long version,
        int featureLevel,
        List<Deletion> deletions,
        List<TopicConfig> topics,
        List<GroupConfig> groups,
        Map<String, Integer> epochs,
        Map<String, Partitioning.EncodedPartitioning> partitionings) {
    /** Returns null if the snapshot does not tell. */
    @Nullable
    Partitioning partitioning(TopicConfig topic) {
        Partitioning.EncodedPartitioning encoded = partitionings.get(topic.name());
        return encoded == null ? null : encoded.decode();
    }

    int epoch(TopicConfig topic) {
        return epochs.getOrDefault(topic.name(), 0);
    }

    /** Takes a snapshot for the target shard. The source may be any replica of the metadata shard, however stale. */
    static MetadataSnapshot of(Catalog source, Catalog target) {
        return source.read(() -> new MetadataSnapshot(
                version(source),
                source.featureLevel().number(),
                Tombstones.unfinished(source, List.of(target)),
                source.topics().stream()
                        .map(Topic::config)
                        .filter(topic -> Names.isShardedTopic(topic.name()))
                        .toList(),
                List.copyOf(source.groups()),
                epochs(source.topics().stream()),
                partitionings(source, source.topics().stream())));
    }

    /**
     * Like {@link #of}, for several target shards, and only with the topics and groups of these names. A topic also
     * brings the groups whose settings a target lacks, because any of them may consume it.
     */
    public static MetadataSnapshot ofNames(Catalog source, List<Catalog> targets, List<String> names) {
        return source.read(() -> new MetadataSnapshot(
                version(source),
                source.featureLevel().number(),
                Tombstones.unfinished(source, targets),
                names.stream()
                        .filter(Names::isShardedTopic)
                        .map(source::topic)
                        .filter(Objects::nonNull)
                        .map(Topic::config)
                        .toList(),
                groups(source, targets, names),
                epochs(names.stream().map(source::topic).filter(Objects::nonNull)),
                partitionings(source, names.stream().map(source::topic).filter(Objects::nonNull))));
    }

    private static List<GroupConfig> groups(Catalog source, List<Catalog> targets, List<String> names) {
        Stream<GroupConfig> lacking = names.stream().anyMatch(name -> source.topic(name) != null)
                ? source.groups().stream()
                        .filter(group -> targets.stream().anyMatch(target -> lacksSettings(target, group)))
                : Stream.empty();
        return Stream.concat(names.stream().map(source::group).filter(Objects::nonNull), lacking)
                .distinct()
                .toList();
    }

    /** A shard that does not know a group creates it with the default settings. */
    static boolean lacksSettings(Catalog target, GroupConfig group) {
        GroupConfig known = target.group(group.name());
        return !group.equals(known == null ? GroupConfig.of(group.name()) : known);
    }

    private static Map<String, Integer> epochs(Stream<Topic> topics) {
        return topics.filter(topic -> topic.fences().epoch() > 0)
                .collect(Collectors.toMap(Topic::name, topic -> topic.fences().epoch(), Math::max));
    }

    private static Map<String, Partitioning.EncodedPartitioning> partitionings(Catalog source, Stream<Topic> topics) {
        Map<String, Partitioning.EncodedPartitioning> all = new HashMap<>();
        topics.filter(topic -> Names.isShardedTopic(topic.name()))
                .forEach(topic -> all.computeIfAbsent(topic.name(), name -> source.sharedPartitioning(topic)));
        return all;
    }

    private static long version(Catalog source) {
        return new MetadataVersions(source.table()).base() + source.position();
    }
}
