package io.ternmq.shard.lease;

import io.ternmq.log.LogReader;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.protocol.batch.BatchSlice;
import io.ternmq.protocol.batch.StoredBatch;
import io.ternmq.protocol.filter.RecordFilter;
import io.ternmq.protocol.message.DeltaRecord;
import io.ternmq.protocol.message.MessageExpiry;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OrderingKey;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.receive.LeaseExpiry;
import io.ternmq.protocol.receive.LeasedMessageSink;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.shard.command.DeletedTopics;
import io.ternmq.shard.retry.EarlierAttempts;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the leased messages of one queue and decides for each whether to send it to the consumer. Offsets that lie
 * close together form a run, which is fetched in one read. Not thread-safe.
 */
public final class LeasedMessageReader implements RecordSink {
    /** Passing over up to this many messages in the index is cheaper than starting another read. */
    private static final int GAP_MAX = 32;

    /** This many consecutive offsets get a read of their own, which can send stored batches as they are. */
    private static final int CONSECUTIVE_MIN = 32;

    private final DeliveryPlan deliveryPlan;
    private final long[] offsets;
    private final Wanted wanted;
    private final LeasedMessageSink sink;
    private final int bytesMax;
    private final boolean isOfRetryTopic;

    /** Also true for a consumer that subscribes to the retry topic itself. */
    private final boolean readsRetries;

    private final MessageRecord record = new MessageRecord();
    private @Nullable Predicate<MessageRecord> permitted;
    private final Set<String> declinedKeys = new HashSet<>();
    private @Nullable RecordFilter forOthers;
    private Ordering ordering = Ordering.NONE;
    /** Null unless the messages must not have ordering keys. */
    private @Nullable KeyDetector keys;

    private boolean hasFoundKey;
    private int next;
    private int runEnd;
    private long runOffset;

    /** The leased messages, counted from {@link #runOffset}; null if the run has no gaps. */
    private @Nullable BitSet leasedInRun;

    /** Whether the other messages of the last message's batch need no inspection. */
    private boolean mayCopy;

    private long oldestMs = Long.MAX_VALUE;
    private int orphanCount;
    private int corruptCount;

    /**
     * The consumer's subscription.
     *
     * @param matcher the filter for the topic's messages, or null
     * @param retryMax the retry limit for messages from the retry topic
     * @param deleted the topics whose retries are skipped
     * @param nowMs messages that have expired by this time are not sent
     */
    public record Wanted(
            String topic, @Nullable RecordFilter matcher, int retryMax, DeletedTopics deleted, long nowMs) {}

    /**
     * @param sink receives the messages to send
     * @param bytesMax the read limit per response; ignored for the first message
     */
    public LeasedMessageReader(DeliveryPlan deliveryPlan, Wanted wanted, LeasedMessageSink sink, int bytesMax) {
        this.deliveryPlan = deliveryPlan;
        this.offsets = deliveryPlan.leased().offsets();
        this.wanted = wanted;
        this.sink = sink;
        this.bytesMax = bytesMax;
        this.isOfRetryTopic = !deliveryPlan.leased().topic().equals(wanted.topic());
        this.readsRetries = Names.isRetryTopic(deliveryPlan.leased().topic());
    }

    /** Withholds the messages that fail the check; null for none. Call before {@link #read}. */
    public void restrictTo(@Nullable Predicate<MessageRecord> check) {
        permitted = check;
    }

    /** Declines the matching messages. In an ordered delivery, the later messages of their keys are not sent either. */
    public void decline(@Nullable RecordFilter newForOthers) {
        forOthers = newForOthers;
    }

    /** Sets the consumer's ordering. Call before {@link #read}. */
    public void setOrdering(Ordering newOrdering) {
        ordering = newOrdering;
        keys = ordering == Ordering.KEYS && !deliveryPlan.leased().isOrdered() ? new KeyDetector() : null;
    }

    /**
     * Returns whether the read has stopped at an ordering key that the selection did not know of. The caller must then
     * send nothing, and call {@link UnsentLeases#releaseForOrdering}.
     */
    public boolean hasFoundKey() {
        return hasFoundKey;
    }

    /** @param minOffset the queue's first retained offset */
    public void read(LogReader log, long minOffset, ReadScratch scratch) {
        skipBefore(minOffset, offsets.length);
        while (next < offsets.length && !hasFoundKey) {
            runEnd = endOfRun();
            readRun(log, scratch);
        }
    }

    /** Returns the store time of the first message offered to the sink, or {@link Long#MAX_VALUE}. */
    public long oldestMs() {
        return oldestMs;
    }

    /** Returns how many retries were skipped because their topic is deleted. */
    public int orphanCount() {
        return orphanCount;
    }

    /** Returns how many of the leased messages were skipped because they are corrupt. */
    public int corruptCount() {
        return corruptCount;
    }

    @Override
    public boolean accept(DirectBuffer buffer, int index, int length, long offset) {
        skipBefore(offset, runEnd);
        if (next == runEnd || !deliver(record.wrap(buffer, index, length), index, length)) {
            return false;
        }
        next++;
        return true;
    }

    @Override
    public boolean skips(long offset) {
        BitSet leased = leasedInRun;
        return leased != null && offset <= offsets[runEnd - 1] && !leased.get((int) (offset - runOffset));
    }

    @Override
    public void beginBatch() {
        sink.beginBatch();
    }

    @Override
    public boolean tryCopy(DeltaRecord delta, long basePosition, int length, long offset) {
        if (!mayCopy
                || next == runEnd
                || offsets[next] != offset
                || attempts() != 1
                || (keys != null && keys.mayHaveKey(delta, basePosition))) {
            return false;
        }
        boolean isCopied = sink.tryCopy(delta, basePosition, entry(0, length, 0));
        if (isCopied) {
            deliveryPlan.sent().addLong(offsets[next++]);
        }
        return isCopied;
    }

    @Override
    public boolean takesBatches() {
        return sink.takesBatches()
                && leasedInRun == null
                && permitted == null
                && !readsRetries
                && !isOfRetryTopic
                && wanted.matcher() == null
                && forOthers == null;
    }

    @Override
    public boolean wantsBatch(int count, int batchCount, int batchBytes, int meanMessageBytes) {
        return BatchSlice.pays(count, batchCount, batchBytes, meanMessageBytes);
    }

    @Override
    public @Nullable ByteBuffer spaceForBatch(int bytes) {
        return sink.spaceForBatch(bytes);
    }

    @Override
    public int acceptBatch(MessageRecord batch, long offset, int countLeft) {
        skipBefore(offset, runEnd);
        int count = (int) Math.min(runEnd - next, StoredBatch.endOffset(batch) - offset);
        for (int i = next; i < next + count; i++) {
            if (deliveryPlan.leased().attempts()[i] != 1) {
                return 0; // only a single record can carry its attempts
            }
        }
        if (keys != null
                && count > 0
                && StoredBatch.hasOrderingKey(batch, (int) (offset - batch.queueOffset()), count)) {
            return 0; // read them singly
        }
        if (count == 0 || !sink.tryCopyBatch(batch, entry(0, StoredBatch.meanMessageBytes(batch), 0), count)) {
            return 0;
        }
        oldestMs = Math.min(oldestMs, batch.storeTimestamp());
        for (int i = 0; i < count; i++) {
            deliveryPlan.sent().addLong(offsets[next++]);
        }
        return count;
    }

    private int endOfRun() {
        int end = endOfConsecutive(next);
        if (end - next >= CONSECUTIVE_MIN) {
            return end;
        }
        while (end < offsets.length && offsets[end] > offsets[end - 1] && offsets[end] - offsets[end - 1] <= GAP_MAX) {
            int further = endOfConsecutive(end);
            if (further - end >= CONSECUTIVE_MIN) {
                break;
            }
            end = further;
        }
        return end;
    }

    private int endOfConsecutive(int from) {
        int end = from + 1;
        while (end < offsets.length && offsets[end] == offsets[end - 1] + 1) {
            end++;
        }
        return end;
    }

    private BitSet leasedInRun(int count) {
        var leased = new BitSet(count);
        for (int i = next; i < runEnd; i++) {
            leased.set((int) (offsets[i] - runOffset));
        }
        return leased;
    }

    private void readRun(LogReader log, ReadScratch scratch) {
        runOffset = offsets[next];
        int count = (int) (offsets[runEnd - 1] - runOffset + 1);
        leasedInRun = count == runEnd - next ? null : leasedInRun(count);
        int queueNo = deliveryPlan.leased().queueNo();
        ReadLimits limits = new ReadLimits(count, bytesMax, count);
        // The selection has applied the group's isolation level.
        ReadResult result = log.readUncommitted(queueNo, offsets[next], limits, this, scratch);
        corruptCount += result.corruptCount();
        skipBefore(result.nextOffset(), runEnd);
        // Later messages must not overtake one that did not fit, since they may have its ordering key.
        int overflowEnd = next < runEnd ? offsets.length : runEnd;
        while (next < overflowEnd) {
            deliveryPlan.overflow().addLong(offsets[next++]);
        }
    }

    /**
     * Skips the leased offsets before the given offset. Their messages were deleted, or are corrupt and have been
     * reported.
     */
    private void skipBefore(long beforeOffset, int end) {
        while (next < end && offsets[next] < beforeOffset) {
            deliveryPlan.skipped().addLong(offsets[next++]);
        }
    }

    /** Returns false if the read must stop. */
    private boolean deliver(MessageRecord message, int index, int length) {
        if (keys != null && keys.hasKey(message)) {
            hasFoundKey = true;
            return false;
        }
        int reconsumeTimes = EarlierAttempts.of(message) + attempts() - 1;
        if (readsRetries && wanted.deleted().contains(message)) {
            orphanCount++;
            deliveryPlan.skipped().addLong(offsets[next]);
            return true;
        }
        String origin = isOfRetryTopic ? message.property(PropertyNames.RETRY_TOPIC) : null;
        if (origin != null && !origin.equals(wanted.topic())) {
            deliveryPlan.foreign().add(new DeliveryPlan.Foreign(offsets[next], origin));
            return true;
        }
        if (permitted != null && !permitted.test(message)) {
            deliveryPlan.withheld().addLong(offsets[next]);
            return true;
        }
        if (isOfRetryTopic) {
            if (reconsumeTimes > Math.max(wanted.retryMax(), RetryCopier.retryMax(message))) {
                // The message is over its retry limit. Do not send it, because clients would treat it as consumed.
                deliveryPlan.exhausted().addLong(offsets[next]);
                return true;
            }
        }
        if (forOthers != null && leavesToOthers(message, forOthers.matches(message.buffer(), index, length))) {
            return true;
        }
        if (!isOfRetryTopic && wanted.matcher() != null && !wanted.matcher().matches(message.buffer(), index, length)) {
            deliveryPlan.skipped().addLong(offsets[next]);
            return true;
        }
        if (MessageExpiry.hasExpired(MessageExpiry.expiresAtMs(message), wanted.topic(), wanted.nowMs())) {
            deliveryPlan.expired().addLong(offsets[next]);
            mayCopy = false;
            return true;
        }
        if (oldestMs == Long.MAX_VALUE) {
            oldestMs = message.storeTimestamp();
        }
        mayCopy = permitted == null
                && !readsRetries
                && !isOfRetryTopic
                && wanted.matcher() == null
                && forOthers == null
                && message.reconsumeTimes() == 0
                && !MessageExpiry.isSet(message.sysFlag());
        return switch (sink.accept(message, entry(index, length, reconsumeTimes))) {
            case TAKEN -> {
                deliveryPlan.sent().addLong(offsets[next]);
                yield true;
            }
            case UNWANTED -> {
                deliveryPlan.skipped().addLong(offsets[next]);
                yield true;
            }
            case UNFIT -> true;
            case FULL -> false;
        };
    }

    private boolean leavesToOthers(MessageRecord message, boolean isForOthers) {
        String key = ordering == Ordering.NONE ? "" : OrderingKey.of(message);
        if (isForOthers) {
            declinedKeys.add(key);
            deliveryPlan.declined().addLong(offsets[next]);
            return true;
        }
        if (ordering.covers(key) && declinedKeys.contains(key)) {
            deliveryPlan.overflow().addLong(offsets[next]);
            return true;
        }
        return false;
    }

    private LeasedMessageSink.Entry entry(int index, int length, int reconsumeTimes) {
        return new LeasedMessageSink.Entry(
                deliveryPlan.leased(),
                offsets[next],
                index,
                length,
                attempts(),
                reconsumeTimes,
                LeaseExpiry.of(deliveryPlan.leased().expired()[next], reconsumeTimes + 1, wanted.retryMax() + 1L));
    }

    private int attempts() {
        return deliveryPlan.leased().attempts()[next];
    }
}
