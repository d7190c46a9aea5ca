package io.ternmq.broker.receive;

import io.ternmq.broker.command.AwaitMessages;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.member.Subscription;
import io.ternmq.broker.request.Completion;
import org.jspecify.annotations.Nullable;

/** The long poll of a {@link ReadJob}, parked in the shard until a message arrives. */
final class ReadWait extends AwaitMessages implements Completion {
    private final ReadJob job;
    private @Nullable RefusedException refused;

    ReadWait(ReadJob job, int queueNo, long offset, Subscription subscription, long deadlineMs) {
        super(queueNo, offset, subscription.tagHashes().length == 0 ? null : subscription.tagHashes(), deadlineMs);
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
        job.failed();
    }

    @Override
    public void finish() {
        if (refused == null) {
            job.wokenUp();
        } else {
            job.notWaiting(refused);
        }
    }
}
