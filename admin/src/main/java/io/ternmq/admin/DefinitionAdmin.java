package io.ternmq.admin;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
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

    /** Throws if {@link #load} would reject one of the topics, groups or schedules, or skip a rule for its metric.
     * Changes nothing. */
    void check(Document document);

    /**
     * Returns the entries that have an owner, as far as the caller may see them. An entry loses its owner when it is
     * deleted.
     */
    @Requires(Role.ADMIN)
    List<Owned> owners();

    /**
     * Gives entries an owner. Needs the right to change each. Throws if one has got an owner that its claim does not
     * name, and ignores a topic, group or schedule that does not exist.
     *
     * @param owner null to leave them without one
     */
    @Audited(
            value = "definitions own",
            parameters = {"subject", "what"})
    @Requires(Role.ADMIN)
    void own(@Nullable String owner, List<Claim> claims);

    /** Throws unless the caller has the right that the command for each of these changes needs. Changes nothing. */
    @Requires(Role.ADMIN)
    default void authorize(List<Intent> changes) {}

    /**
     * Throws if the queue has no room for so many more. Changes nothing.
     *
     * @param partitions counted over all shards
     */
    void checkCapacity(int topics, int partitions, int groups);

    /**
     * Records, for two minutes, that an instance of an application runs with a revision of its definitions. Returns the
     * revisions of the owner's running instances, in the order in which they were first announced.
     *
     * @param user a server replaces it with the caller's name. Each user has its own instances, so that no team can delay
     *     another's deployment
     * @param revision null if the instance stops
     */
    @Requires(Role.OPERATOR)
    List<String> announce(String user, String owner, String instance, @Nullable String revision);

    /** The kinds of entries, in the order in which they are stored. */
    enum Kind {
        GROUP,
        TOPIC,
        SCHEDULE,
        ALERT_CHANNEL,
        ALERT_RULE,
        USER,
        QUOTA;

        /** Returns a name such as {@code alert rule}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }

        /** Returns a name as {@link NameEscaping} stores it, which is the form in the records below. */
        public String stored(String name) {
            return switch (this) {
                case TOPIC -> NameEscaping.escape(name);
                case GROUP -> NameEscaping.escapeGroup(name);
                default -> name;
            };
        }

        /** Returns a name in either form as an export has it. */
        public String shown(String name) {
            return switch (this) {
                case TOPIC -> NameEscaping.unescape(stored(name));
                case GROUP -> NameEscaping.unescapeGroup(stored(name));
                default -> name;
            };
        }
    }

    enum Action {
        CREATE,
        UPDATE,
        DELETE
    }

    record Owned(Kind kind, String name, String owner) {}

    /** @param previous the owner from whom the entry is taken; null for none */
    record Claim(Kind kind, String name, @Nullable String previous) {
        public boolean isFree(@Nullable String current, @Nullable String owner) {
            return current == null || current.equals(previous) || current.equals(owner);
        }

        /** Throws unless the entry, which now has the current owner, may get the new one. */
        public void requireFree(@Nullable String current, @Nullable String owner) {
            if (!isFree(current, owner)) {
                throw AdminException.invalid(this + ": owner: " + current
                        + ", since the plan was made (expected: no other run at the same time)");
            }
        }

        @Override
        public String toString() {
            return kind.label() + " " + kind.shown(name);
        }
    }

    /** @param topics those that a group is declared for, or the one that a schedule sends to */
    record Intent(Action action, Kind kind, String name, List<String> topics) {}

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
            @Nullable Map<String, String> attributes) {

        /** Returns null if the delays are left out. */
        public GroupAdmin.@Nullable Backoff retryDelays() {
            if (retryDelaysMs == null) {
                return null;
            }
            return retryDelaysMs.isEmpty() ? GroupAdmin.Backoff.CLASSIC : GroupAdmin.Backoff.of(retryDelaysMs);
        }
    }
    /**
     * The result of an import, as counts per kind.
     *
     * @param skipped the entries and pauses that were not imported, with reasons; documents contain no secrets
     */
    record Imported(int topics, int groups, int schedules, int alertChannels, int alertRules, List<String> skipped) {}
}
