package io.ternmq.cluster.peer;

import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Deletions;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.ShardCount;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.legacy.LegacyTopics;
import io.ternmq.shard.record.GroupPut;
import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;
import io.ternmq.shard.record.SettingPut;
import io.ternmq.shard.record.TopicPut;
import io.ternmq.shard.state.StateSnapshot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A serialized snapshot of a shard's catalog, for nodes without a replica. Layout: deleted topics, deleted groups,
 * topics, groups, settings. Each list is a count followed by its items in log encoding. A
 * marker and the level come first.
 */
public final class CatalogImage {
    /** A string takes at least 4 bytes. */
    private static final int ITEM_BYTES_MIN = Integer.BYTES;

    private static final int LEVEL_MARKER = -1;

    private final FeatureLevel level;
    private final Map<String, Long> deletedTopics;
    private final Map<String, Long> deletedGroups;
    private final List<Topic> topics;
    private final List<GroupConfig> groups;
    private final Map<SettingKey, String> settings;
    private final StateTable table = new StateTable();

    private CatalogImage(Catalog catalog) {
        this.level = catalog.featureLevel();
        this.deletedTopics = catalog.deletedTopics().after(-1);
        this.deletedGroups = catalog.deletedGroups().after(-1);
        this.topics = List.copyOf(catalog.topics());
        this.groups = List.copyOf(catalog.groups());
        this.settings = new HashMap<>(catalog.settings());
        catalog.table().forEach(table::apply);
    }

    static CatalogImage of(Catalog catalog) {
        return catalog.read(() -> new CatalogImage(catalog));
    }

    byte[] encode() {
        var out = new RecordOutput();
        out.intValue(LEVEL_MARKER).intValue(level.number());
        encode(deletedTopics, out); // deletions precede anything re-created under the same name
        encode(deletedGroups, out);
        out.intValue(topics.size());
        topics.forEach(topic -> TopicPut.of(topic).encode(out));
        out.intValue(groups.size());
        groups.forEach(group -> new GroupPut(group).encode(out));
        StateSnapshot.write(settings, table, out);
        byte[] image = new byte[out.length()];
        out.buffer().getBytes(0, image);
        return image;
    }

    private static void encode(Map<String, Long> all, RecordOutput out) {
        out.intValue(all.size());
        all.forEach((name, position) -> out.string(name).longValue(position));
    }

    /**
     * Updates a catalog to match the image. Call it inside {@link Catalog#publish}.
     *
     * @param target must have no other writer
     * @throws IllegalArgumentException if the bytes are not a valid image
     */
    public static void apply(byte[] image, Catalog target) {
        var in = new RecordInput(new UnsafeBuffer(image), 0, image.length);
        FeatureLevel level = in.trySkip(LEVEL_MARKER) ? FeatureLevel.of(in.intValue()) : FeatureLevel.OLDEST;
        target.publishFeatureLevel(level);
        applyDeletions(in, target.deletedTopics(), target::topicDeleted);
        applyDeletions(in, target.deletedGroups(), target::groupDeleted);
        List<TopicPut> topics = read(in, TopicPut::decode);
        List<GroupPut> groups = read(in, GroupPut::decode);
        List<SettingPut> settings = new ArrayList<>();
        var rows = new StateTable();
        StateSnapshot.read(in, settings::add, row -> rows.apply(row.id(), row.value()));
        Map<SettingKey, String> values = new HashMap<>();
        settings.forEach(setting -> values.put(setting.key(), setting.value()));
        target.publishShardCount(ShardCount.of(rows, values::get));
        applyTopics(topics.stream().map(new LegacyTopics(values::get)::read).toList(), target);
        applyGroups(groups, target);
        applySettings(settings, target);
        rows.forEach(target::publishState);
        target.table().forEach((id, value) -> {
            if (rows.value(id) == null) {
                target.publishState(id, null);
            }
        });
    }

    private static <T> List<T> read(RecordInput in, Function<RecordInput, T> item) {
        List<T> items = new ArrayList<>();
        for (int left = in.count(ITEM_BYTES_MIN); left > 0; left--) {
            items.add(item.apply(in));
        }
        return items;
    }

    private static void applyTopics(List<Topic> topics, Catalog target) {
        Set<String> removed = names(target.topics(), Topic::name);
        for (Topic topic : topics) {
            Topic known = target.topic(topic.name());
            if (known == null
                    || !known.config().equals(topic.config())
                    || !known.part().equals(topic.part())
                    || known.isTranslated() != topic.isTranslated()
                    || !Arrays.equals(known.reservedQueueNos(), topic.reservedQueueNos())) {
                target.publishTopic(topic.name(), topic);
            }
            removed.remove(topic.name());
        }
        removed.forEach(name -> target.publishTopic(name, null));
    }

    private static void applyGroups(List<GroupPut> groups, Catalog target) {
        Set<String> removed = names(target.groups(), GroupConfig::name);
        for (GroupPut read : groups) {
            GroupConfig group = read.config();
            if (!group.equals(target.group(group.name()))) {
                target.publishGroup(group.name(), group);
            }
            removed.remove(group.name());
        }
        removed.forEach(name -> target.publishGroup(name, null));
    }

    private static void applySettings(List<SettingPut> settings, Catalog target) {
        Set<SettingKey> removed = new HashSet<>(target.settings().keySet());
        for (SettingPut setting : settings) {
            target.publishSetting(setting.key(), setting.value());
            removed.remove(setting.key());
        }
        removed.forEach(key -> target.publishSetting(key, null));
    }

    private static void applyDeletions(RecordInput in, Deletions known, BiConsumer<String, Long> deletion) {
        Map<String, Long> all = known.after(-1);
        for (int left = in.count(ITEM_BYTES_MIN); left > 0; left--) {
            String name = in.string();
            long position = in.longValue();
            if (!Long.valueOf(position).equals(all.get(name))) {
                deletion.accept(name, position);
            }
        }
    }

    private static <T> Set<String> names(Collection<T> items, Function<T, String> name) {
        Set<String> names = new HashSet<>();
        items.forEach(item -> names.add(name.apply(item)));
        return names;
    }
}
