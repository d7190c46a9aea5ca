package io.ternmq.admin;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Inspects and changes the offsets of groups. If there are several shards, an operation that names a partition must be
 * addressed to a single shard.
 */
public interface OffsetAdmin {
    /** Returns the effect that {@link #reset} would have. */
    @Requires(Role.APPLICATION)
    Reset preview(@Name(Name.Of.GROUP) String group, Target target);

    /**
     * Resets a group's offsets and notifies its members. Throws if pull consumers are connected, because they would
     * ignore the reset.
     */
    @Audited("group reset")
    @Requires(Role.APPLICATION)
    Reset reset(@Name(Name.Of.GROUP) String group, Target target);

    /**
     * Like {@link #reset}, but also works while pull consumers are connected.
     *
     * @param maySkip whether offsets may move forward; if false, a partition whose offset would move forward stays
     *     unchanged
     */
    @Audited(
            value = "group reset",
            parameters = {"subject", "*", "maySkip"})
    @Requires(Role.APPLICATION)
    Reset forceReset(@Name(Name.Of.GROUP) String group, Target target, boolean maySkip);

    /**
     * Copies another group's offsets to a group. Partitions without a source offset stay unchanged.
     *
     * @param topic null for all
     */
    @Audited(
            value = "group copy",
            parameters = {"subject", "source", "topic"})
    void copy(@Name(Name.Of.GROUP) String group, @Name(Name.Of.GROUP) String source, @Name @Nullable String topic);

    /** Returns the group's leased messages, oldest first. */
    List<Given> inFlight(@Name(Name.Of.GROUP) String group, int countMax);

    /** Like {@link #inFlight}, for only these topics. */
    List<Given> inFlightIn(@Name(Name.Of.GROUP) String group, @Name List<String> topics, int countMax);

    /** Returns the ordering keys whose messages wait for a delivered one, longest backlog first. */
    List<BlockedKeyView> blockedKeys(@Name(Name.Of.GROUP) String group, int countMax);

    /** Like {@link #blockedKeys}, for only these topics. */
    List<BlockedKeyView> blockedKeysIn(@Name(Name.Of.GROUP) String group, @Name List<String> topics, int countMax);

    /**
     * Returns the fair keys with the largest lag, followed by those without lag that have settings of their own. The
     * list is empty if the group is not fair.
     */
    List<FairKeyView> fairKeys(@Name(Name.Of.GROUP) String group, int countMax);

    /** Returns what a group has acknowledged in a partition beyond its committed offset. */
    Checkpoint checkpoint(@Name(Name.Of.GROUP) String group, @Name String topic, int partition);

    /**
     * Counts the offsets in a range that compaction or a Kafka transaction has left without a message. Corrupt and
     * expired messages are not counted.
     *
     * @param to exclusive
     */
    default long removedCount(@Name String topic, int partition, long from, long to) {
        throw AdminException.unsupported("counting removed messages");
    }

    /** Returns the topics of a single shard in which an open Kafka transaction holds back messages. */
    @Name
    default List<String> heldBackTopics() {
        throw AdminException.unsupported("a Kafka transaction");
    }

    /**
     * Makes a group skip a poison message. The message must be in flight (leased to a consumer), or be the group's next
     * message in its partition. The message stays in its topic.
     */
    @Audited(
            value = "group skip",
            parameters = {"subject", "topic", "partition", "offset"})
    void skip(@Name(Name.Of.GROUP) String group, @Name String topic, int partition, long offset);

    enum Edge {
        /** The oldest retained message. */
        EARLIEST,
        /** After the newest message. */
        LATEST
    }

    /**
     * The target of a reset. Exactly one of edge, time and offset must be given.
     *
     * @param partition null for all
     * @param time resets to the first message stored at or after this time
     * @param offset requires a partition
     */
    record Target(
            @Name String topic,
            @Nullable Integer partition,
            @Nullable Edge edge,
            @Nullable Instant time,
            @Nullable Long offset) {
        public Target {
            long targetCount = Stream.<@Nullable Object>of(edge, time, offset)
                    .filter(Objects::nonNull)
                    .count();
            if (targetCount != 1) {
                throw AdminException.invalid("to, time, offset: " + targetCount + " of them (expected: exactly one)");
            }
            if (offset != null && partition == null) {
                throw AdminException.invalid("partition: none (expected: one, since there is an offset)");
            }
        }
    }

    /**
     * @param again the number of consumed messages that will be redelivered
     * @param skipped the number of waiting messages that will be skipped
     * @param isDone false for a preview
     */
    record Reset(
            @Name(Name.Of.GROUP) String group,
            @Name String topic,
            long again,
            long skipped,
            boolean isDone,
            List<PartitionReset> partitions) {
        public Reset merge(Reset other) {
            return new Reset(
                    group,
                    topic,
                    again + other.again,
                    skipped + other.skipped,
                    isDone,
                    Merges.concat(partitions, other.partitions));
        }
    }

    /** @param from the previous committed offset; null if there was none */
    record PartitionReset(
            int partition,
            @Nullable Long from,
            long to,
            @Nullable String broker,
            @Nullable Integer partitionNumber) implements InPartition {}

    /**
     * Every message before {@code next} is acknowledged, except the pending ones. Without pending messages only the
     * committed offset counts.
     *
     * @param pending in ascending order
     */
    record Checkpoint(long next, List<Unacknowledged> pending) {}

    /**
     * @param keepsPlace whether the message is not just a failed or leased one: it was never delivered, is delivered
     *     in order, or is being dead-lettered
     * @param dueMs the time of its retry in epoch milliseconds; 0 if it waits for none
     */
    record Unacknowledged(long offset, boolean keepsPlace, long dueMs) {}

    enum LeaseState {
        /** A consumer is processing it. */
        HELD,
        /** Handling the message failed. The message is redelivered later. */
        DELAYED,
        /** Available for redelivery. */
        READY,
        /**
         * The message's lease is about to end. Either the message is being dead-lettered, or the lease will end
         * together with the leases of earlier messages that have the same ordering key.
         */
        ENDING
    }

    /**
     * A delivered but unacknowledged message.
     *
     * @param since the time of the last delivery, which extending the lease does not change; null if that was before a
     *     restart, and in a database
     * @param until when it becomes visible again, while it is held or delayed
     * @param holder host and port of the last consumer; null if the delivery was before a restart
     */
    record Given(
            @Name String topic,
            int partition,
            long offset,
            int attempts,
            LeaseState standing,
            @Nullable Instant since,
            @Nullable Instant until,
            @Nullable String holder,
            @Nullable String broker,
            @Nullable Integer partitionNumber)
            implements InPartition {

        /** For a queue with one shard. */
        public Given(
                String topic,
                int partition,
                long offset,
                int attempts,
                LeaseState standing,
                @Nullable Instant since,
                @Nullable Instant until,
                @Nullable String holder,
                @Nullable String broker) {
            this(topic, partition, offset, attempts, standing, since, until, holder, broker, partition);
        }
    }

    /**
     * An ordering key, with the message that its later ones wait for.
     *
     * @param orderingKey empty for the partition's messages that have none
     * @param waiting how many later messages the group has found so far
     * @param failure the last error that a consumer has reported for the message; null if none is known
     */
    record BlockedKeyView(
            String orderingKey,
            @Name String topic,
            int partition,
            long offset,
            int attempts,
            long waiting,
            @Nullable String broker,
            @Nullable Integer partitionNumber,
            @Nullable String failure)
            implements InPartition {

        public static final Comparator<BlockedKeyView> LONGEST_FIRST =
                Comparator.comparingLong(BlockedKeyView::waiting).reversed();
    }

    /**
     * A fair key, with the settings that apply to it.
     *
     * @param key empty for the messages without the header
     * @param lagMessages the unacknowledged messages that have been found so far, including those in flight
     * @param concurrency 0 for no limit
     * @param ratePerSecond 0 for no limit
     */
    record FairKeyView(
            String key,
            long lagMessages,
            int inFlight,
            int weight,
            int concurrency,
            double ratePerSecond,
            boolean paused) {
        public static final Comparator<FairKeyView> LARGEST_LAG_FIRST =
                Comparator.comparingLong(FairKeyView::lagMessages).reversed().thenComparing(FairKeyView::key);

        /** Adds the key's messages in another shard or partition. */
        public FairKeyView merge(FairKeyView other) {
            return new FairKeyView(
                    key,
                    lagMessages + other.lagMessages,
                    inFlight + other.inFlight,
                    weight,
                    concurrency,
                    ratePerSecond,
                    paused);
        }
    }
}
