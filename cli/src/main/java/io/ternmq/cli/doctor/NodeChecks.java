package io.ternmq.cli.doctor;

import io.ternmq.admin.NodeReport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Evaluates the measurements of one node. */
public final class NodeChecks {
    private static final long MIB = 1024 * 1024;
    private static final long GIB = 1024 * MIB;
    private static final int DISK_FREE_PERCENT_MIN = 10;
    private static final long FSYNC_MEDIAN_MICROS_MAX = 20_000;

    /** Half of the default election timeout: a longer stall can cost a leader its leadership. */
    private static final long FSYNC_MICROS_MAX = 500_000;

    /** The file descriptors needed for segments, indexes and jars. */
    private static final int FILES_BESIDE_CONNECTIONS = 1_024;

    private static final int USED_PERCENT_MAX = 85;

    /** The documented minimum of 128 MB, less the survivor space that the JVM does not count. */
    private static final long HEAP_BYTES_MIN = 115 * MIB;

    private static final Duration CERTIFICATE_NOTICE = Duration.ofDays(30);
    private static final Set<String> VOLATILE_FILE_SYSTEMS = Set.of("tmpfs", "ramfs", "overlay");
    private static final Set<String> NETWORK_FILE_SYSTEMS = Set.of("nfs", "nfs4", "cifs", "smbfs", "9p");

    private NodeChecks() {}

    public static List<Finding> of(NodeReport report) {
        List<Finding> findings = new ArrayList<>();
        NodeReport.Disk disk = report.disk();
        if (disk.problem() != null) {
            findings.add(Finding.fail("disk", disk.problem(), ""));
        } else {
            findings.add(space(disk));
            findings.add(fsync(disk));
        }
        NodeReport.ProcessUse use = report.process();
        if (use != null) {
            findings.add(files(use));
            findings.add(heap(use));
        }
        report.certificates().forEach(certificate -> findings.add(certificate(certificate, report.ended())));
        if (report.listener().isRemotelyReachable()
                && Boolean.FALSE.equals(report.listener().authenticatesNodes())) {
            findings.add(
                    Finding.warn(
                            "node TLS",
                            "anyone who can reach port " + (report.listener().port() + 1)
                                    + " can read messages and change the cluster",
                            "set cluster.secret-file, and end with cluster.tls-mode=required; see docs/operate/cluster-tls.md"));
        }
        return findings;
    }

    private static Finding space(NodeReport.Disk disk) {
        String detail = "%s of %s free in %s (%s)"
                .formatted(size(disk.freeBytes()), size(disk.totalBytes()), disk.directory(), disk.type());
        String remedy = "enlarge the disk, purge or delete a topic, or shorten a retention";
        if (disk.freeBytes() < disk.reserveBytes()) {
            return Finding.fail("disk", detail + "; sends are rejected below " + size(disk.reserveBytes()), remedy);
        }
        if (disk.freeBytes() < Math.max(2 * disk.reserveBytes(), disk.totalBytes() / 100 * DISK_FREE_PERCENT_MIN)) {
            return Finding.warn("disk", detail, remedy);
        }
        if (VOLATILE_FILE_SYSTEMS.contains(disk.type())) {
            return Finding.warn(
                    "disk",
                    detail,
                    "move data.dir to a persistent volume: this one ends with its container or machine");
        }
        return NETWORK_FILE_SYSTEMS.contains(disk.type())
                ? Finding.warn("disk", detail, "move data.dir to a block device: TernMQ relies on fsync and file locks")
                : Finding.ok("disk", detail);
    }

    private static Finding fsync(NodeReport.Disk disk) {
        String detail = String.format(
                Locale.ROOT,
                "median %.1f ms, maximum %.1f ms",
                disk.fsyncMedianMicros() / 1e3,
                disk.fsyncMaxMicros() / 1e3);
        return disk.fsyncMedianMicros() > FSYNC_MEDIAN_MICROS_MAX || disk.fsyncMaxMicros() > FSYNC_MICROS_MAX
                ? Finding.warn(
                        "fsync", detail, "every send waits for an fsync: use an SSD that no other busy program shares")
                : Finding.ok("fsync", detail);
    }

    private static Finding files(NodeReport.ProcessUse use) {
        if (use.openFilesMax() <= 0) {
            return Finding.skip("files", "the operating system reports no limit");
        }
        String detail = use.openFiles() + " of " + use.openFilesMax() + " open";
        long needed = Math.max(use.connectionsMax() + (long) FILES_BESIDE_CONNECTIONS, 2 * use.openFiles());
        String remedy = "raise the limit to at least " + needed + " (ulimit -n, or LimitNOFILE in systemd)";
        if (isNearlyUsed(use.openFiles(), use.openFilesMax())) {
            return Finding.fail("files", detail, remedy);
        }
        return use.openFilesMax() < use.connectionsMax() + (long) FILES_BESIDE_CONNECTIONS
                ? Finding.warn("files", detail + ", and connection.count-max is " + use.connectionsMax(), remedy)
                : Finding.ok("files", detail);
    }

    private static Finding heap(NodeReport.ProcessUse use) {
        String detail = size(use.heapLiveBytes()) + " of " + size(use.heapMaxBytes()) + " in use after the last GC";
        if (use.heapMaxBytes() < HEAP_BYTES_MIN) {
            return Finding.warn("heap", detail, "set TERN_HEAP to at least 128m");
        }
        return isNearlyUsed(use.heapLiveBytes(), use.heapMaxBytes())
                ? Finding.warn("heap", detail, "raise TERN_HEAP, or lower memory.budget-size")
                : Finding.ok("heap", detail);
    }

    private static boolean isNearlyUsed(long used, long max) {
        return used > max / 100.0 * USED_PERCENT_MAX;
    }

    private static Finding certificate(NodeReport.CertificateExpiry certificate, Instant now) {
        Instant notAfter = certificate.notAfter();
        String name = certificate.setting() + " (" + certificate.description() + ")";
        String remedy = certificate.setting().equals("tls.certificate")
                        || certificate.setting().startsWith("cluster.")
                ? "replace the file; the server reloads it"
                : "replace the file and restart the server";
        if (notAfter == null) {
            return Finding.fail("certificate", name + " is unusable", remedy);
        }
        if (notAfter.isBefore(now)) {
            return Finding.fail("certificate", name + " expired on " + notAfter, remedy);
        }
        String detail = name + " expires on " + notAfter;
        return notAfter.isBefore(now.plus(CERTIFICATE_NOTICE))
                ? Finding.warn("certificate", detail, remedy)
                : Finding.ok("certificate", detail);
    }

    static String size(long bytes) {
        return bytes < GIB ? bytes / MIB + " MiB" : String.format(Locale.ROOT, "%.1f GiB", (double) bytes / GIB);
    }
}
