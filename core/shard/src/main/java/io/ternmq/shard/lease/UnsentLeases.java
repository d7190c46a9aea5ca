package io.ternmq.shard.lease;

import io.ternmq.protocol.receive.LeaseHandle;
import io.ternmq.protocol.receive.LeasedMessages;
import io.ternmq.protocol.receive.QueueRef;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Outcome;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.collections.LongArrayList;

/**
 * Gives leased messages back to the shard when they will not be sent to the client. If the shard is too busy to take
 * them back, their leases simply expire.
 */
public final class UnsentLeases {
    /** Keeps withheld messages out of the way of those that their consumer may receive. */
    private static final long WITHHELD_DELAY_MS = 3_000;

    private final Leases leases;
    private final Consumer<Command> submit;
    private final String group;
    private final List<LeasedMessages> leasedByQueue;
    private final long popTimeMs;

    /**
     * @param submit submits commands to the shard that owns the leases
     * @param command the completed receive command
     */
    public UnsentLeases(Leases leases, Consumer<Command> submit, String group, AcquireLeases command) {
        this.leases = leases;
        this.submit = submit;
        this.group = group;
        this.leasedByQueue = command.leased();
        this.popTimeMs = command.popTimeMs();
    }

    /** Releases all leased messages, to become visible after the delay. */
    public void releaseAll(long delayMs) {
        for (LeasedMessages leased : leasedByQueue) {
            submit.accept(leases.revertDelivery(handle(leased, leased.offsets()), delayMs, Outcome.ignored()));
        }
    }

    /** Releases all leased messages, and makes the shard deliver a topic by ordering key from now on. */
    public void releaseForOrdering(String topic) {
        List<LeaseHandle> handles = leasedByQueue.stream()
                .map(leased -> handle(leased, leased.offsets()))
                .toList();
        submit.accept(leases.orderByKey(group, topic, handles));
    }

    /** Immediately releases the messages that were selected for the response, when that response cannot be sent. */
    public void releaseSent(DeliveryPlan deliveryPlan) {
        release(deliveryPlan.leased(), deliveryPlan.sent());
    }

    /** Settles the messages that were not selected for sending. */
    public void settleUnsent(DeliveryPlan deliveryPlan) {
        LeasedMessages leased = deliveryPlan.leased();
        release(leased, deliveryPlan.overflow());
        if (!deliveryPlan.withheld().isEmpty()) {
            submit.accept(leases.revertDelivery(
                    handle(leased, deliveryPlan.withheld().toLongArray()), WITHHELD_DELAY_MS, Outcome.ignored()));
        }
        if (!deliveryPlan.skipped().isEmpty()) {
            submit.accept(
                    leases.acknowledge(handle(leased, deliveryPlan.skipped().toLongArray()), Outcome.ignored()));
        }
        if (!deliveryPlan.exhausted().isEmpty()) {
            submit.accept(leases.deadLetterUndelivered(
                    handle(leased, deliveryPlan.exhausted().toLongArray()), Outcome.ignored()));
        }
        if (!deliveryPlan.expired().isEmpty()) {
            submit.accept(leases.deadLetterExpired(
                    handle(leased, deliveryPlan.expired().toLongArray()), Outcome.ignored()));
        }
        for (DeliveryPlan.Foreign foreign : deliveryPlan.foreign()) {
            LeaseHandle handle = handle(leased, new long[] {foreign.offset()});
            submit.accept(leases.reserveForTopic(handle, foreign.topic(), Outcome.ignored()));
        }
    }

    /** Leaves the messages that only other members want to those members. */
    public void decline(DeliveryPlan deliveryPlan, Declined filter) {
        submit.accept(leases.decline(
                handle(deliveryPlan.leased(), deliveryPlan.declined().toLongArray()), filter, Outcome.ignored()));
    }

    private void release(LeasedMessages leased, LongArrayList offsets) {
        if (!offsets.isEmpty()) {
            submit.accept(leases.revertDelivery(handle(leased, offsets.toLongArray()), 0, Outcome.ignored()));
        }
    }

    private LeaseHandle handle(LeasedMessages leased, long[] offsets) {
        return new LeaseHandle(new QueueRef(group, leased.topic(), leased.queueId()), offsets, popTimeMs);
    }
}
