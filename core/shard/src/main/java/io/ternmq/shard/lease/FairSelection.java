package io.ternmq.shard.lease;

import io.ternmq.protocol.receive.Ordering;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Selects a fair group's messages from several queues, so that each key has one turn in all. Shard thread only. */
final class FairSelection {

    private FairSelection() {}

    static void choose(DeliveryBatch batch, Search search, List<QueueLeases> queues, Ordering ordering) {
        for (QueueLeases queue : queues) {
            queue.applyRules(ordering == Ordering.ALL ? ordering : Ordering.NONE, search.routing());
            if (!queue.selection().readAhead(search)) {
                batch.markIncomplete();
            }
        }
        List<QueueLeases> active = queues.stream()
                .filter(queue -> queue.selection().next(search) != null)
                .toList();
        while (ordering != Ordering.NONE ? batch.acceptsKey() : !batch.isFull()) {
            MessageLease next = next(active, search);
            if (next == null) {
                break;
            }
            QueueSelection selection = next.queue().selection();
            if (ordering != Ordering.NONE && next.isChained()) {
                selection.chooseKey(next, batch, search);
            } else if (!selection.chooseIfPresent(next, batch, search)) {
                break;
            }
        }
        if (batch.isEmpty() && !active.isEmpty()) {
            batch.markIncomplete(); // the candidates were filtered out or blocked, so others can be read now
        }
    }

    private static @Nullable MessageLease next(List<QueueLeases> queues, Search search) {
        MessageLease next = null;
        for (int i = 0; i < queues.size(); i++) {
            MessageLease candidate = queues.get(i).selection().next(search);
            next = candidate != null && candidate.precedes(next) ? candidate : next;
        }
        return next;
    }
}
