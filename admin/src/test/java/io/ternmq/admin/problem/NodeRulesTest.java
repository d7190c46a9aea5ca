package io.ternmq.admin.problem;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.BackupAdmin;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.NodeReport;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeRulesTest {
    private static final long MIB = 1024 * 1024;
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    @ParameterizedTest
    @CsvSource(textBlock = """
            # file system, free MiB of 10,000, fsync median and maximum in ms, open files and limit,
            # live and maximum heap in MiB, days until expiry; the problem
            ext4,  5000,  1,   5,  100, 65536,  50, 256, 90,
            ext4,    10,  1,   5,  100, 65536,  50, 256, 90, disk-full
            ext4,   900,  1,   5,  100, 65536,  50, 256, 90, disk-low
            tmpfs, 5000,  1,   5,  100, 65536,  50, 256, 90, unsafe-storage
            nfs4,  5000,  1,   5,  100, 65536,  50, 256, 90, unsafe-storage
            ext4,  5000, 30,  40,  100, 65536,  50, 256, 90, slow-fsync
            ext4,  5000,  1, 900,  100, 65536,  50, 256, 90, slow-fsync
            ext4,  5000,  1,   5,  100,  1024,  50, 256, 90, file-limit-low
            ext4,  5000,  1,   5, 1000,  1024,  50, 256, 90, files-exhausted
            ext4,  5000,  1,   5,    0,     0,  50, 256, 90,
            ext4,  5000,  1,   5,  100, 65536, 240, 256, 90, heap-full
            ext4,  5000,  1,   5,  100, 65536,  20,  64, 90, heap-small
            ext4,  5000,  1,   5,  100, 65536,  50, 256, 29, certificate-expiring
            ext4,  5000,  1,   5,  100, 65536,  50, 256, -1, certificate-invalid
            """)
    void reportsEachProblemWithARemedy(
            String type,
            long freeMib,
            long medianMs,
            long maxMs,
            long files,
            long filesMax,
            long liveMib,
            long heapMib,
            long days,
            String kind) {
        var report = new NodeReport(
                "1",
                NOW,
                NOW,
                new NodeReport.Disk(
                        "/data", type, freeMib * MIB, 10_000 * MIB, 64 * MIB, medianMs * 1000, maxMs * 1000, null),
                new NodeReport.ProcessUse(files, filesMax, 4096, liveMib * MIB, heapMib * MIB),
                new NodeReport.Listener("mq", 10911, true),
                List.of(new NodeReport.CertificateExpiry("tls.certificate", NOW.plus(Duration.ofDays(days)), "CN=mq")));

        assertKind(NodeRules.check(report), kind);
    }

    @ParameterizedTest
    @CsvSource({"true, false, open-node-port", "true, true,", "false, false,", "true, ,"})
    void reportsAnOpenInterNodePort(boolean isRemotelyReachable, Boolean authenticatesNodes, String kind) {
        var disk = new NodeReport.Disk("/data", "ext4", 5_000 * MIB, 10_000 * MIB, 64 * MIB, 1, 1, null);
        var listener = new NodeReport.Listener("mq", 10911, isRemotelyReachable, authenticatesNodes);

        assertKind(NodeRules.check(new NodeReport("1", NOW, NOW, disk, null, listener, List.of())), kind);
    }

    @ParameterizedTest
    @CsvSource({
        "25, 0, ,",
        "27, 0, , backup-overdue",
        "100, 168, ,",
        "171, 168, , backup-overdue",
        "1, 6, disk full, backup-failed"
    })
    void judgesTheLastBackupByItsSchedule(long ageHours, long intervalHours, String failure, String kind) {
        Instant time = NOW.minus(Duration.ofHours(ageHours));
        var last = new BackupAdmin.BackupSummary("1", "/backups", time, time, 1, 1, 1, false, false);
        var status = new BackupAdmin.BackupStatus("/backups", intervalHours * 3600, 0, last, null, failure, null);

        assertKind(ServiceRules.backups(status, NOW), kind);
    }

    private static void assertKind(List<HealthProblem> problems, String kind) {
        assertThat(problems)
                .allMatch(problem -> !problem.remedy().isEmpty())
                .extracting(HealthProblem::kind)
                .isEqualTo(Stream.ofNullable(kind).toList());
    }
}
