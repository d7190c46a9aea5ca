package io.ternmq.checker.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class WorkloadTest {
    private static final List<Set<Workload>> DRAWS = LongStream.rangeClosed(1, 200)
            .mapToObj(seed -> Workload.draw(seed, EnumSet.allOf(Workload.class)))
            .toList();

    @Test
    void aRecordedSeedKeepsItsWorkloads() {
        Set<Workload> drawn = Workload.draw(500_713, EnumSet.range(Workload.REMOTING, Workload.LIBRDKAFKA));
        assertThat(drawn)
                .hasToString("[HTTP, MQTT, KAFKA, ORDERED, CANCELLATIONS, RETRIES, TRANSACTIONS, DEDUPLICATION,"
                        + " FILTERS, RECEIVERS, BROADCAST, RETENTION, USERS, SHARE_GROUPS]");
    }

    @Test
    void consecutiveSeedsRunEachWorkloadWithAndWithoutEachOther() {
        for (Workload one : Workload.values()) {
            for (Workload other : EnumSet.complementOf(EnumSet.of(one))) {
                assertThat(DRAWS).anyMatch(drawn -> drawn.contains(one) && !drawn.contains(other));
                assertThat(DRAWS.stream().anyMatch(drawn -> drawn.contains(one) && drawn.contains(other)))
                        .as("%s with %s", one, other)
                        .isEqualTo(!Workload.conflict(List.of(one, other)));
            }
        }
    }
}
