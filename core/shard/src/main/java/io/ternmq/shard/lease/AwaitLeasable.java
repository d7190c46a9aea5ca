package io.ternmq.shard.lease;

import io.ternmq.protocol.receive.ReceiveOutcome;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.PollOutcome;

/** Waits until a topic has a message that the group could receive, without receiving it. */
public final class AwaitLeasable extends LeasePoll {
    private final PollOutcome<ReceiveOutcome.Kind> outcome;

    public AwaitLeasable(Leases leases, Request request, PollOutcome<ReceiveOutcome.Kind> outcome) {
        super(leases, request, outcome);

        this.outcome = outcome;
    }

    @Override
    protected void onCommitted() {
        outcome.onCommitted(result());
    }

    @Override
    boolean tryReceive(TopicLeases topic, MessageSelector selector, Decision decision) {
        return selector.hasDeliverable(this, topic, decision);
    }
}
