package io.ternmq.checker.workload;

import io.ternmq.Admin;
import io.ternmq.checker.client.RestClient;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Type;
import java.util.List;
import java.util.Optional;

/** Raises and lowers the partition count of a topic whose ordered producers and consumers keep running. */
final class PartitionCountWorkload {
    private static final int QUEUES_MAX = 5;

    /** Neither two nor three shards share any of them equally, so they are rejected until an upgrade is finalized. */
    private static final List<Integer> TOTALS = List.of(17, 19, 23, 25);

    private final Admin admin;
    private final Optional<RestClient> rest;
    private int nextTotal;

    /** @param rest a server's, for the totals, because the application may run a client that knows none */
    PartitionCountWorkload(Admin admin, Optional<RestClient> rest) {
        this.rest = rest;
        this.admin = admin;
    }

    void step(Actor actor) {
        boolean isTotal = rest.isPresent() && actor.random.nextBoolean();
        int count = isTotal ? TOTALS.get(nextTotal) : 1 + actor.random.nextInt(QUEUES_MAX);
        Operation.Builder change =
                actor.operation(Type.SET_PARTITIONS).topic(Topics.REPARTITIONED).value(count);
        if (!isTotal) {
            Outcome _ = actor.change(change, () -> admin.putTopic(Topics.REPARTITIONED, count));
        } else if (actor.change(change, () -> rest.orElseThrow().setTotalPartitions(Topics.REPARTITIONED, count))
                == Outcome.OK) {
            nextTotal = Math.min(nextTotal + 1, TOTALS.size() - 1);
        }
    }
}
