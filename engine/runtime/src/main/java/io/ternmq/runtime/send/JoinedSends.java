package io.ternmq.runtime.send;

import io.ternmq.JobResult;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.QueueSelector;
import io.ternmq.RecallResult;
import io.ternmq.SendReceipt;
import io.ternmq.UnsupportedException;
import io.ternmq.engine.Engine;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.TransactionOutbox;
import io.ternmq.runtime.message.Awaiting;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes within the caller's transaction, to the queue's database or to the outbox. It runs on the calling thread,
 * which owns the resource. Thread-safe.
 */
record JoinedSends(
        Engine engine,
        AsyncSends asyncSends,
        SendPlan plan,
        SendInterceptorChain interceptors,
        @Nullable TransactionOutbox outbox) {

    boolean canJoin(Object resource) {
        return outbox == null ? engine.canJoin(resource) : outbox.canJoin(resource);
    }

    /** Returns false if a custom selector binds the message to a partition, because a relay knows only the default. */
    boolean isRelayable(Message message) {
        return plan.hasDefaultSelector()
                || message.job().isPresent()
                || !plan.selector().isBound(message);
    }

    /**
     * Stores messages in their order, or none if one is invalid. After any other failure, the caller must roll back. A
     * missing topic is created first, and remains even if the transaction rolls back.
     */
    List<SendReceipt> send(List<OutgoingMessage> batch, Object resource) {
        return interceptors.await(() -> List.copyOf(store(batch, resource)), batch, List::get);
    }

    private List<SendReceipt> store(List<OutgoingMessage> batch, Object resource) {
        asyncSends.await(batch, plan.timeout());
        OutgoingMessage first = batch.getFirst();
        if (outbox != null) {
            if (first.job() == null && !batch.stream().allMatch(each -> isRelayable(each.message()))) {
                throw new UnsupportedException("selector: a custom one for a message to '"
                        + first.message().topic() + "' that goes through the outbox (expected: the default selector,"
                        + " by which the outbox places every key)");
            }
            return outbox.send(batch, resource);
        }
        if (batch.size() > 1) {
            batch.forEach(engine::checkJoined);
        }
        List<Partition> partitions =
                Awaiting.get(engine.writable(first.message().topic()), plan.timeout());
        Partition[] targets = new Partition[batch.size()];
        QueueSelector selector = (first.job() == null ? plan : plan.forJob()).selector();
        for (ListPart part : ListPart.split(batch, selector)) {
            Partition partition = selector.select(part.selecting(), partitions);
            part.indexes().forEach(index -> targets[index] = partition);
        }
        List<SendReceipt> receipts = new ArrayList<>(batch.size());
        for (int i = 0; i < targets.length; i++) {
            OutgoingMessage routed = plan.deferred(batch.get(i), partitions.size());
            receipts.add(Awaiting.get(engine.send(targets[i], routed, resource)));
        }
        return receipts;
    }

    RecallResult recall(String topic, String handle, Object resource) {
        if (outbox == null) {
            return Awaiting.get(engine.recall(topic, handle, resource));
        }
        if (!outbox.hasIssued(handle)) {
            engine.checkRecallHandle(handle);
        }
        return outbox.recall(topic, handle, resource);
    }

    /** @param request see {@link OutgoingMessage#cancellation} */
    JobResult cancel(OutgoingMessage request, Object resource) {
        asyncSends.await(List.of(request), plan.timeout()); // such a send may create the topic
        if (outbox == null && !Awaiting.get(engine.mayHaveJobs(request.message().topic()))) {
            return JobResult.NOT_PENDING;
        }
        return store(List.of(request), resource).getFirst().jobResult().orElseThrow();
    }
}
