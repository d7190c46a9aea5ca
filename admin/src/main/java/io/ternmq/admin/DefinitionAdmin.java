package io.ternmq.admin;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All topics, groups, schedules and alerts as one document, without secrets. */
public interface DefinitionAdmin {
    int VERSION = 1;

    /** Each list of the result is sorted by name. */
    Document export();

    /**
     * Creates or updates everything in the document. Validates it before changing anything. A null component of a topic
     * or group keeps its current value, and so does an attribute that is not named; an empty value removes one.
     * A group or schedule that exists is neither paused nor resumed.
     */
    @Audited(value = "definitions import", parameters = "subject")
    Imported load(Document document);

    /** Throws if {@link #load} would reject one of the topics, groups or schedules. Changes nothing. */
    void check(Document document);

    record Document(
            int version,
            List<TopicDefinition> topics,
            List<GroupDefinition> groups,
            List<ScheduleAdmin.Schedule> schedules,
            List<AlertAdmin.ChannelChange> alertChannels,
            List<AlertRule> alertRules) {
        /** Throws {@link AdminException} for an unknown version, or a name that is missing or repeated. */
        public void check() {
            if (version != VERSION) {
                throw AdminException.invalid("version: " + version + " (expected: " + VERSION + ")");
            }
            requireNames("topics", topics, TopicDefinition::name);
            requireNames("groups", groups, GroupDefinition::name);
            requireNames("schedules", schedules, ScheduleAdmin.Schedule::name);
            requireNames("alert channels", alertChannels, AlertAdmin.ChannelChange::name);
            requireNames("alert rules", alertRules, AlertRule::name);
        }

        /** Names the entries, for the audit log. */
        @Override
        public String toString() {
            return Stream.of(
                            topics.stream().map(each -> "topic " + each.name()),
                            groups.stream().map(each -> "group " + each.name()),
                            schedules.stream().map(each -> "schedule " + each.name()),
                            alertChannels.stream().map(each -> "alert channel " + each.name()),
                            alertRules.stream().map(each -> "alert rule " + each.name()))
                    .flatMap(names -> names)
                    .collect(Collectors.joining(", "));
        }

        private static <T> void requireNames(String list, List<T> entries, Function<T, @Nullable String> nameOf) {
            Set<String> seen = new HashSet<>();
            for (T entry : entries) {
                String name = nameOf.apply(entry);
                if (name == null) {
                    throw AdminException.invalid("name: missing (expected: a name for each of the " + list + ")");
                }
                if (!seen.add(name)) {
                    throw AdminException.invalid("name: " + name + " twice (expected: each of the " + list + " once)");
                }
            }
        }
    }

    /**
     * @param partitions the number in each shard; defaults to 8
     * @param totalPartitions the number in all shards together, which overrides {@code partitions}
     * @param permission a bit mask of 4 (read) and 2 (write); defaults to both
     */
    record TopicDefinition(
            @Name String name,
            @Nullable Integer partitions,
            @Nullable Integer permission,
            @Nullable Map<String, String> attributes,
            @Nullable Integer totalPartitions) {
        public TopicDefinition(
                String name,
                @Nullable Integer partitions,
                @Nullable Integer permission,
                @Nullable Map<String, String> attributes) {
            this(name, partitions, permission, attributes, null);
        }
    }

    /**
     * A group definition. For a new group, missing values take their defaults.
     *
     * @param retryDelaysMs the delay before each retry; empty for the classic delay levels, which are the default
     */
    record GroupDefinition(
            @Name(Name.Of.GROUP) String name,
            @Nullable Boolean consumeEnabled,
            @Nullable Boolean broadcastEnabled,
            @Nullable Boolean ordered,
            @Nullable Integer retriesMax,
            @Nullable List<Long> retryDelaysMs,
            @Nullable Map<String, String> attributes) {}
    /**
     * The result of an import, as counts per kind.
     *
     * @param skipped the entries and pauses that were not imported, with reasons; documents contain no secrets
     */
    record Imported(int topics, int groups, int schedules, int alertChannels, int alertRules, List<String> skipped) {}
}
