package io.ternmq.server.wiring.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.problem.LimitRules;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryBudget;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ProxyAdmissionTest {
    private static final int BUDGET_BYTES = 256 << 20;

    private final MemoryAccount memory = new MemoryBudget(BUDGET_BYTES).openForNode(() -> 0);
    private final AtomicInteger connectionsMax = new AtomicInteger();
    private final ProxyAdmission admission = new ProxyAdmission(0, memory, connectionsMax::get);
    private final EmbeddedChannel client = new EmbeddedChannel();

    @Test
    void eachPortFollowsTheSettingAndARejectionIsAProblem() {
        connectionsMax.set(8_500);
        assertThat(admitAll(0)).isEqualTo(8_500);
        assertThat(LimitRules.check(List.of(memory.limits())))
                .extracting(HealthProblem::detail)
                .anyMatch(detail -> detail.startsWith("limit reached once")
                        && detail.contains("the proxy to the leader of shard 0"));
        assertThat(admission.admit(client, 1)).as("another port").isTrue();

        connectionsMax.set(8_600);
        assertThat(admitAll(0)).isEqualTo(100);
    }

    @Test
    void memoryLimitsTheConnectionsAndReturnsWhenTheyClose() {
        connectionsMax.set(Integer.MAX_VALUE);
        assertThat(admitAll(0)).isLessThan(BUDGET_BYTES / ProxyAdmission.CONNECTION_BYTES);

        var _ = client.close();

        connectionsMax.set(1);
        assertThat(admission.admit(new EmbeddedChannel(), 0)).isTrue();
    }

    private int admitAll(int portIndex) {
        int count = 0;
        while (admission.admit(client, portIndex)) {
            count++;
        }
        return count;
    }
}
