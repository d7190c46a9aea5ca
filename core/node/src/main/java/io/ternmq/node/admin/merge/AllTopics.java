package io.ternmq.node.admin.merge;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Merges;
import io.ternmq.admin.NumberedOffset;
import io.ternmq.admin.Page;
import io.ternmq.admin.PartitionView;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.admin.common.BoundedDeletion;
import io.ternmq.admin.common.Plans;
import io.ternmq.node.ShardHandle;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.naming.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/** The topics of all shards. */
final class AllTopics implements TopicAdmin {
    /** A shard number and that shard's cursor. */
    private static final Pattern PARTITION_CURSOR = Pattern.compile("(\\d{1,3})~(.*)");

    private final ShardCalls calls;
    private final Replicated<TopicView> topics;

    AllTopics(ShardCalls calls) {
        this.calls = calls;
        this.topics = new Replicated<>(calls, TopicView::name, TopicView::merge);
    }

    @Override
    public Page<TopicView> list(Selection selection, Sort sort, Page.Request page) {
        BiFunction<AdminAreas, Page.Request, Page<TopicView>> byName =
                (admin, part) -> admin.topics().list(selection, Sort.NAME, part);
        return switch (sort) {
            case NAME -> topics.byName(byName, page);
            case RATE -> topics.byValue(byName, TopicView::sentPerSecond, page);
            case MESSAGES -> topics.byValue(byName, TopicView::messages, page);
            case WAITING -> topics.byValue(byName, TopicView::waiting, page);
        };
    }

    @Override
    public TopicView get(String name) {
        return calls.merged(admin -> admin.topics().get(name), TopicView::merge);
    }

    @Override
    public Page<PartitionView> partitions(String name, Page.Request page) {
        Matcher start = PARTITION_CURSOR.matcher(page.after().isEmpty() ? "0~" : page.after());
        if (!start.matches()
                || Integer.parseInt(start.group(1)) >= calls.shards().size()) {
            throw AdminException.invalidCursor(page.after());
        }
        int number = Integer.parseInt(start.group(1));
        String cursor = start.group(2);
        List<PartitionView> items = new ArrayList<>();
        List<ShardCalls.Part<Page<PartitionView>>> parts = new ArrayList<>();
        while (number < calls.shards().size() && items.size() < page.limit()) {
            Page.Request rest = new Page.Request(cursor, page.limit() - items.size());
            var part = calls.each(
                            List.of(calls.shards().get(number)),
                            (shard, admin) -> admin.topics().partitions(name, rest))
                    .get(0);
            parts.add(part);
            Page<PartitionView> found = part.isSuccess() ? part.value() : new Page<>(List.of(), null);
            items.addAll(found.items());
            cursor = Objects.requireNonNullElse(found.next(), "");
            number += cursor.isEmpty() ? 1 : 0;
        }
        var _ = calls.successful(parts);
        return new Page<>(items, number < calls.shards().size() ? number + "~" + cursor : null);
    }

    @Override
    public List<TopicGroup> groups(String name) {
        return Merges.byKey(calls.items(admin -> admin.topics().groups(name)), TopicGroup::group, TopicGroup::merge);
    }

    @Override
    public TopicView create(String name, Change change) {
        TopicView created = topics.put(admin -> admin.topics().create(name, change));
        return isDeadLetterRetention(name, change) ? putEverywhere(name, change) : changed(created);
    }

    @Override
    public TopicView createWithTotal(String name, int partitions, Change change) {
        return changed(topics.put(admin -> admin.topics().createWithTotal(name, partitions, change)));
    }

    @Override
    public TopicView createWithMap(String name, int partitions, String map) {
        return changed(topics.put(admin -> admin.topics().createWithMap(name, partitions, map)));
    }

    @Override
    public String partitionMap(String name) {
        return calls.metadata().topics().partitionMap(name);
    }

    @Override
    public TopicView growToTotal(String name, int partitions) {
        return resized(calls.metadata().topics().growToTotal(name, partitions));
    }

    @Override
    public TopicView putWithTotal(String name, int partitions, Change change) {
        return resized(topics.put(admin -> admin.topics().putWithTotal(name, partitions, change)));
    }

    private TopicView resized(TopicView topic) {
        if (calls.deferred() == null) {
            // The settings do not show a shard's lag if the most queues in a shard stay the same.
            calls.push().definitions(List.of(topic.name()), ShardCalls.copying(calls.shards()));
        }
        return changed(topic);
    }

    @Override
    public TopicView put(String name, Change change) {
        return isDeadLetterRetention(name, change)
                ? putEverywhere(name, change)
                : changed(topics.put(admin -> admin.topics().put(name, change)));
    }

    @Override
    public TopicView update(String name, Change change) {
        return isDeadLetterRetention(name, change)
                ? putEverywhere(get(name).name(), change)
                : changed(calls.metadata().topics().update(name, change));
    }

    private static boolean isDeadLetterRetention(String name, Change change) {
        Map<String, String> attributes = change.attributes();
        return Names.isDeadLetterTopic(name)
                && attributes != null
                && attributes.keySet().stream().anyMatch(TopicRetention::isAttribute);
    }

    /**
     * Applies the change to every shard. This is needed for dead-letter topics, whose settings are not copied between
     * shards. Each shard needs the retention setting before it stores its first dead letter.
     */
    private TopicView putEverywhere(String name, Change change) {
        Change whole = new Change(
                Objects.requireNonNullElse(change.partitions(), 1),
                change.type(),
                change.compacted(),
                change.readable(),
                change.writable(),
                change.attributes());
        return calls.broadcast(admin -> admin.topics().put(name, whole), TopicView::merge);
    }

    @Override
    public TopicView delete(String name) {
        TopicView before = get(name);
        var _ = remove(name);
        return before;
    }

    @Override
    public TopicView deleteWithin(String name, long messagesMax) {
        calls.requireReachable(calls.shards());
        var deletion = new BoundedDeletion(name, messagesMax);
        return Names.isShardedTopic(name)
                ? deletion.closeAndApply(this, new AllTimers(calls), () -> Plans.requireNoneMissing(calls.missing()))
                : deleteInEachShard(deletion);
    }

    /** Each shard has a retry or dead-letter topic of its own, and checks its share of the bound when it deletes it. */
    private TopicView deleteInEachShard(BoundedDeletion deletion) {
        String name = deletion.topic();
        List<ShardCalls.Part<TopicView>> parts =
                calls.complete(admin -> admin.topics().get(name));
        List<ShardHandle> owners = parts.stream().map(ShardCalls.Part::shard).toList();
        long[] counts = new long[calls.shards().size()];
        for (ShardHandle shard : owners) {
            counts[shard.number()] =
                    deletion.count(calls.of(shard).topics(), calls.of(shard).timers());
        }
        long total = LongStream.of(counts).sum();
        deletion.require(total);
        long spare = (deletion.messagesMax() - total) / owners.size();
        return calls.broadcast(
                        owners, (shard, admin) -> admin.topics().deleteWithin(name, counts[shard.number()] + spare))
                .reduce(TopicView::merge)
                .orElse(parts.getFirst().value());
    }

    @Override
    public boolean remove(String name) {
        return Names.isShardedTopic(name)
                ? topics.remove(
                        admin -> admin.topics().remove(name),
                        admin -> admin.topics().settings(name))
                : calls.broadcast(admin -> admin.topics().remove(name), Boolean::logicalOr);
    }

    @Override
    public long purge(String name) {
        return calls.broadcast(admin -> admin.topics().purge(name), Long::sum);
    }

    @Override
    public long purgeWithin(String name, List<NumberedOffset> ends) {
        return calls.broadcast(admin -> admin.topics().purgeWithin(name, ends), Long::sum);
    }

    @Override
    public long countGaps(String name, List<NumberedOffset> ends) {
        return calls.merged(admin -> admin.topics().countGaps(name, ends), Long::sum);
    }

    @Override
    public long countOlder(String name, long ageMs) {
        return calls.merged(admin -> admin.topics().countOlder(name, ageMs), Long::sum);
    }

    @Override
    public long purgeBefore(String name, int partition, long offset) {
        throw calls.shardRequired();
    }

    @Override
    public List<Long> purgePartitions(String name, List<Integer> partitions, List<Long> offsets) {
        throw calls.shardRequired();
    }

    @Override
    public Settings settings(String name) {
        return calls.merged(admin -> admin.topics().settings(name), (first, other) -> first);
    }

    @Override
    public List<Settings> allSettings() {
        return Merges.byKey(
                calls.items(admin -> admin.topics().allSettings()), Settings::name, (first, other) -> first);
    }

    @Override
    public void replace(Settings settings) {
        boolean _ = topics.put(admin -> {
            admin.topics().replace(settings);
            return true;
        });
        awaitReplication(settings.name());
    }

    private TopicView changed(TopicView topic) {
        return topics.changed(
                topic,
                admin -> admin.topics().settings(topic.name()),
                admin -> admin.topics().get(topic.name()));
    }

    private void awaitReplication(String name) {
        boolean _ = topics.awaitReplication(name, admin -> admin.topics().settings(name));
    }
}
