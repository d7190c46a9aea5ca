package io.ternmq.shard.lease;

import io.ternmq.protocol.batch.BatchSlice;
import io.ternmq.protocol.receive.LeasedMessages;
import io.ternmq.protocol.receive.Ordering;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Accumulates the messages selected for one request. Shard thread only. */
final class DeliveryBatch {
    /** A request stops before a stored batch only after it has used this share of a limit. */
    private static final double USED_SHARE_MIN = 0.25;

    private final int countMax;
    private final int bytesMax;
    private final Ordering ordering;
    private final int perKeyMax;
    private final boolean allowsRanges;
    private final Map<QueueLeases, OfQueue> byQueue = new LinkedHashMap<>();
    private int count;
    private long bytes;
    private long popTimeMs;
    private boolean hasMore;
    private boolean isOutOfBytes;
    private boolean isEnded;
    private @Nullable QueueLeases visited;
    private @Nullable QueueLeases passedOver;

    /**
     * The selected messages of one queue. The offsets in {@code ranges} ascend, and are higher than those in
     * {@code leases}.
     */
    record OfQueue(QueueLeases queue, List<MessageLease> leases, List<LeaseRange> ranges) {
        LeasedMessages toLeasedMessages() {
            leases.sort((one, other) -> Long.compare(one.offset(), other.offset()));
            int count = leases.size();
            for (LeaseRange range : ranges) {
                count += range.count();
            }
            long[] offsets = new long[count];
            int[] attempts = new int[count];
            boolean[] expired = new boolean[count];
            int index = 0;
            for (MessageLease messageLease : leases) {
                offsets[index] = messageLease.offset();
                expired[index] = messageLease.hasExpired();
                attempts[index++] = messageLease.attempts();
            }
            Arrays.fill(attempts, index, count, 1);
            for (LeaseRange range : ranges) {
                index = range.copyOffsets(offsets, index);
            }
            return new LeasedMessages(
                    queue.topic().name(),
                    queue.queueId(),
                    queue.queueNo(),
                    offsets,
                    attempts,
                    expired,
                    queue.window().isOrdered());
        }
    }

    /** @param popTimeMinMs the earliest pop time that these leases may have */
    DeliveryBatch(AcquireLeases request, long popTimeMinMs) {
        AcquireLeases.Options options = request.options();
        this.countMax = options.countMax();
        this.bytesMax = options.bytesMax();
        this.ordering = request.request().ordering();
        this.perKeyMax = ordering == Ordering.KEYS ? Math.max(1, options.perKeyMax()) : options.perKeyMax();
        this.popTimeMs = popTimeMinMs;
        this.allowsRanges = options.renewal() == null
                && options.attemptId() == null
                && options.invisibleMs() <= LeaseJournal.INVISIBLE_MS_MAX
                && request.membership() == null;
    }

    /**
     * Returns whether the request's leases may be stored as offset ranges. Ranges cannot hold leases that are renewed
     * automatically, cached for a retried request, persisted individually or assigned to a canary lane.
     */
    boolean allowsRanges() {
        return allowsRanges;
    }

    boolean isFull() {
        return isEnded || count >= countMax || bytes >= bytesMax;
    }

    /**
     * Ends a large request before a stored batch that does not fit whole, and returns whether it has ended. A batch that
     * is split is read, sent and decompressed once for each part.
     */
    boolean endBefore(int batchCount, int meanBytes) {
        isEnded |= countMax > BatchSlice.EXACT_COUNT_MAX
                && (count + batchCount > countMax || bytes + (long) batchCount * meanBytes > bytesMax)
                && (count >= countMax * USED_SHARE_MIN || bytes >= bytesMax * USED_SHARE_MIN);
        return isEnded;
    }

    /** Returns whether an ordered request can take the messages of another key. */
    boolean acceptsKey() {
        return perKeyMax == 0 ? isEmpty() : !isFull() && !isOutOfBytes;
    }

    /** An ordered delivery never mixes retries with other messages, which may have the same keys. */
    boolean acceptsOtherTopic() {
        return switch (ordering) {
            case NONE -> true;
            case KEYS ->
                byQueue.keySet().stream().noneMatch(queue -> queue.window().isOrdered());
            case ALL -> isEmpty();
        };
    }

    /** Returns how many messages of the next ordering key may be added. */
    int roomForKey() {
        return Math.min(countMax - count, perKeyMax == 0 ? countMax : perKeyMax);
    }

    /** Returns how many new messages to examine at once for an ordered request. */
    int lookAhead() {
        return perKeyMax == 0 ? 1 : countMax - count;
    }

    /** Notes that a message did not fit. */
    void markOutOfBytes() {
        isOutOfBytes = true;
    }

    boolean isEmpty() {
        return count == 0;
    }

    /** Returns whether a message of that size fits; the first message always does. */
    boolean fits(int sizeBytes) {
        boolean fits = count == 0 || bytes + sizeBytes <= bytesMax;
        if (!fits) {
            passOver();
        }
        return fits;
    }

    /** Notes whose messages are examined next. The first of the queues has had its turn, whatever fits. */
    void visit(QueueLeases queue, List<QueueLeases> queues, boolean hasRoom) {
        visited = queue.equals(queues.get(0)) ? null : queue;
        if (!hasRoom) {
            passOver();
        }
    }

    private void passOver() {
        passedOver = passedOver == null ? visited : passedOver;
    }

    /** Returns the first visited queue for which there was no room, and forgets it. */
    @Nullable
    QueueLeases takePassedOver() {
        QueueLeases first = passedOver;
        visited = null;
        passedOver = null;
        return first;
    }

    void add(MessageLease messageLease, int sizeBytes) {
        of(messageLease.queue()).leases.add(messageLease);
        count(sizeBytes);
        popTimeMs = Math.max(popTimeMs, messageLease.popTimeMs() + 1);
    }

    /** Adds an empty range. Each message that joins it must be {@link #count counted}. */
    LeaseRange addRange(QueueLeases queue, long baseOffset) {
        LeaseRange range = new LeaseRange(queue, baseOffset);
        of(queue).ranges.add(range);
        return range;
    }

    void count(int sizeBytes) {
        count++;
        bytes += sizeBytes;
    }

    private OfQueue of(QueueLeases queue) {
        return byQueue.computeIfAbsent(queue, key -> new OfQueue(key, new ArrayList<>(), new ArrayList<>()));
    }

    void markIncomplete() {
        hasMore = true;
    }

    boolean isComplete() {
        return !hasMore;
    }

    long bytes() {
        return bytes;
    }

    Collection<OfQueue> queues() {
        return byQueue.values();
    }

    /** Splits all offset ranges into individual leases, and returns the lease of every message. */
    List<MessageLease> toLeases() {
        List<MessageLease> all = new ArrayList<>(count);
        for (OfQueue each : byQueue.values()) {
            all.addAll(each.leases);
            each.ranges.forEach(range -> all.addAll(each.queue.split(range)));
        }
        return all;
    }

    /**
     * Returns the pop time shared by all leases of this batch. It is later than the pop time of any previous delivery
     * of these messages.
     */
    long popTimeMs() {
        return popTimeMs;
    }
}
