package io.ternmq.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.TurnedClock;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What happens to a replica in no simulated life. */
class ReplicaTest {
    private static final long TERM = 1;

    /** Else it might be chosen to lead, and nobody would be served. */
    @Test
    void aNodeThatCannotGoOnLeavesTheOrder() throws Exception {
        var node = new SimulatedNode(0, 1, new SimulatedOrder(new Random(1)), new TurnedClock(1_700_000_000_000L));
        byte[] batch = ByteBuffer.allocate(Replica.FRAME_HEADER_BYTES + 2)
                .putLong(TERM)
                .array();
        byte[] endWithoutBegin = BatchParts.split(batch, 1).get(1);

        node.replica().applied(TERM, 5, endWithoutBegin);
        node.replica().doWork(0);

        assertThat(node.hasLeft()).isTrue();
    }
}
