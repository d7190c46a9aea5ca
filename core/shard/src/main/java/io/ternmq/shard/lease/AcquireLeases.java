package io.ternmq.shard.lease;

import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.receive.LeasedMessages;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.PollOutcome;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Leases messages to a group member, long-polling if there are none. The messages are invisible to other consumers
 * until their deadline.
 */
public final class AcquireLeases extends LeasePoll {
    /**
     * The size and duration of a lease request.
     *
     * @param countMax at least 1
     * @param bytesMax ignored for the first message
     * @param invisibleMs the lease duration; at least 1
     * @param renewal extends the leases automatically, or null
     * @param attemptId makes the request idempotent: a retry with the same id first gets the earlier attempt's
     *     unsettled messages; or null
     * @param holder the consumer's address, for operators; or null
     * @param perKeyMax for an ordered request: if positive, it gets several ordering keys, with up to this many messages
     *     each; if 0, it gets one key, or with {@code Ordering.KEYS} one message of each key
     */
    public record Options(
            int countMax,
            int bytesMax,
            long invisibleMs,
            @Nullable Renewal renewal,
            @Nullable String attemptId,
            @Nullable HostAddress holder,
            int perKeyMax) {
        public Options(
                int countMax,
                int bytesMax,
                long invisibleMs,
                @Nullable Renewal renewal,
                @Nullable String attemptId,
                @Nullable HostAddress holder) {
            this(countMax, bytesMax, invisibleMs, renewal, attemptId, holder, 0);
        }

        public Options(int countMax, int bytesMax, long invisibleMs) {
            this(countMax, bytesMax, invisibleMs, null, null, null);
        }
    }

    private final Options options;
    private final PollOutcome<AcquireLeases> outcome;
    private long popTimeMs;
    private long remainingCount;
    private long leasedBytes;
    private List<LeasedMessages> leased = List.of();

    public AcquireLeases(Leases leases, Request request, Options options, PollOutcome<AcquireLeases> outcome) {
        super(leases, request, outcome);
        this.options = options;
        this.outcome = outcome;
    }

    @Override
    protected void onCommitted() {
        outcome.onCommitted(this);
    }

    public Options options() {
        return options;
    }

    /** Returns the leased messages by queue; empty unless the result is {@code FOUND}. */
    public List<LeasedMessages> leased() {
        return leased;
    }

    public long leasedBytes() {
        return leasedBytes;
    }

    /** Returns the pop time, in epoch milliseconds. A lease is identified by its pop time, queue and offset. */
    public long popTimeMs() {
        return popTimeMs;
    }

    /** Returns a lower bound of the undelivered messages left in the queues. */
    public long remainingCount() {
        return remainingCount;
    }

    @Override
    boolean tryReceive(TopicLeases topic, MessageSelector selector, Decision decision) {
        return selector.receive(this, topic, decision);
    }

    void onDelivered(List<LeasedMessages> messages, long bytes, long timeMs, long remaining) {
        leasedBytes = bytes;
        leased = messages;
        popTimeMs = timeMs;
        remainingCount = remaining;
    }
}
