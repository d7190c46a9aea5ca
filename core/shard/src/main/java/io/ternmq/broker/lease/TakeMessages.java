package io.ternmq.broker.lease;

import io.ternmq.broker.command.Decision;
import io.ternmq.protocol.message.HostAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Leases messages to a group member, long-polling if there are none. The messages are invisible to other consumers
 * until their deadline.
 */
public abstract class TakeMessages extends LeaseWait {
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
     */
    public record Terms(
            int countMax,
            int bytesMax,
            long invisibleMs,
            @Nullable Renewal renewal,
            @Nullable String attemptId,
            @Nullable HostAddress holder) {
        /** Creates options without renewal, attempt id or address. */
        public Terms(int countMax, int bytesMax, long invisibleMs) {
            this(countMax, bytesMax, invisibleMs, null, null, null);
        }
    }

    private final Terms terms;
    private long popTimeMs;
    private long restCount;
    private List<TakenMessages> taken = List.of();

    /** @param leases the leases of the target shard */
    protected TakeMessages(Leases leases, Request request, Terms terms) {
        super(leases, request);
        this.terms = terms;
    }

    public final Terms terms() {
        return terms;
    }

    /** Returns the leased messages by queue; empty unless the result is {@link Result#FOUND}. */
    public final List<TakenMessages> taken() {
        return taken;
    }

    /** Returns the pop time in epoch milliseconds, which with queue and offset identifies each lease. */
    public final long popTimeMs() {
        return popTimeMs;
    }

    /** Returns a lower bound of the undelivered messages left in the queues. */
    public final long restCount() {
        return restCount;
    }

    @Override
    final boolean take(TopicLeases topic, MessageSelector selector, Decision decision) {
        return selector.take(this, topic, decision);
    }

    final void handedOut(List<TakenMessages> messages, long timeMs, long rest) {
        taken = messages;
        popTimeMs = timeMs;
        restCount = rest;
    }
}
