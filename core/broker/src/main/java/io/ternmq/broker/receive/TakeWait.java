package io.ternmq.broker.receive;

import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.lease.Leases;
import io.ternmq.broker.lease.TakeMessages;
import io.ternmq.broker.request.Completion;
import org.jspecify.annotations.Nullable;

/** One attempt of a {@link TakeJob} to lease messages, parked in the shard as a long poll. */
final class TakeWait extends TakeMessages implements Completion {
    private final TakeJob job;
    private @Nullable RefusedException refused;

    TakeWait(TakeJob job, Leases leases, Request request, Terms terms) {
        super(leases, request, terms);
        this.job = job;
    }

    @Override
    public int heapBytes() {
        return super.heapBytes() + job.subscriptionBytes();
    }

    @Override
    public boolean isAbandoned() {
        return !job.isWanted();
    }

    @Override
    protected void committed() {
        job.client().replies().add(this);
    }

    @Override
    protected void refused(Refusal reason, String detail) {
        refused = new RefusedException(reason, detail);
        job.client().replies().add(this);
    }

    @Override
    public void failed() {
        job.failed(this);
    }

    @Override
    public void finish() {
        if (refused == null) {
            job.answered(this);
        } else {
            job.notTaken(refused);
        }
    }
}
