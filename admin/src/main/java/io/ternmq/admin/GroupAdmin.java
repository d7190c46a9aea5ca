package io.ternmq.admin;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Consumer groups. An operation on a group that does not exist throws, unless it says otherwise. */
public interface GroupAdmin {
    /** @param text a case-insensitive substring of the name; empty for all */
    @Requires(Role.APPLICATION)
    Page<GroupView> list(@Name(Name.Of.GROUP) String text, Sort sort, Page.Request page);

    /** Returns the group with its offsets per partition. */
    @Requires(Role.APPLICATION)
    GroupView get(@Name(Name.Of.GROUP) String name);

    /** Returns what the group is owed, sorted by topic. Leaves out the topics in which it is owed nothing. */
    @Requires(Role.APPLICATION)
    List<Owed> owed(@Name(Name.Of.GROUP) String name);

    /** Returns the group's open canary lanes, sorted by topic and name. */
    @Requires(Role.APPLICATION)
    List<LaneView> lanes(@Name(Name.Of.GROUP) String name);

    @Audited("group set")
    @Requires(Role.APPLICATION)
    GroupView put(@Name(Name.Of.GROUP) String name, Change change);

    /**
     * Pauses a group. Once this has returned, no member gets a new message. Members stay connected, and can settle the
     * messages that they hold. Replaces the end of an earlier pause.
     *
     * @param durationMs after which the group resumes by itself, at most a year; null to wait for {@link #resume}
     */
    @Audited(
            value = "group pause",
            parameters = {"subject", "duration ms"})
    @Requires(Role.APPLICATION)
    GroupView pause(@Name(Name.Of.GROUP) String name, @Nullable Long durationMs);

    /** Ends a group's pause, if it has one. */
    @Audited("group resume")
    @Requires(Role.APPLICATION)
    GroupView resume(@Name(Name.Of.GROUP) String name);

    /** Deletes a group and its offsets, but not its dead letters, and returns its last state. */
    @Audited(value = "group delete", result = "*")
    @Requires(Role.APPLICATION)
    GroupView delete(@Name(Name.Of.GROUP) String name);

    /**
     * Returns since when groups have been unused, sorted by name. Also starts that time for those that are unused now.
     *
     * @param name selects one group, which need not exist; null for all
     */
    @Requires(Role.APPLICATION)
    List<Use> use(@Name(Name.Of.GROUP) @Nullable String name);

    /**
     * Like {@link #delete}, but throws with the code {@link AdminException#IN_USE} if the group may have been used after
     * the given time.
     *
     * @param unusedSince as {@link #use} has returned it
     */
    @Audited(
            value = "group delete",
            parameters = {"subject", "unused since"},
            result = "*")
    @Requires(Role.APPLICATION)
    GroupView deleteUnused(@Name(Name.Of.GROUP) String name, Instant unusedSince);

    /** Deletes a group, and returns whether it existed. */
    @Audited(
            value = "group delete",
            parameters = {"subject", "withOffsets"})
    @Requires(Role.APPLICATION)
    boolean remove(@Name(Name.Of.GROUP) String name, boolean withOffsets);

    /**
     * Deletes a group's offsets and leases in one topic, so that the topic no longer keeps messages for it. Throws if
     * the group does not consume the topic, {@link #isSubscribed} to it, or is declared for it.
     *
     * @return the number of messages that the group had not consumed
     */
    @Audited(
            value = "group remove-topic",
            parameters = {"subject", "topic"},
            result = "unconsumed")
    @Requires(Role.APPLICATION)
    long removeTopic(@Name(Name.Of.GROUP) String name, @Name String topic);

    /** Returns whether a connected member of the group subscribes to the topic; false for an unknown group. */
    @Requires(Role.APPLICATION)
    boolean isSubscribed(@Name(Name.Of.GROUP) String name, @Name String topic);

    @Requires(Role.APPLICATION)
    Settings settings(@Name(Name.Of.GROUP) String name);

    /** Returns the settings of all groups, sorted by name. */
    List<Settings> allSettings();

    /** Creates a group or replaces all its settings. */
    @Audited(value = "group set", parameters = "*")
    @Requires(Role.APPLICATION)
    void replace(Settings settings);

    enum Sort {
        NAME,
        /** Highest lag first. */
        LAG
    }

    record LaneView(@Name String topic, String lane) {}

    /**
     * A group is used while it has a member, and whenever it receives or its offsets change.
     *
     * @param unusedSince no earlier than its last use; null if it is in use, or that is not known
     * @param unusedMs the time since then, by the queue's clock
     */
    record Use(@Name(Name.Of.GROUP) String group, @Nullable Instant unusedSince, long unusedMs) {

        public static Use of(String group, @Nullable Long unusedSinceMs, long nowMs) {
            return unusedSinceMs == null || unusedSinceMs > nowMs
                    ? new Use(group, null, 0)
                    : new Use(group, Instant.ofEpochMilli(unusedSinceMs), nowMs - unusedSinceMs);
        }

        /** Adds another shard. */
        public Use merge(Use other) {
            if (unusedSince == null || other.unusedSince == null) {
                return new Use(group, null, 0);
            }
            return new Use(
                    group,
                    unusedSince.isAfter(other.unusedSince) ? unusedSince : other.unusedSince,
                    Math.min(unusedMs, other.unusedMs));
        }

        public boolean isUnusedSince(Instant time) {
            return unusedSince != null && !unusedSince.isAfter(time);
        }
    }

    /**
     * A partial update of a group. A null component keeps the current or default value.
     *
     * @param retriesMax the number of redeliveries before a message is dead-lettered
     * @param attributes settings to add; an empty value removes a setting
     */
    record Change(
            @Nullable Boolean consumeEnabled,
            @Nullable Boolean broadcastEnabled,
            @Nullable Boolean ordered,
            @Nullable Integer retriesMax,
            @Nullable Backoff retryDelays,
            @Nullable Map<String, String> attributes) {
        public static final Change NONE = new Change(null, null, null, null, null, null);
    }

    /**
     * A group's settings as RocketMQ's tools know them.
     *
     * @param notifyMembers whether members are notified immediately when one joins or leaves
     */
    record Settings(
            @Name(Name.Of.GROUP) String name,
            boolean consumeEnabled,
            boolean broadcastEnabled,
            boolean ordered,
            int retryQueues,
            int retriesMax,
            boolean notifyMembers,
            Map<String, String> attributes,
            Backoff retryDelays) {}

    /**
     * The delays before retries. They are given either as a list or as exponential back-off. If neither is given,
     * RocketMQ's delay levels apply.
     *
     * @param delaysMs the list of delays, indexed as in RocketMQ: the first retry uses the third entry, and the last
     *     entry repeats
     * @param multiplier 0 unless the delays are exponential
     */
    record Backoff(@Nullable List<Long> delaysMs, long initialMs, long maxMs, long multiplier) {
        public static final Backoff CLASSIC = new Backoff(null, 0, 0, 0);

        private static final int UNUSED_DELAYS = 2;

        /** Creates a backoff from the delays before the first retry, the second retry, and so on. */
        public static Backoff of(List<Long> retryDelaysMs) {
            List<Long> unused =
                    retryDelaysMs.isEmpty() ? List.of() : Collections.nCopies(UNUSED_DELAYS, retryDelaysMs.get(0));
            return new Backoff(Merges.concat(unused, retryDelaysMs), 0, 0, 0);
        }

        @Override
        public String toString() {
            if (multiplier > 0) {
                return initialMs + ".." + maxMs + " ms, multiplier " + multiplier;
            }
            if (delaysMs == null || delaysMs.isEmpty()) {
                return "classic";
            }
            return delaysMs.subList(Math.min(UNUSED_DELAYS, delaysMs.size() - 1), delaysMs.size()) + " ms";
        }
    }
}
