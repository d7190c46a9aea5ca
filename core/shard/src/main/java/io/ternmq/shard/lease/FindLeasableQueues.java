package io.ternmq.shard.lease;

import io.ternmq.shard.command.Decision;
import java.util.List;

/** Finds the queues from which a group could receive a message now, without receiving it. Ignores tags. */
public abstract class FindLeasableQueues extends LeasePoll {

    private List<Integer> queueIds = List.of();

    protected FindLeasableQueues(Leases leases, Request request) {
        super(leases, request);
    }

    /** Returns the result, valid after completion. Queue 0 also stands for the group's retry topic. */
    protected final List<Integer> queueIds() {
        return queueIds;
    }

    @Override
    final boolean tryReceive(TopicLeases topic, MessageSelector selector, Decision decision) {
        queueIds = selector.deliverableQueues(request(), topic, decision);
        return !queueIds.isEmpty();
    }
}
