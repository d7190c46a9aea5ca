package io.ternmq.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.BackupAdmin;
import io.ternmq.admin.NodeReport;
import io.ternmq.cli.doctor.Finding.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeChecksTest {
    private static final long MIB = 1024 * 1024;
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    @ParameterizedTest
    @CsvSource(textBlock = """
            # file system, free MiB of 10,000, fsync median and maximum in ms, open files and limit,
            # live and maximum heap in MiB, days until expiry; the one check that is not OK
            ext4,  5000,  1,   5,  100, 65536,  50, 256, 90, ,            ,
            ext4,    10,  1,   5,  100, 65536,  50, 256, 90, disk,        FAIL
            ext4,   900,  1,   5,  100, 65536,  50, 256, 90, disk,        WARN
            tmpfs, 5000,  1,   5,  100, 65536,  50, 256, 90, disk,        WARN
            nfs4,  5000,  1,   5,  100, 65536,  50, 256, 90, disk,        WARN
            ext4,  5000, 30,  40,  100, 65536,  50, 256, 90, fsync,       WARN
            ext4,  5000,  1, 900,  100, 65536,  50, 256, 90, fsync,       WARN
            ext4,  5000,  1,   5,  100,  1024,  50, 256, 90, files,       WARN
            ext4,  5000,  1,   5, 1000,  1024,  50, 256, 90, files,       FAIL
            ext4,  5000,  1,   5,    0,     0,  50, 256, 90, files,       SKIP
            ext4,  5000,  1,   5,  100, 65536, 240, 256, 90, heap,        WARN
            ext4,  5000,  1,   5,  100, 65536,  20,  64, 90, heap,        WARN
            ext4,  5000,  1,   5,  100, 65536,  50, 256, 29, certificate, WARN
            ext4,  5000,  1,   5,  100, 65536,  50, 256, -1, certificate, FAIL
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
            String check,
            Level level) {
        var report = new NodeReport(
                "1",
                NOW,
                NOW,
                new NodeReport.Disk(
                        "/data", type, freeMib * MIB, 10_000 * MIB, 64 * MIB, medianMs * 1000, maxMs * 1000, null),
                new NodeReport.ProcessUse(files, filesMax, 4096, liveMib * MIB, heapMib * MIB),
                new NodeReport.Listener("mq", 10911, true),
                List.of(new NodeReport.CertificateExpiry("tls.certificate", NOW.plus(Duration.ofDays(days)), "CN=mq")));

        assertThat(NodeChecks.of(report)).hasSize(5).allSatisfy(finding -> {
            assertThat(finding.level()).isEqualTo(finding.check().equals(check) ? level : Level.OK);
            assertThat(finding.remedy().isEmpty()).isEqualTo(finding.level().compareTo(Level.WARN) < 0);
        });
    }

    @ParameterizedTest
    @CsvSource({"true, false, 1", "true, true, 0", "false, false, 0", "true, , 0"})
    void warnsOfAnOpenInterNodePort(boolean isRemotelyReachable, Boolean authenticatesNodes, int warnings) {
        var disk = new NodeReport.Disk("/data", "ext4", 5_000 * MIB, 10_000 * MIB, 64 * MIB, 1, 1, null);
        var listener = new NodeReport.Listener("mq", 10911, isRemotelyReachable, authenticatesNodes);

        assertThat(NodeChecks.of(new NodeReport("1", NOW, NOW, disk, null, listener, List.of())))
                .filteredOn(finding -> finding.level() == Level.WARN)
                .hasSize(warnings);
    }

    @ParameterizedTest
    @CsvSource({"25, 0, , OK", "27, 0, , WARN", "100, 168, , OK", "171, 168, , WARN", "1, 6, disk full, FAIL"})
    void judgesTheLastBackupByItsSchedule(long ageHours, long intervalHours, String failure, Level level) {
        Instant time = NOW.minus(Duration.ofHours(ageHours));
        var last = new BackupAdmin.BackupSummary("1", "/backups", time, time, 1, 1, 1, false, false);
        var status = new BackupAdmin.BackupStatus("/backups", intervalHours * 3600, 0, last, null, failure, null);

        assertThat(Examination.backup(status, NOW).level()).isEqualTo(level);
    }

    @ParameterizedTest
    @CsvSource({
        "-5, 5, -5, 5, OK",
        "-9000, 9000, -5, 5, OK",
        "2000, 2010, -5, 5, FAIL",
        "2000, 2010, 2000, 2010, WARN",
        "-2010, -2000, -2010, -2000, WARN"
    })
    void reportsOnlyAClockSkewThatTheNetworkCannotExplain(long aMin, long aMax, long bMin, long bMax, Level level) {
        assertThat(ClockOffset.check(List.of(new ClockOffset("a", aMin, aMax), new ClockOffset("b", bMin, bMax)))
                        .level())
                .isEqualTo(level);
    }
}
