package io.ternmq.broker.admin;

import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Deletion;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import java.util.List;
import java.util.Objects;

/**
 * The metadata shard's topics and groups, or some of them, at one version.
 *
 * @param deletions those that a shard has to apply first, in order
 */
public record MetadataSnapshot(
        long version, List<Deletion> deletions, List<TopicConfig> topics, List<GroupConfig> groups) {
    /** Takes a snapshot for the target shard. The source may be any replica of the metadata shard, however stale. */
    static MetadataSnapshot of(Catalog source, Catalog target) {
        return source.read(() -> new MetadataSnapshot(
                version(source),
                Tombstones.unfinished(source, List.of(target)),
                source.topics().stream()
                        .map(Topic::config)
                        .filter(topic -> Names.isShardedTopic(topic.name()))
                        .toList(),
                List.copyOf(source.groups())));
    }

    /** Like {@link #of}, for several target shards, and only with the topics and groups of these names. */
    public static MetadataSnapshot ofNames(Catalog source, List<Catalog> targets, List<String> names) {
        return source.read(() -> new MetadataSnapshot(
                version(source),
                Tombstones.unfinished(source, targets),
                names.stream()
                        .filter(Names::isShardedTopic)
                        .map(source::topic)
                        .filter(Objects::nonNull)
                        .map(Topic::config)
                        .toList(),
                names.stream().map(source::group).filter(Objects::nonNull).toList()));
    }

    private static long version(Catalog source) {
        return new MetadataVersions(source::setting).base() + source.position();
    }
}
