package io.ternmq.checker;

import static io.ternmq.checker.Scenario.once;
import static io.ternmq.checker.fault.Fault.ADD_SHARD;
import static io.ternmq.checker.fault.Fault.ASYNCHRONOUS_FAILOVER;
import static io.ternmq.checker.fault.Fault.BACKUP;
import static io.ternmq.checker.fault.Fault.BURST;
import static io.ternmq.checker.fault.Fault.CLIENT_KILL;
import static io.ternmq.checker.fault.Fault.CLIENT_PAUSE;
import static io.ternmq.checker.fault.Fault.CLOCK_JUMP;
import static io.ternmq.checker.fault.Fault.CRASH_POINT;
import static io.ternmq.checker.fault.Fault.DEADLOCKS;
import static io.ternmq.checker.fault.Fault.FULL_DISK;
import static io.ternmq.checker.fault.Fault.INDEX_CORRUPTION;
import static io.ternmq.checker.fault.Fault.KILL;
import static io.ternmq.checker.fault.Fault.LOCKOUT;
import static io.ternmq.checker.fault.Fault.LOST_DISKS;
import static io.ternmq.checker.fault.Fault.PACKET_LOSS;
import static io.ternmq.checker.fault.Fault.POINT_IN_TIME_RESTORE;
import static io.ternmq.checker.fault.Fault.POWER_LOSS;
import static io.ternmq.checker.fault.Fault.READ_ONLY;
import static io.ternmq.checker.fault.Fault.RESTART;
import static io.ternmq.checker.fault.Fault.RESTORE;
import static io.ternmq.checker.fault.Fault.SLOW_DISK;
import static io.ternmq.checker.fault.Fault.SWITCHOVER;
import static io.ternmq.checker.fault.Fault.TOPIC_RECOVERY;

import io.ternmq.checker.fault.Fault;
import io.ternmq.checker.rule.Goal;
import io.ternmq.checker.workload.Workload;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Servers, embedded queues, databases and backups. */
@Tag("soak")
class StandaloneSoakTest {
    static List<Scenario> scenarios() {
        return List.of(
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
                                BURST)
                        .reaching(Goal.BURST, Goal.REVOKED_SEND, Goal.LANE_DELIVERY, Goal.DEAD_LETTER),
                once(Deployment.SERVER, List.of(Workload.ORDERED), Fault.LASTING_FULL_DISK, Fault.LASTING_STALLED_DISK)
                        .reaching(Goal.NAMED_FAULT),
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
                                CLOCK_JUMP)
                        .reaching(Goal.RESTORED_MESSAGE, Goal.LOST_COMMITS, Goal.EXPIRY),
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
                                POWER_LOSS,
                                CLOCK_JUMP)
                        .reaching(Goal.CRASH_POINT, Goal.WRONG_CLOCK, Goal.SURPLUS_SEGMENT, Goal.EXPIRY),
                once(
                                Deployment.BACKUPS,
                                List.of(Workload.ARCHIVE, Workload.DELAYS, Workload.PURGES),
                                POINT_IN_TIME_RESTORE,
                                LOST_DISKS,
                                POWER_LOSS)
                        .reaching(Goal.FREED_MIDDLE_SEGMENT, Goal.RESTORED_MESSAGE),
                once(Deployment.FILE, List.of(Workload.ARCHIVE), Fault.UPGRADE, INDEX_CORRUPTION)
                        .reaching(Goal.FREED_MIDDLE_SEGMENT),
                once(
                                Deployment.POSTGRESQL,
                                List.of(Workload.DELAYS, Workload.CANCELLATIONS, Workload.DEDUPLICATION),
                                Fault.UPGRADE)
                        .reaching(Goal.SEND_DURING_UPGRADE, Goal.CANCELLATION),
                once(Deployment.SERVER, List.of(Workload.RECORD_BATCHES), POWER_LOSS)
                        .reaching(Goal.COMPRESSED_BATCH),
                once(
                                Deployment.SERVER,
                                List.of(Workload.KAFKA_TRANSACTIONS, Workload.KAFKA_STREAMS),
                                POWER_LOSS,
                                Fault.COORDINATOR_CRASH)
                        .reaching(Goal.COORDINATOR_CRASH),
                once(Deployment.OUTBOX, List.of(Workload.OUTBOX), KILL, CLIENT_KILL, POWER_LOSS, Fault.UPGRADE)
                        .reaching(Goal.COMMIT_WITHOUT_SERVER, Goal.SECOND_APPLICATION),
                once(Deployment.OUTBOX_MYSQL, List.of(Workload.OUTBOX), ASYNCHRONOUS_FAILOVER)
                        .reaching(Goal.LOST_COMMITS, Goal.SECOND_APPLICATION),
                once(Deployment.OUTBOX_MYSQL, List.of(Workload.OUTBOX), Fault.WRONG_SECRET, Fault.LONG_OUTAGE)
                        .reaching(Goal.COMMIT_WITHOUT_SERVER, Goal.COMMIT_WITH_WRONG_SECRET, Goal.SECOND_APPLICATION),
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
                                DEADLOCKS)
                        .reaching(Goal.LOST_COMMITS, Goal.CANCELLATION),
                once(
                                Deployment.POSTGRESQL,
                                List.of(
                                        Workload.OUTBOX,
                                        Workload.HTTP,
                                        Workload.BATCH_HANDLERS,
                                        Workload.FAIR_KEYS,
                                        Workload.RETRIES,
                                        Workload.TRANSACTIONS,
                                        Workload.PARTITION_COUNTS,
                                        Workload.RECEIVERS,
                                        Workload.FILTERS),
                                ASYNCHRONOUS_FAILOVER,
                                READ_ONLY,
                                CLIENT_PAUSE,
                                PACKET_LOSS)
                        .reaching(Goal.LOST_COMMITS, Goal.EXPIRED_LEASE, Goal.DEAD_LETTER),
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
                                DEADLOCKS)
                        .reaching(Goal.EXPIRY, Goal.LANE_DELIVERY, Goal.REMOVAL));
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void noGuaranteeBreaks(Scenario scenario) throws Exception {
        GuaranteesTest.check(scenario);
    }
}
