package io.ternmq.broker.receive;

import io.ternmq.broker.request.Completion;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.command.AwaitMessages;
import org.jspecify.annotations.Nullable;

/** The long poll of a {@link ReadJob}, parked in the shard until a message arrives. */
final class ReadLongPoll extends AwaitMessages implements Completion {
    private final ReadJob job;
    private @Nullable RejectedException rejection;

    ReadLongPoll(ReadJob job, int queueNo, long offset, TopicSubscription topicSubscription, long deadlineMs) {
        super(
                queueNo,
                offset,
                topicSubscription.tagHashes().length == 0 ? null : topicSubscription.tagHashes(),
                deadlineMs);
        this.job = job;
    }

    @Override
    public int heapBytes() {
        return super.heapBytes() + job.subscriptionBytes();
    }

    @Override
    public boolean isAbandoned() {
        return !job.isAwaited();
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
        job.failed();
    }

    @Override
    public void finish() {
        if (rejection == null) {
            job.onWakeUp();
        } else {
            job.onWaitRejected(rejection);
        }
    }
}
