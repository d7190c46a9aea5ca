package io.ternmq.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.config.NodeAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class BootstrapConfigTest {
    private static final NodeAddress THERE = new NodeAddress("10.0.0.2", 10_911);
    private static final List<String> NODES = List.of("10.0.0.1:10911", "10.0.0.2:10911", "10.0.0.3:10911");

    @Test
    void roundTripsThroughItsText() {
        for (int replicas : new int[] {ClusterLayout.EVERY_NODE, 3}) {
            BootstrapConfig terms = terms(2, replicas);
            assertThat(BootstrapConfig.parse(terms.text())).isEqualTo(terms);
        }
    }

    @Test
    void aDifferentNumberOfReplicasIsNamedWithBothValues() {
        assertThat(terms(2, 3).difference(THERE, terms(2, ClusterLayout.EVERY_NODE)))
                .startsWith("cluster.replicas: 3, and not set on 10.0.0.2:10911");
        assertThat(terms(2, 3).difference(THERE, terms(3, 3))).startsWith("cluster.shards: 2, and 3 on 10.0.0.2:10911");
        assertThat(terms(2, 3).difference(THERE, terms(2, 3))).isNull();
    }

    private static BootstrapConfig terms(int shards, int replicas) {
        return new BootstrapConfig(new ClusterLayout(shards, replicas), NODES);
    }
}
