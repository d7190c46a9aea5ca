package io.ternmq.shard.lease;

import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.PollOutcome;
import java.util.List;

/**
 * Finds the queues from which a group could receive a message now, without receiving it. Ignores tags. Queue 0 also
 * stands for the group's retry topic.
 */
public final class FindLeasableQueues extends LeasePoll {

    private List<Integer> queueIds = List.of();

    private final PollOutcome<List<Integer>> outcome;

    public FindLeasableQueues(Leases leases, Request request, PollOutcome<List<Integer>> outcome) {
        super(leases, request, outcome);

        this.outcome = outcome;
    }

    @Override
    protected void onCommitted() {
        outcome.onCommitted(queueIds);
    }

    @Override
    boolean tryReceive(TopicLeases topic, MessageSelector selector, Decision decision) {
        queueIds = selector.deliverableQueues(request(), topic, decision);
        return !queueIds.isEmpty();
    }
}
