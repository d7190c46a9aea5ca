package io.ternmq.checker;

import static io.ternmq.checker.Scenario.once;
import static io.ternmq.checker.fault.Fault.CORRUPTION_DURING_RESIZE;
import static io.ternmq.checker.fault.Fault.LEADER_TRANSFER;
import static io.ternmq.checker.fault.Fault.LOG_CORRUPTION;
import static io.ternmq.checker.fault.Fault.NEW_SHARD_HANDOVER;
import static io.ternmq.checker.fault.Fault.PAUSE;
import static io.ternmq.checker.fault.Fault.RAFT_LOG_CORRUPTION;
import static io.ternmq.checker.fault.Fault.RESCUE;
import static io.ternmq.checker.fault.Fault.STALLED_VOTER;
import static io.ternmq.checker.fault.Fault.UPGRADE;
import static io.ternmq.checker.fault.Fault.WITHHELD_RESPONSES;

import io.ternmq.checker.fault.Fault;
import io.ternmq.checker.rule.Goal;
import io.ternmq.checker.workload.Workload;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Clusters that start with one shard. */
@Tag("soak")
class ClusterSoakTest {
    static List<Scenario> scenarios() {
        return List.of(
                once(
                                Deployment.CLUSTER,
                                List.of(
                                        Workload.KAFKA,
                                        Workload.GRPC,
                                        Workload.HTTP,
                                        Workload.ORDERED,
                                        Workload.DEDUPLICATION,
                                        Workload.DELAYS,
                                        Workload.BULK,
                                        Workload.PURGES,
                                        Workload.SCHEDULES),
                                UPGRADE,
                                LEADER_TRANSFER,
                                STALLED_VOTER,
                                LOG_CORRUPTION,
                                PAUSE,
                                RESCUE,
                                RAFT_LOG_CORRUPTION)
                        .reaching(
                                Goal.SEND_DURING_UPGRADE, Goal.FAILOVER, Goal.RECOVERED_OFFSET, Goal.DELAYED_DELIVERY),
                once(
                                Deployment.CLUSTER,
                                List.of(Workload.KAFKA, Workload.ORDERED),
                                CORRUPTION_DURING_RESIZE,
                                NEW_SHARD_HANDOVER,
                                WITHHELD_RESPONSES)
                        .reaching(Goal.SEND_WITHOUT_QUORUM, Goal.FAILOVER),
                once(
                                Deployment.CLUSTER,
                                List.of(Workload.ARCHIVE, Workload.COMPACTION, Workload.DELAYS),
                                UPGRADE,
                                Fault.POWER_LOSS,
                                LOG_CORRUPTION,
                                Fault.RESTORE)
                        .reaching(Goal.FREED_MIDDLE_SEGMENT, Goal.SEND_DURING_UPGRADE),
                once(
                                Deployment.CLUSTER,
                                List.of(Workload.ORDERED),
                                Fault.LASTING_NODE_LOSS,
                                Fault.LASTING_QUORUM_LOSS,
                                Fault.LASTING_FULL_DISK)
                        .reaching(Goal.NAMED_FAULT),
                once(Deployment.NAMES, List.of(Workload.ORDERED, Workload.HTTP), Fault.NEW_ADDRESSES, Fault.DNS_OUTAGE)
                        .reaching(Goal.FAILOVER),
                // At the full load, five nodes on two cores miss the limit for recovery, because they wait for the CPU.
                new Scenario(Deployment.GROWTH, Long.getLong("ternmq.seed", 1), 1, List.of(), List.of())
                        .withLoad(40)
                        .reaching(Goal.PARTITION_CHANGE, Goal.FAILOVER));
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void noGuaranteeBreaks(Scenario scenario) throws Exception {
        GuaranteesTest.check(scenario);
    }
}
