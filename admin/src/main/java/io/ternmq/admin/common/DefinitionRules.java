package io.ternmq.admin.common;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.TopicAdmin;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The rules for exporting and importing topics, groups and schedules. An import skips alerts, which a server adds.
 *
 * @param checkSchedules throws unless all the schedules can be stored
 */
public record DefinitionRules(
        Storage storage,
        OwnerStorage ownerStorage,
        Supplier<List<ScheduleAdmin.Status>> schedules,
        Consumer<List<ScheduleAdmin.Schedule>> checkSchedules,
        Consumer<ScheduleAdmin.Schedule> putSchedule)
        implements DefinitionAdmin {
    private static final int READ_WRITE = 6;
    private static final Pattern NAME = Pattern.compile("[^\\p{Cc}/]{1,100}");
    private static final String NO_ALERTS = ": alerts need a server";

    /** An engine's topics and groups. */
    public interface Storage {
        /** Returns the application topics, sorted by name. */
        List<TopicDefinition> topics();

        /** Returns the groups, sorted by name. */
        List<GroupDefinition> groups();

        TopicAdmin.Purpose purpose(String topic);

        /** Throws if one of the definitions is invalid. */
        void check(List<TopicDefinition> topics, List<GroupDefinition> groups);

        /** Stores the definitions as {@link #merged} returns them, or none of them if one is rejected. */
        void put(List<TopicDefinition> topics, List<GroupDefinition> groups);

        /** See {@link DefinitionAdmin#checkCapacity}. */
        void checkCapacity(int topics, int partitions, int groups);
    }

    /** An engine's part of the operations with the same names, whose arguments have been checked. */
    public interface OwnerStorage {
        List<Owned> owners();

        void own(@Nullable String owner, List<Claim> claims);

        List<String> announce(String user, String owner, String instance, @Nullable String revision);
    }

    /** Throws unless the text can be the name of an owner, an instance or a revision. */
    public static void checkName(String field, String name) {
        if (!NAME.matcher(name).matches() || !name.equals(name.strip())) {
            throw AdminException.invalidValue(
                    field, "'" + name + "'", "1 to 100 characters, without / and without spaces around them");
        }
    }

    @Override
    public List<Owned> owners() {
        return ownerStorage.owners();
    }

    @Override
    public void own(@Nullable String owner, List<Claim> claims) {
        if (owner != null) {
            checkName("owner", owner);
        }
        claims.stream()
                .filter(claim -> claim.name().isEmpty() || claim.name().length() > NameEscaping.STORED_CHARS_MAX)
                .findFirst()
                .ifPresent(claim -> {
                    throw AdminException.invalidValue(
                            "name", claim.name().length() + " characters", "that of an entry");
                });
        ownerStorage.own(owner, claims);
    }

    @Override
    public void checkCapacity(int topics, int partitions, int groups) {
        storage.checkCapacity(topics, partitions, groups);
    }

    @Override
    public List<String> announce(String user, String owner, String instance, @Nullable String revision) {
        checkName("owner", owner);
        checkName("instance", instance);
        if (revision != null) {
            checkName("revision", revision);
        }
        return ownerStorage.announce(user, owner, instance, revision);
    }

    @Override
    public Document export() {
        return new Document(
                VERSION,
                storage.topics(),
                storage.groups(),
                schedules.get().stream().map(ScheduleAdmin.Status::schedule).toList(),
                List.of(),
                List.of());
    }

    @Override
    public void check(Document document) {
        checkBesideStorage(document);
        storage.check(document.topics(), document.groups());
    }

    private void checkBesideStorage(Document document) {
        document.check();
        checkSchedules.accept(document.schedules());
        for (TopicDefinition topic : document.topics()) {
            if (storage.purpose(topic.name()) != TopicAdmin.Purpose.NORMAL) {
                throw AdminException.invalid("topic: " + topic.name() + " (expected: an application topic)");
            }
        }
        requireOneCount(document.topics());
    }

    @Override
    public Imported load(Document document) {
        checkBesideStorage(document);
        List<String> skipped = new ArrayList<>();
        storage.put(document.topics(), keepingPauses(document.groups(), skipped));
        Map<String, ScheduleAdmin.Schedule> known = schedules.get().stream()
                .map(ScheduleAdmin.Status::schedule)
                .collect(Collectors.toMap(ScheduleAdmin.Schedule::name, schedule -> schedule));
        for (ScheduleAdmin.Schedule schedule : document.schedules()) {
            putSchedule.accept(keepingPause(schedule, known.get(schedule.name()), skipped));
        }
        document.alertChannels().forEach(channel -> skipped.add("alert channel " + channel.name() + NO_ALERTS));
        document.alertRules().forEach(rule -> skipped.add("alert rule " + rule.name() + NO_ALERTS));
        return new Imported(
                document.topics().size(),
                document.groups().size(),
                document.schedules().size(),
                0,
                0,
                skipped);
    }

    /** An export can have both counts of a topic. The total wins, so an edit of only the other one is rejected. */
    private void requireOneCount(List<TopicDefinition> topics) {
        Map<String, TopicDefinition> known =
                storage.topics().stream().collect(Collectors.toMap(TopicDefinition::name, topic -> topic));
        for (TopicDefinition topic : topics) {
            Integer inShard = topic.partitions();
            Integer total = topic.totalPartitions();
            if (inShard == null || total == null) {
                continue;
            }
            TopicDefinition current = known.get(topic.name());
            boolean isEdited = current != null
                    && total.equals(current.totalPartitions())
                    && inShard > Objects.requireNonNullElse(current.partitions(), inShard);
            if (inShard > total || isEdited) {
                throw AdminException.invalid("topic " + topic.name() + ": partitions: " + inShard
                        + " in each shard, but totalPartitions: " + total + " (expected: only one of the two)");
            }
        }
    }

    /** A pause belongs to an incident, and not to a deployment, so an import applies it only to a new group. */
    private List<GroupDefinition> keepingPauses(List<GroupDefinition> groups, List<String> skipped) {
        Map<String, GroupDefinition> known =
                storage.groups().stream().collect(Collectors.toMap(GroupDefinition::name, group -> group));
        List<GroupDefinition> kept = new ArrayList<>();
        for (GroupDefinition group : groups) {
            GroupDefinition current = known.get(group.name());
            Boolean isConsuming = group.consumeEnabled();
            if (current != null && isConsuming != null && !isConsuming.equals(current.consumeEnabled())) {
                skipped.add(stays("group " + group.name(), isConsuming));
            }
            kept.add(new GroupDefinition(
                    group.name(),
                    current == null ? isConsuming : null,
                    group.broadcastEnabled(),
                    group.ordered(),
                    group.retriesMax(),
                    group.retryDelaysMs(),
                    group.attributes()));
        }
        return kept;
    }

    private static ScheduleAdmin.Schedule keepingPause(
            ScheduleAdmin.Schedule schedule, ScheduleAdmin.@Nullable Schedule current, List<String> skipped) {
        Boolean isPaused = schedule.paused();
        if (current == null || isPaused == null) {
            return schedule;
        }
        if (isPaused != Boolean.TRUE.equals(current.paused())) {
            skipped.add(stays("schedule " + schedule.name(), !isPaused));
        }
        return schedule.keepingPause();
    }

    private static String stays(String subject, boolean isPaused) {
        return subject + ": it " + (isPaused ? "stays paused" : "keeps running")
                + ", because an import neither pauses nor resumes; its other settings are imported";
    }

    /** @param retryDelaysMs null for the classic delay levels */
    public static GroupDefinition definition(GroupAdmin.Settings group, @Nullable List<Long> retryDelaysMs) {
        return new GroupDefinition(
                group.name(),
                group.consumeEnabled(),
                group.broadcastEnabled(),
                group.ordered(),
                group.retriesMax(),
                retryDelaysMs,
                GroupPause.shown(false, group.attributes()));
    }

    /**
     * Returns the settings that an import gives a topic.
     *
     * @param existing null for a new topic
     */
    public static TopicAdmin.Settings merged(TopicDefinition topic, TopicAdmin.@Nullable Settings existing) {
        int queues = TopicAdmin.PARTITIONS_DEFAULT;
        TopicAdmin.Settings base = existing == null
                ? new TopicAdmin.Settings(topic.name(), queues, queues, READ_WRITE, false, Map.of())
                : existing;
        return new TopicAdmin.Settings(
                topic.name(),
                Objects.requireNonNullElse(topic.partitions(), base.readQueues()),
                Objects.requireNonNullElse(topic.partitions(), base.writeQueues()),
                Objects.requireNonNullElse(topic.permission(), base.permission()),
                base.ordered(),
                merged(base.attributes(), topic.attributes()));
    }

    /**
     * Returns the settings that an import gives a group.
     *
     * @param base its current settings, or else the engine's defaults
     */
    public static GroupAdmin.Settings merged(GroupDefinition group, GroupAdmin.Settings base) {
        return new GroupAdmin.Settings(
                group.name(),
                Objects.requireNonNullElse(group.consumeEnabled(), base.consumeEnabled()),
                Objects.requireNonNullElse(group.broadcastEnabled(), base.broadcastEnabled()),
                Objects.requireNonNullElse(group.ordered(), base.ordered()),
                base.retryQueues(),
                Objects.requireNonNullElse(group.retriesMax(), base.retriesMax()),
                base.notifyMembers(),
                merged(base.attributes(), group.attributes()),
                Objects.requireNonNullElse(group.retryDelays(), base.retryDelays()));
    }

    private static Map<String, String> merged(Map<String, String> current, @Nullable Map<String, String> imported) {
        Map<String, String> attributes = new TreeMap<>(current);
        if (imported != null) {
            imported.forEach((name, value) -> attributes.compute(name, (same, old) -> value.isEmpty() ? null : value));
        }
        return attributes;
    }
}
