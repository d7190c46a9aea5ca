package io.ternmq.shard.lease;

import io.ternmq.shard.command.Decision;

/** Waits until a topic has a message that the group could receive, without receiving it. */
public abstract class AwaitLeasable extends LeasePoll {
    protected AwaitLeasable(Leases leases, Request request) {
        super(leases, request);
    }

    @Override
    final boolean tryReceive(TopicLeases topic, MessageSelector selector, Decision decision) {
        return selector.hasDeliverable(this, topic, decision);
    }
}
