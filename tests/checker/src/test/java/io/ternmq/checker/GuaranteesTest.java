package io.ternmq.checker;

import static io.ternmq.checker.fault.Fault.ADD_SHARD;
import static io.ternmq.checker.fault.Fault.ASYNCHRONOUS_FAILOVER;
import static io.ternmq.checker.fault.Fault.BACKUP;
import static io.ternmq.checker.fault.Fault.BURST;
import static io.ternmq.checker.fault.Fault.CLIENT_KILL;
import static io.ternmq.checker.fault.Fault.CLIENT_PAUSE;
import static io.ternmq.checker.fault.Fault.CLOCK_JUMP;
import static io.ternmq.checker.fault.Fault.CORRUPTION_DURING_RESIZE;
import static io.ternmq.checker.fault.Fault.CRASH_POINT;
import static io.ternmq.checker.fault.Fault.DEADLOCKS;
import static io.ternmq.checker.fault.Fault.FULL_DISK;
import static io.ternmq.checker.fault.Fault.FULL_PARTITION;
import static io.ternmq.checker.fault.Fault.INDEX_CORRUPTION;
import static io.ternmq.checker.fault.Fault.INTERRUPTED_REPAIR;
import static io.ternmq.checker.fault.Fault.KILL;
import static io.ternmq.checker.fault.Fault.LEADER_TRANSFER;
import static io.ternmq.checker.fault.Fault.LOCKOUT;
import static io.ternmq.checker.fault.Fault.LOG_CORRUPTION;
import static io.ternmq.checker.fault.Fault.LOST_DISKS;
import static io.ternmq.checker.fault.Fault.NEW_SHARD_HANDOVER;
import static io.ternmq.checker.fault.Fault.ONE_WAY_PARTITION;
import static io.ternmq.checker.fault.Fault.PACKET_LOSS;
import static io.ternmq.checker.fault.Fault.PARTIAL_PARTITION;
import static io.ternmq.checker.fault.Fault.PAUSE;
import static io.ternmq.checker.fault.Fault.POINT_IN_TIME_RESTORE;
import static io.ternmq.checker.fault.Fault.POWER_LOSS;
import static io.ternmq.checker.fault.Fault.RAFT_LOG_CORRUPTION;
import static io.ternmq.checker.fault.Fault.READ_ONLY;
import static io.ternmq.checker.fault.Fault.REPLACEMENT;
import static io.ternmq.checker.fault.Fault.RESCUE;
import static io.ternmq.checker.fault.Fault.RESIZE;
import static io.ternmq.checker.fault.Fault.RESTART;
import static io.ternmq.checker.fault.Fault.RESTORE;
import static io.ternmq.checker.fault.Fault.SLOW_DISK;
import static io.ternmq.checker.fault.Fault.SPLIT_LEADERS;
import static io.ternmq.checker.fault.Fault.STALLED_DISK;
import static io.ternmq.checker.fault.Fault.STALLED_VOTER;
import static io.ternmq.checker.fault.Fault.SWITCHOVER;
import static io.ternmq.checker.fault.Fault.TOPIC_RECOVERY;
import static io.ternmq.checker.fault.Fault.UPGRADE;
import static io.ternmq.checker.fault.Fault.WITHHELD_RESPONSES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ternmq.checker.fault.Fault;
import io.ternmq.checker.rule.Rule;
import io.ternmq.checker.workload.Workload;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Short runs with a fixed seed, or that of {@code -Dternmq.seed}. Together they cover every target, workload and fault,
 * except the steps of growth.
 */
class GuaranteesTest {
    private static final Path RUNS = Path.of("target", "runs");
    private static final String PROCESSORS = "processors";

    /** Scenarios that occupy two processors. */
    static List<Scenario> clusters() {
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
                        RAFT_LOG_CORRUPTION),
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
                        INTERRUPTED_REPAIR),
                once(
                        Deployment.SPREAD,
                        List.of(
                                Workload.REMOTING,
                                Workload.TRANSACTIONS,
                                Workload.RETRIES,
                                Workload.RECEIVERS,
                                Workload.BATCH_HANDLERS),
                        RESIZE,
                        REPLACEMENT,
                        ONE_WAY_PARTITION,
                        FULL_PARTITION),
                once(
                        Deployment.CLUSTER,
                        List.of(Workload.KAFKA, Workload.ORDERED),
                        CORRUPTION_DURING_RESIZE,
                        NEW_SHARD_HANDOVER,
                        WITHHELD_RESPONSES));
    }

    /** Scenarios that occupy one processor, and so run two at a time. */
    static List<Scenario> others() {
        return List.of(
                once(
                        Deployment.MYSQL,
                        List.of(
                                Workload.OUTBOX,
                                Workload.HTTP,
                                Workload.ORDERED,
                                Workload.DELAYS,
                                Workload.CANCELLATIONS,
                                Workload.DEDUPLICATION,
                                Workload.BULK,
                                Workload.BROADCAST,
                                Workload.SCHEDULES),
                        ASYNCHRONOUS_FAILOVER,
                        LOCKOUT,
                        DEADLOCKS),
                once(
                        Deployment.SERVER,
                        List.of(
                                Workload.REMOTING,
                                Workload.GRPC,
                                Workload.MQTT,
                                Workload.ORDERED,
                                Workload.TRANSACTIONS,
                                Workload.RETRIES,
                                Workload.DELETIONS,
                                Workload.FILTERS,
                                Workload.LANES,
                                Workload.USERS,
                                Workload.LIBRDKAFKA),
                        RESTORE,
                        INDEX_CORRUPTION,
                        FULL_DISK,
                        CLIENT_KILL,
                        RESTART,
                        ADD_SHARD,
                        BURST),
                once(
                        Deployment.BACKUPS,
                        List.of(
                                Workload.HTTP,
                                Workload.PURGES,
                                Workload.DELETIONS,
                                Workload.DELAYS,
                                Workload.BULK,
                                Workload.RETENTION,
                                Workload.BROADCAST),
                        BACKUP,
                        POINT_IN_TIME_RESTORE,
                        TOPIC_RECOVERY,
                        LOST_DISKS,
                        CLOCK_JUMP),
                once(
                        Deployment.POSTGRESQL,
                        List.of(
                                Workload.OUTBOX,
                                Workload.HTTP,
                                Workload.BATCH_HANDLERS,
                                Workload.RETRIES,
                                Workload.TRANSACTIONS,
                                Workload.PARTITION_COUNTS,
                                Workload.RECEIVERS,
                                Workload.FILTERS),
                        ASYNCHRONOUS_FAILOVER,
                        READ_ONLY,
                        CLIENT_PAUSE,
                        PACKET_LOSS),
                once(
                        Deployment.MARIADB,
                        List.of(
                                Workload.OUTBOX,
                                Workload.ORDERED,
                                Workload.PRIORITIES,
                                Workload.PURGES,
                                Workload.DELETIONS,
                                Workload.GROUP_SETTINGS,
                                Workload.RETENTION,
                                Workload.LANES),
                        SWITCHOVER,
                        KILL,
                        DEADLOCKS),
                once(
                        Deployment.FILE,
                        List.of(
                                Workload.COMPACTION,
                                Workload.RETENTION,
                                Workload.ORDERED,
                                Workload.DELAYS,
                                Workload.CANCELLATIONS,
                                Workload.TRANSACTIONS,
                                Workload.PRIORITIES,
                                Workload.SCHEDULES),
                        CRASH_POINT,
                        SLOW_DISK,
                        POWER_LOSS),
                once(Deployment.SERVER, List.of(Workload.RECORD_BATCHES), POWER_LOSS),
                once(Deployment.SERVER, List.of(Workload.KAFKA_TRANSACTIONS, Workload.KAFKA_STREAMS), POWER_LOSS));
    }

    /** Returns the shortest run in which all the faults occur. */
    private static Scenario once(Deployment target, List<Workload> workloads, Fault... faults) {
        return IntStream.rangeClosed(1, faults.length)
                .mapToObj(rounds ->
                        new Scenario(target, Long.getLong("ternmq.seed", 1), rounds, List.of(faults), workloads))
                .filter(scenario -> scenario.schedule().faults().toList().containsAll(List.of(faults)))
                .findFirst()
                .orElseThrow();
    }

    /** Five nodes need more time and processors than a build has, so only {@code bench/check} runs this. */
    private static Scenario growth() {
        return new Scenario(Deployment.GROWTH, 1, 1, List.of(), List.of());
    }

    @Test
    void theScenariosCoverEveryTargetWorkloadAndFault() {
        List<Scenario> all = new ArrayList<>(clusters());
        all.addAll(others());
        assertThat(all.stream().flatMap(scenario -> scenario.workloads().stream()))
                .contains(Workload.values());
        all.add(growth());

        assertThat(all).extracting(Scenario::target).contains(Deployment.values());
        assertThat(all.stream().flatMap(scenario -> scenario.schedule().faults()))
                .contains(Fault.values());
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("clusters")
    @ResourceLock(value = PROCESSORS, mode = ResourceAccessMode.READ_WRITE)
    void noGuaranteeBreaksInACluster(Scenario scenario) throws Exception {
        check(scenario);
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("others")
    @ResourceLock(value = PROCESSORS, mode = ResourceAccessMode.READ)
    @Execution(ExecutionMode.CONCURRENT)
    void noGuaranteeBreaks(Scenario scenario) throws Exception {
        check(scenario);
    }

    private static void check(Scenario scenario) throws Exception {
        List<String> missing = Sandbox.missing(scenario);
        assumeTrue(missing.isEmpty(), "needs " + missing);
        Sandbox.prepare();

        Sandbox.Result result = Sandbox.run(scenario, RUNS);
        if (result.summary().endsWith(List.of(Rule.RECOVERY).toString())) {
            // Only this rule depends on the speed of the machine. No other failure gets a second run.
            System.out.println("The recovery was too slow; repeating the run. " + result.report());
            result = Sandbox.run(scenario, RUNS);
        }

        assertThat(result.passed())
                .withFailMessage("%sLogs and history: %s", result.report(), result.directory())
                .isTrue();
        System.out.println(result.summary());
    }
}
