package io.ternmq.checker.workload;

import io.ternmq.Admin;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Type;

/** Raises and lowers the partition count of a topic whose ordered producers and consumers keep running. */
final class PartitionCountWorkload {
    private static final int PARTITIONS_MAX = 5;

    private PartitionCountWorkload() {}

    static void step(Actor actor, Admin admin) {
        int partitions = 1 + actor.random.nextInt(PARTITIONS_MAX);
        Operation.Builder change =
                actor.operation(Type.SET_PARTITIONS).topic(Topics.REPARTITIONED).value(partitions);
        Outcome unused = actor.change(change, () -> admin.putTopic(Topics.REPARTITIONED, partitions));
    }
}
