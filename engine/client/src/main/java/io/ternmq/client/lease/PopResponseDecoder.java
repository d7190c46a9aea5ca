package io.ternmq.client.lease;

import io.ternmq.Partition;
import io.ternmq.client.message.Origin;
import io.ternmq.client.message.RecordReader;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.receive.LeaseExpiry;
import io.ternmq.protocol.remoting.ReceiptHandle;
import io.ternmq.protocol.remoting.RemotingFrame;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Decodes one POP response into leased messages. */
final class PopResponseDecoder {

    private final String broker;
    private final long popTimeMs;
    private final long invisibleMs;
    private final int reviveQueueId;
    private final OffsetTable starts;
    private final OffsetTable attempts;
    private final OffsetTable expiries;
    private final Instant deadline;

    /**
     * False if the server reports that no message is from a retry topic. Only retried records contain a receipt handle.
     */
    private final boolean mayHaveRetries;

    /**
     * TernMQ accepts any offset as the start of an acknowledgement's bitmap. The messages of ordered and fair groups can
     * lie too far apart for one bitmap, and would each need a request.
     */
    private final boolean allowsAnyStart;

    private @Nullable PopHandle shared;
    private @Nullable Partition sharedPartition;
    private String sharedTopic = "";

    private PopResponseDecoder(String broker, RemotingFrame response, long nowMs) {
        this.broker = broker;
        this.popTimeMs = response.getLong("popTime");
        this.invisibleMs = response.getLong("invisibleTime");
        this.reviveQueueId = response.getInt("reviveQid");
        this.starts = OffsetTable.parse(response.get("startOffsetInfo"));
        this.attempts = OffsetTable.parse(response.get("orderCountInfo"));
        this.expiries = OffsetTable.parse(response.get("expiredInfo"));
        this.allowsAnyStart = response.get("hasRetries") != null;
        this.mayHaveRetries = response.getBoolean("hasRetries", true);
        // The lease began before the response was sent. Its age compares two clocks, so skew must not use it up.
        long ageMs = Math.max(0, Math.min(nowMs - popTimeMs, invisibleMs / 4));
        this.deadline = Instant.ofEpochMilli(nowMs - ageMs + invisibleMs);
    }

    /** @param nowMs when the response arrived */
    static List<LeasedMessage> read(String topic, String broker, RemotingFrame response, long nowMs) {
        PopResponseDecoder header = new PopResponseDecoder(broker, response, nowMs);
        List<StoredMessage> messages = new RecordReader(topic, broker).read(response.body());
        List<LeasedMessage> leases = new ArrayList<>(messages.size());
        for (StoredMessage message : messages) {
            leases.add(header.leased(message));
        }
        return leases;
    }

    private LeasedMessage leased(StoredMessage message) {
        String encoded = mayHaveRetries ? Origin.receiptHandleOf(message) : null;
        PopHandle handle = encoded == null ? shared(message) : handle(message, parsed(encoded), false);
        return new LeasedMessage(
                attempts.isEmpty() ? message : withAttempt(message, handle),
                deadline,
                handle,
                expiries.isEmpty() ? LeaseExpiry.NONE : expiry(message, handle));
    }

    private LeaseExpiry expiry(StoredMessage message, PopHandle of) {
        ReceiptHandle handle = of.isShared() ? of.receiptAt(message.offset()) : of.receipt();
        OptionalLong isLast = expiries.ofMessage(handle.mark(), handle.queueId(), handle.offset());
        if (isLast.isEmpty()) {
            return LeaseExpiry.NONE;
        }
        return isLast.getAsLong() == 0 ? LeaseExpiry.EXPIRED : LeaseExpiry.EXPIRED_BEFORE_LAST_ATTEMPT;
    }

    /**
     * Chooses the topic on which to acknowledge. A dead letter shows its original topic to the application, but must be
     * acknowledged on the dead-letter topic.
     */
    private static PopHandle handle(StoredMessage message, ReceiptHandle receipt, boolean isShared) {
        String topic = receipt.mark() == ReceiptHandle.OF_TOPIC
                ? Origin.topicOf(message)
                : message.partition().topic();
        return new PopHandle(topic, receipt, isShared);
    }

    private static ReceiptHandle parsed(String encoded) {
        ReceiptHandle handle = ReceiptHandle.parse(encoded);
        if (handle == null) {
            throw new IllegalArgumentException("handle: '" + encoded + "' (expected: " + ReceiptHandle.EXPECTED + ")");
        }
        return handle;
    }

    /** Reuses the last handle, because the messages of one queue are adjacent. */
    @SuppressWarnings("ReferenceEquality") // partition objects are reused; a mismatch just creates a new handle
    private PopHandle shared(StoredMessage message) {
        PopHandle last = shared;
        if (message.partition() != sharedPartition
                || last == null
                || (allowsAnyStart && !BatchAckBody.fits(last, message.offset()))
                || (mayHaveRetries && !Origin.topicOf(message).equals(sharedTopic))) {
            last = newShared(message);
            shared = last;
        }
        return last;
    }

    private PopHandle newShared(StoredMessage message) {
        sharedPartition = message.partition();
        sharedTopic = Origin.topicOf(message);
        char mark = RetryTopics.markOf(sharedTopic);
        int queueId = message.partition().id();
        OptionalLong start = allowsAnyStart ? OptionalLong.of(message.offset()) : starts.ofQueue(mark, queueId);
        var receipt = new ReceiptHandle(
                start.orElse(message.offset()),
                popTimeMs,
                invisibleMs,
                reviveQueueId,
                mark,
                broker,
                queueId,
                message.offset());
        if (start.isEmpty()) {
            sharedPartition = null; // without the queue's start offset, each message needs its own handle
        }
        return handle(message, receipt, true);
    }

    /** Ordered messages are retried in place, so their attempt counts come from the response header. */
    private StoredMessage withAttempt(StoredMessage message, PopHandle of) {
        ReceiptHandle handle = of.isShared() ? of.receiptAt(message.offset()) : of.receipt();
        long before = attempts.ofMessage(handle.mark(), handle.queueId(), handle.offset())
                .orElse(attempts.ofQueue(handle.mark(), handle.queueId()).orElse(0));
        return before <= 0 ? message : message.withAttempt((int) before + 1);
    }
}
