package io.ternmq.cli.copy;

import io.ternmq.Partition;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.admin.common.FairAttributes;
import io.ternmq.protocol.attribute.TopicSetting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Copies topic settings, groups and schedules. Reports each setting that the target cannot take. */
final class DefinitionCopy {
    private static final String TYPE = TopicSetting.MESSAGE_TYPE.key();

    private final CopyEndpoint to;
    private final Consumer<String> notices;
    /**
     * Maps each topic to a change that removes the settings which an earlier run copied. The change is applied before
     * this run first writes to the topic.
     */
    private final Map<String, TopicAdmin.Change> unsets = new HashMap<>();

    DefinitionCopy(CopyEndpoint to, Consumer<String> notices) {
        this.to = to;
        this.notices = notices;
    }

    private static Map<String, String> attributes(@Nullable Map<String, String> attributes) {
        return Objects.requireNonNullElse(attributes, Map.of());
    }

    static PartitionLayout.Kind kindOf(String topic, TopicAdmin.Change settings) {
        return GroupTopics.contains(topic)
                ? PartitionLayout.Kind.SINGLE
                : "PRIORITY".equalsIgnoreCase(attributes(settings.attributes()).get(TYPE))
                        ? PartitionLayout.Kind.PRIORITIES
                        : PartitionLayout.Kind.KEYED;
    }

    static boolean isCompacted(TopicAdmin.Change settings) {
        return attributes(settings.attributes())
                .getOrDefault(TopicSetting.CLEANUP_POLICY.key(), "")
                .toLowerCase(Locale.ROOT)
                .contains("compact");
    }

    /**
     * Records the settings that an earlier run copied, so that they can be cleared before this run writes to the topic.
     */
    void planUnset(TopicView existing, TopicAdmin.Change settings) {
        Map<String, String> removed = new HashMap<>(existing.attributes());
        removed.keySet().retainAll(attributes(settings.attributes()).keySet());
        removed.replaceAll((name, value) -> "");
        if (!removed.isEmpty() || !existing.writable()) {
            unsets.put(
                    existing.name(),
                    new TopicAdmin.Change(null, null, null, null, existing.writable() ? null : true, removed));
        }
    }

    /** Clears the settings that {@link #planUnset} recorded. Later calls do nothing. */
    void unset(String topic) {
        TopicAdmin.Change change = unsets.get(topic);
        if (change != null) {
            put(topic, change);
            unsets.remove(topic);
        }
    }

    private void put(String topic, TopicAdmin.Change change) {
        TopicView _ = to.admin(admin -> admin.topics().put(topic, change));
    }

    void set(String topic, TopicAdmin.Change settings) {
        List<TopicAdmin.Change> changes = new ArrayList<>();
        Map<String, String> attributes = attributes(settings.attributes());
        if (!attributes.isEmpty() && !trySetTogether(topic, attributes)) {
            // The retention is copied under its own names, and only if it has an effect.
            new TreeMap<>(attributes).forEach((name, value) -> {
                if (!name.equals("retention.ms") && !name.equals("retention.bytes")) {
                    changes.add(new TopicAdmin.Change(null, null, null, null, null, Map.of(name, value)));
                }
            });
        }
        if (Boolean.FALSE.equals(settings.writable())) {
            changes.add(new TopicAdmin.Change(null, null, null, null, false, null));
        } else if (unsets.containsKey(topic) && unsets.get(topic).writable() != null) {
            changes.add(new TopicAdmin.Change(null, null, null, null, true, null));
        }
        changes.forEach(change -> attempt("topic", topic, () -> put(topic, change)));
    }

    /** One setting alone could delete what another keeps, such as a retention time without the policy compact. */
    private boolean trySetTogether(String topic, Map<String, String> attributes) {
        try {
            put(topic, new TopicAdmin.Change(null, null, null, null, null, attributes));
            return true;
        } catch (AdminException rejected) {
            if (rejected.kind() != AdminException.Kind.INVALID) {
                throw rejected;
            }
            return false;
        }
    }

    /** A topic that a producer has created again has the defaults, such as a shorter retention. */
    void reportDifferences(String topic, TopicAdmin.Change source, TopicAdmin.Change target) {
        new TreeMap<>(attributes(source.attributes())).forEach((name, value) -> {
            String actual = attributes(target.attributes()).getOrDefault(name, "not set");
            if (!actual.equals(value)) {
                notices.accept("topic '" + NameEscaping.unescape(topic) + "' keeps its own settings: " + name + " is "
                        + actual + ", but was " + value + " in the source; change it with 'tern topic set'");
            }
        });
    }

    /** Copies only the retention settings, because not every engine supports other settings on a dead-letter topic. */
    void setRetention(String topic, TopicAdmin.Change settings) {
        Map<String, String> retention = new HashMap<>(attributes(settings.attributes()));
        retention.keySet().removeIf(name -> !name.startsWith("retention."));
        set(topic, new TopicAdmin.Change(null, null, null, null, null, retention));
    }

    void set(String group, GroupAdmin.Change all) {
        try {
            put(group, all);
        } catch (AdminException rejected) {
            if (rejected.kind() != AdminException.Kind.INVALID) {
                throw rejected;
            }
            put(group, GroupAdmin.Change.NONE);
            List<GroupAdmin.Change> changes = new ArrayList<>(List.of(
                    new GroupAdmin.Change(all.consumeEnabled(), null, null, null, null, null),
                    new GroupAdmin.Change(null, all.broadcastEnabled(), null, null, null, null),
                    new GroupAdmin.Change(null, null, all.ordered(), null, null, null),
                    new GroupAdmin.Change(null, null, null, all.retriesMax(), null, null),
                    new GroupAdmin.Change(null, null, null, null, all.retryDelays(), null)));
            Map<String, String> fair = new HashMap<>(); // a limit is valid only together with the header
            attributes(all.attributes()).forEach((name, value) -> {
                if (FairAttributes.includes(name)) {
                    fair.put(name, value);
                } else {
                    changes.add(new GroupAdmin.Change(null, null, null, null, null, Map.of(name, value)));
                }
            });
            changes.add(new GroupAdmin.Change(null, null, null, null, null, fair));
            changes.forEach(change -> attempt("group", group, () -> put(group, change)));
        }
    }

    private void put(String group, GroupAdmin.Change change) {
        GroupView _ = to.admin(admin -> admin.groups().put(group, change));
    }

    private void attempt(String kind, String name, Runnable change) {
        try {
            change.run();
        } catch (AdminException rejected) {
            if (rejected.kind() != AdminException.Kind.INVALID) {
                throw rejected;
            }
            notices.accept(
                    kind + " '" + NameEscaping.unescape(name) + "': a setting is not copied: " + rejected.detail());
        }
    }

    /**
     * Commits a group's offsets, unless the target's offsets are already higher.
     *
     * @return the number of partitions that have these offsets afterwards
     */
    long commit(String group, Map<Partition, Long> offsets) {
        Map<Partition, Long> ahead = new HashMap<>(offsets);
        ahead.entrySet().removeIf(offset -> committed(group, offset.getKey()) >= offset.getValue());
        if (!ahead.isEmpty()) {
            to.await(to.engine().commit(group, ahead));
            if (!to.isDatabase()) {
                // A server persists a plain commit up to a second later. To make the offsets durable now, copy the
                // group's offsets onto themselves.
                ahead.keySet().stream()
                        .map(Partition::topic)
                        .distinct()
                        .forEach(topic -> to.engine().serverAdmin().offsets().copy(group, group, topic));
            }
        }
        return offsets.entrySet().stream()
                .filter(offset -> committed(group, offset.getKey()) == offset.getValue())
                .count();
    }

    private long committed(String group, Partition partition) {
        return to.committed(group, partition).orElse(-1);
    }

    /** @param mayStart false to count the schedules without creating them */
    CopyCount put(List<ScheduleAdmin.Schedule> schedules, boolean mayStart) {
        if (mayStart) {
            schedules.forEach(schedule -> to.admin(admin -> admin.schedules().put(schedule)));
            notices.accept("schedules start with their next run; send one that fell due during the cut-over with"
                    + " 'tern schedule run NAME'");
        }
        Set<String> names = new HashSet<>();
        schedules.forEach(schedule -> names.add(schedule.name()));
        return new CopyCount(
                "schedules",
                "",
                names.size(),
                to.admin(admin -> admin.schedules().list()).stream()
                        .filter(status -> names.contains(status.schedule().name()))
                        .count());
    }
}
