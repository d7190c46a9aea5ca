package io.ternmq.cluster.replica;

import io.ternmq.fixtures.Seeds;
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
        for (long seed : Seeds.range(SEEDS).toArray()) {
            try {
                new ClusterLife(seed).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + " (-Dternmq.seed=" + seed + " lives it again)", e);
            }
        }
    }
}
