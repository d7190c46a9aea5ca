package io.ternmq.checker;

import static io.ternmq.checker.Scenario.once;
import static io.ternmq.checker.fault.Fault.CLOCK_JUMP;
import static io.ternmq.checker.fault.Fault.COORDINATOR_CRASH;
import static io.ternmq.checker.fault.Fault.FULL_DISK;
import static io.ternmq.checker.fault.Fault.FULL_PARTITION;
import static io.ternmq.checker.fault.Fault.INTERRUPTED_REPAIR;
import static io.ternmq.checker.fault.Fault.KILL;
import static io.ternmq.checker.fault.Fault.ONE_WAY_PARTITION;
import static io.ternmq.checker.fault.Fault.PARTIAL_PARTITION;
import static io.ternmq.checker.fault.Fault.PARTICIPANT_CRASH;
import static io.ternmq.checker.fault.Fault.POWER_LOSS;
import static io.ternmq.checker.fault.Fault.REPLACEMENT;
import static io.ternmq.checker.fault.Fault.RESIZE;
import static io.ternmq.checker.fault.Fault.SPLIT_LEADERS;
import static io.ternmq.checker.fault.Fault.STALLED_DISK;

import io.ternmq.checker.rule.Goal;
import io.ternmq.checker.testbed.Jvm;
import io.ternmq.checker.workload.Workload;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Clusters with several shards. */
@Tag("soak")
class ShardsSoakTest {
    static List<Scenario> scenarios() {
        return List.of(
                once(
                                Deployment.SHARDS,
                                List.of(
                                        Workload.KAFKA,
                                        Workload.MQTT,
                                        Workload.HTTP,
                                        Workload.ORDERED,
                                        Workload.DEDUPLICATION,
                                        Workload.DELETIONS,
                                        Workload.GROUP_SETTINGS,
                                        Workload.PARTITION_COUNTS,
                                        Workload.SHARE_GROUPS),
                                PARTIAL_PARTITION,
                                SPLIT_LEADERS,
                                STALLED_DISK,
                                POWER_LOSS,
                                CLOCK_JUMP,
                                INTERRUPTED_REPAIR)
                        .reaching(Goal.FAILOVER, Goal.PARTITION_CHANGE, Goal.REMOVAL),
                once(
                                Deployment.SPREAD,
                                List.of(
                                        Workload.REMOTING,
                                        Workload.TRANSACTIONS,
                                        Workload.RETRIES,
                                        Workload.RECEIVERS,
                                        Workload.BATCH_HANDLERS,
                                        Workload.FAIR_KEYS),
                                RESIZE,
                                REPLACEMENT,
                                ONE_WAY_PARTITION,
                                FULL_PARTITION)
                        .reaching(Goal.DEAD_LETTER, Goal.EXPIRED_LEASE),
                once(
                                Deployment.SHARDS,
                                List.of(Workload.COMPACTION, Workload.USERS, Workload.LANES),
                                KILL,
                                SPLIT_LEADERS)
                        .reaching(Goal.SURPLUS_SEGMENT, Goal.REVOKED_SEND, Goal.LANE_DELIVERY),
                once(Deployment.UNEQUAL_DISKS, List.of(Workload.ARCHIVE, Workload.PURGES), KILL, FULL_DISK)
                        .reaching(Goal.FREED_MIDDLE_SEGMENT),
                once(
                                Deployment.SHARDS,
                                List.of(Workload.KAFKA, Workload.KAFKA_TRANSACTIONS),
                                COORDINATOR_CRASH,
                                PARTICIPANT_CRASH)
                        .on(Jvm.SHIPPED)
                        .withLoad(50)
                        .reaching(Goal.COORDINATOR_CRASH, Goal.PARTICIPANT_CRASH, Goal.RECOVERED_OFFSET));
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void noGuaranteeBreaks(Scenario scenario) throws Exception {
        GuaranteesTest.check(scenario);
    }
}
