package io.ternmq.cluster.replica;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Lives of simulated clusters: {@code -Dternmq.seeds=N} lives as many as wanted, {@code -Dternmq.seed=SEED} one again.
 */
@Tag("slow")
class ClusterLifeTest {
    private static final int SEEDS = 25;

    @Test
    void nothingAcknowledgedIsLostOrDoubledAndAllNodesHaveTheSame() throws IOException {
        Long only = Long.getLong("ternmq.seed");
        long first = only == null ? 0 : only;
        long count = only == null ? Integer.getInteger("ternmq.seeds", SEEDS) : 1;
        for (long seed = first; seed < first + count; seed++) {
            try {
                new ClusterLife(seed).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + " (-Dternmq.seed=" + seed + " lives it again)", e);
            }
        }
    }
}
