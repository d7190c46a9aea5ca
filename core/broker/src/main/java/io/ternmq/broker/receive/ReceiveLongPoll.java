package io.ternmq.broker.receive;

import io.ternmq.broker.request.Completion;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.lease.AcquireLeases;
import io.ternmq.shard.lease.Leases;
import org.jspecify.annotations.Nullable;

/** One attempt of a {@link ReceiveJob} to lease messages, parked in the shard as a long poll. */
final class ReceiveLongPoll extends AcquireLeases implements Completion {
    private final ReceiveJob job;
    private @Nullable RejectedException rejection;

    ReceiveLongPoll(ReceiveJob job, Leases leases, Request request, Options options) {
        super(leases, request, options);
        this.job = job;
    }

    @Override
    public int heapBytes() {
        return super.heapBytes() + job.subscriptionBytes();
    }

    @Override
    public boolean isAbandoned() {
        return !job.isAwaited() || job.hasLeft();
    }

    @Override
    protected void onCommitted() {
        job.client().replies().add(this);
    }

    @Override
    protected void onRejected(ErrorCode reason, String detail) {
        rejection = new RejectedException(reason, detail);
        job.client().replies().add(this);
    }

    @Override
    public void failed() {
        job.failed(this);
    }

    @Override
    public void finish() {
        if (rejection == null) {
            job.onLeased(this);
        } else {
            job.onRejected(rejection);
        }
    }
}
