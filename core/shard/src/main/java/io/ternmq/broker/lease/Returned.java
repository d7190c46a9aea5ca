package io.ternmq.broker.lease;

import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.Outcome;
import io.ternmq.broker.command.Refusal;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.collections.LongArrayList;

/**
 * Returns leased messages that will not be sent to the client to the shard. If the shard is busy, their leases simply
 * expire.
 */
public final class Returned {
    private final Leases leases;
    private final Consumer<Command> submit;
    private final String group;
    private final List<TakenMessages> all;
    private final long popTimeMs;

    /**
     * @param submit submits commands to the shard that owns the leases
     * @param take the completed receive command
     */
    public Returned(Leases leases, Consumer<Command> submit, String group, TakeMessages take) {
        this.leases = leases;
        this.submit = submit;
        this.group = group;
        this.all = take.taken();
        this.popTimeMs = take.popTimeMs();
    }

    /** Releases all leased messages, to become visible after the delay. */
    public void all(long delayMs) {
        for (TakenMessages taken : all) {
            submit.accept(leases.takeBack(handle(taken, taken.offsets()), delayMs, new Unheard<>()));
        }
    }

    /** Immediately releases the messages that were to be sent. */
    public void sent(Delivery delivery) {
        takeBack(delivery.taken(), delivery.sent());
    }

    /** Settles the messages that were not selected for sending. */
    public void rest(Delivery delivery) {
        TakenMessages taken = delivery.taken();
        takeBack(taken, delivery.left());
        if (!delivery.done().isEmpty()) {
            submit.accept(leases.acknowledge(handle(taken, delivery.done().toLongArray()), new Unheard<>()));
        }
        if (!delivery.exhausted().isEmpty()) {
            submit.accept(leases.giveUp(handle(taken, delivery.exhausted().toLongArray()), new Unheard<>()));
        }
        for (Delivery.Foreign foreign : delivery.foreign()) {
            LeaseHandle handle = handle(taken, new long[] {foreign.offset()});
            submit.accept(leases.handOver(handle, foreign.topic(), new Unheard<>()));
        }
    }

    private void takeBack(TakenMessages taken, LongArrayList offsets) {
        if (!offsets.isEmpty()) {
            submit.accept(leases.takeBack(handle(taken, offsets.toLongArray()), 0, new Unheard<>()));
        }
    }

    private LeaseHandle handle(TakenMessages taken, long[] offsets) {
        return new LeaseHandle(new QueueRef(group, taken.topic(), taken.queueId()), offsets, popTimeMs);
    }

    /** Ignores the result. */
    private static final class Unheard<T> implements Outcome<T> {
        @Override
        public void committed(T result) {}

        @Override
        public void refused(Refusal refusal, String detail) {}
    }
}
