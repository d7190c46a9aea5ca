package io.ternmq.admin;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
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
    @Audited(value = "group reset", result = "*")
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
            parameters = {"subject", "*", "maySkip"},
            result = "*")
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

    /** Returns the message that {@link #skip} would skip, or throws as that would. */
    Skip previewSkip(@Name(Name.Of.GROUP) String group, @Name String topic, int partition, long offset);

    /** @param attempts how often the group has received the message; 0 if it is not in flight */
    record Skip(long offset, int attempts) {}

    enum Edge {
        /** The oldest retained message. */
        EARLIEST,
        /** After the newest message. */
        LATEST
    }

    /**
     * The target of a reset. Exactly one of edge, time, offset and offsets must be given.
     *
     * @param partition null for all
     * @param time resets to the first message stored at or after this time
     * @param offset requires a partition
     * @param offsets moves only these partitions; this is how a preview is carried out, and how a reset is undone
     */
    record Target(
            @Name String topic,
            @Nullable Integer partition,
            @Nullable Edge edge,
            @Nullable Instant time,
            @Nullable Long offset,
            @Nullable List<NumberedOffset> offsets) {
        public Target(
                String topic,
                @Nullable Integer partition,
                @Nullable Edge edge,
                @Nullable Instant time,
                @Nullable Long offset) {
            this(topic, partition, edge, time, offset, null);
        }

        public static Target of(String topic, List<NumberedOffset> offsets) {
            return new Target(topic, null, null, null, null, offsets);
        }

        public Target {
            if (offsets != null && (offsets.isEmpty() || partition != null)) {
                throw AdminException.invalid("offsets: " + offsets.size() + " (expected: 1 or more, and no partition)");
            }
            long targetCount = Stream.<@Nullable Object>of(edge, time, offset, offsets)
                    .filter(Objects::nonNull)
                    .count();
            if (targetCount != 1) {
                throw AdminException.invalid(
                        "to, time, offset, offsets: " + targetCount + " of them (expected: exactly one)");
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
            List<PartitionReset> partitions)
            implements Audited.Result {
        /** Returns the target of a reset that does exactly this. */
        public List<NumberedOffset> offsets() {
            return numbered(PartitionReset::to);
        }

        /** Returns the target of a reset that undoes this one. */
        public List<NumberedOffset> undoOffsets() {
            return numbered(PartitionReset::undo);
        }

        private List<NumberedOffset> numbered(Function<PartitionReset, @Nullable Long> offset) {
            List<NumberedOffset> all = new ArrayList<>();
            for (PartitionReset each : partitions) {
                Long value = offset.apply(each);
                if (value != null && each.partitionNumber() != null) {
                    all.add(new NumberedOffset(each.partitionNumber(), value));
                }
            }
            return all;
        }

        @Override
        public Map<String, String> auditDetails() {
            Map<String, String> details = new LinkedHashMap<>();
            details.put("again", Long.toString(again));
            details.put("skipped", Long.toString(skipped));
            details.put("offsets", NumberedOffset.format(offsets()));
            details.put("undo", NumberedOffset.format(undoOffsets()));
            return details;
        }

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

    /**
     * @param from the previous committed offset; null if there was none
     * @param undo the offset that undoes the reset: the previous one, or else the first; null from version 0.5
     */
    record PartitionReset(
            int partition,
            @Nullable Long from,
            long to,
            @Nullable String broker,
            @Nullable Integer partitionNumber,
            @Nullable Long undo)
            implements InPartition {}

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
