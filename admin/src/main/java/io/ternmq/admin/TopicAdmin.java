package io.ternmq.admin;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Topics and their partitions. An operation on a topic that does not exist throws, unless it says otherwise. */
public interface TopicAdmin {
    /** The partition count of a new topic, unless its creator names one. */
    int PARTITIONS_DEFAULT = 8;

    /** Lists the topics that the caller may view. */
    @Requires(Role.APPLICATION)
    Page<TopicView> list(Selection selection, Sort sort, Page.Request page);

    @Requires(Role.APPLICATION)
    TopicView get(@Name String name);

    @Requires(Role.APPLICATION)
    Page<PartitionView> partitions(@Name String name, Page.Request page);

    /** Returns the groups that have consumed the topic, sorted by name. */
    List<TopicGroup> groups(@Name String name);

    /** Throws if the topic exists. */
    @Audited("topic create")
    @Requires(Role.APPLICATION)
    TopicView create(@Name String name, Change change);

    /**
     * Like {@link #create}, with a number of partitions that is counted over all shards.
     *
     * @param change its partition count is ignored
     */
    @Audited(
            value = "topic create",
            parameters = {"subject", "total partitions", "*"})
    @Requires(Role.APPLICATION)
    TopicView createWithTotal(@Name String name, int partitions, Change change);

    /**
     * Creates a topic with default settings, whose partitions are numbered by a {@link #partitionMap}. Throws if the
     * topic exists, or if the map has more shards than the server.
     *
     * @param partitions counted over all shards
     */
    @Audited(
            value = "topic create",
            parameters = {"subject", "total partitions", "partition map"})
    @Requires(Role.APPLICATION)
    default TopicView createWithMap(@Name String name, int partitions, String map) {
        throw AdminException.unsupported("a partition map");
    }

    /** Returns the shard of each partition, such as {@code [0,1,0]}, or an equal formula, such as {@code 2x8,3}. */
    @Requires(Role.APPLICATION)
    default String partitionMap(@Name String name) {
        throw AdminException.unsupported("a partition map");
    }

    /** Adds partitions, up to a number that is counted over all shards. Throws if that number is not possible. */
    @Audited(
            value = "topic set",
            parameters = {"subject", "total partitions"})
    @Requires(Role.APPLICATION)
    TopicView growToTotal(@Name String name, int partitions);

    /**
     * Like {@link #put}, with a number of partitions that is counted over all shards. A lower number than the topic has
     * retires partitions, and must be what one limit for each shard leaves.
     *
     * @param change its partition count is ignored
     */
    @Audited(
            value = "topic set",
            parameters = {"subject", "total partitions", "*"})
    @Requires(Role.APPLICATION)
    default TopicView putWithTotal(@Name String name, int partitions, Change change) {
        throw AdminException.unsupported("a total of partitions");
    }

    @Audited("topic set")
    @Requires(Role.APPLICATION)
    TopicView put(@Name String name, Change change);

    @Audited("topic set")
    @Requires(Role.APPLICATION)
    TopicView update(@Name String name, Change change);

    /** Deletes a topic with its messages and committed offsets, and returns its last state. */
    @Audited(value = "topic delete", result = "*")
    @Requires(Role.APPLICATION)
    TopicView delete(@Name String name);

    /**
     * Like {@link #delete}, but throws if the topic has more messages. None can arrive between the count and the
     * deletion.
     *
     * @param messagesMax the stored and the delayed messages together
     */
    @Audited(
            value = "topic delete",
            parameters = {"subject", "messages max"},
            result = "*")
    TopicView deleteWithin(@Name String name, long messagesMax);

    /** Like {@link #delete}, but returns whether the topic existed. */
    @Audited("topic delete")
    @Requires(Role.APPLICATION)
    boolean remove(@Name String name);

    /**
     * Deletes a topic's stored messages and returns their number. The topic, its offsets, its delayed messages and its
     * groups' retry topics and dead letters stay.
     */
    @Audited(value = "topic purge", result = "purged")
    @Requires(Role.APPLICATION)
    long purge(@Name String name);

    /**
     * Like {@link #purge}, for only the messages before these offsets, so that later ones stay. A partition without an
     * offset stays as it is.
     */
    @Audited(
            value = "topic purge",
            parameters = {"subject", "before"},
            result = "purged")
    @Requires(Role.APPLICATION)
    long purgeWithin(@Name String name, List<NumberedOffset> ends);

    /**
     * Returns how many retained offsets before these ends have no message, because of transactions or compaction. In a
     * very large topic, it counts only the oldest.
     */
    @Requires(Role.APPLICATION)
    long countGaps(@Name String name, List<NumberedOffset> ends);

    /** Returns the number of retained messages that were stored more than this many milliseconds ago. */
    @Requires(Role.APPLICATION)
    long countOlder(@Name String name, long ageMs);

    /**
     * Deletes the messages of one shard's partition before an offset, and returns the partition's first offset.
     *
     * @param offset at most the end of the partition, for which -1 stands too
     */
    @Audited(
            value = "topic purge",
            parameters = {"subject", "partition", "before offset"})
    @Requires(Role.APPLICATION)
    long purgeBefore(@Name String name, int partition, long offset);

    /**
     * Like {@link #purgeBefore} for several partitions of one shard, in one write. If any partition or offset is invalid,
     * nothing is deleted.
     *
     * @param partitions without repeats
     * @param offsets one for each partition
     * @return the first offset of each partition
     */
    @Audited(
            value = "topic purge",
            parameters = {"subject", "partition", "before offset"})
    @Requires(Role.APPLICATION)
    List<Long> purgePartitions(@Name String name, List<Integer> partitions, List<Long> offsets);

    @Requires(Role.APPLICATION)
    Settings settings(@Name String name);

    /** Returns the settings of all topics, including internal ones, sorted by name. */
    List<Settings> allSettings();

    /** Creates a topic or replaces all its settings. */
    @Audited(value = "topic set", parameters = "*")
    @Requires(Role.APPLICATION)
    void replace(Settings settings);

    enum Purpose {
        NORMAL,
        RETRY,
        DEAD_LETTERS,
        SYSTEM
    }

    /**
     * @param text a case-insensitive substring of the name; empty for all
     * @param all whether to include retry, dead-letter and internal topics
     */
    record Selection(@Name String text, boolean all) {}

    enum Sort {
        NAME,
        /** Highest current send rate first. */
        RATE,
        /** Most retained messages first. */
        MESSAGES,
        /** Highest lag first. */
        WAITING
    }

    /**
     * A partial update of a topic. A null component keeps the current or default value.
     *
     * @param partitions the number in each shard
     * @param type the only message type to accept: normal, fifo, delay, transaction or priority; "any" for all
     * @param compacted whether the newest message of each key is retained
     * @param attributes settings to add; an empty value removes a setting
     */
    record Change(
            @Nullable Integer partitions,
            @Nullable String type,
            @Nullable Boolean compacted,
            @Nullable Boolean readable,
            @Nullable Boolean writable,
            @Nullable Map<String, String> attributes) {
        public static final Change NONE = new Change(null, null, null, null, null, null);

        public Change withPartitions(int count) {
            return new Change(count, type, compacted, readable, writable, attributes);
        }
    }

    /**
     * A topic's settings as RocketMQ's tools know them.
     *
     * @param readQueues the readable partitions in each shard
     * @param writeQueues the writable partitions in each shard
     * @param permission a bit mask of 4 (read), 2 (write) and 1 (inherit)
     * @param ordered has no effect; it is only stored and reported
     */
    record Settings(
            @Name String name,
            int readQueues,
            int writeQueues,
            int permission,
            boolean ordered,
            Map<String, String> attributes) {}

    /**
     * @param members the number of connected consumers
     * @param lagSeconds the age of the oldest unconsumed message; 0 if there is no lag
     */
    record TopicGroup(@Name(Name.Of.GROUP) String group, int members, long lagMessages, long lagSeconds) {
        public TopicGroup merge(TopicGroup other) {
            return new TopicGroup(
                    group,
                    Math.max(members, other.members),
                    lagMessages + other.lagMessages,
                    Math.max(lagSeconds, other.lagSeconds));
        }
    }
}
