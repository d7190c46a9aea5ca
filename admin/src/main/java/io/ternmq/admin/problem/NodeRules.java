package io.ternmq.admin.problem;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.NodeReport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the problems in the measurements of a process and its machine. A server applies these rules to itself, and
 * {@code tern doctor --data} applies them to the machine of a stopped server.
 */
public final class NodeRules {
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
    private static final Set<String> UNSAFE_FILE_SYSTEMS =
            Set.of("tmpfs", "ramfs", "overlay", "nfs", "nfs4", "cifs", "smbfs", "9p");

    private NodeRules() {}

    public static List<HealthProblem> check(NodeReport report) {
        List<HealthProblem> problems = new ArrayList<>(disk(report.disk()));
        NodeReport.ProcessUse use = report.process();
        if (use != null) {
            files(use).ifPresent(problems::add);
            heap(use).ifPresent(problems::add);
        }
        for (NodeReport.CertificateExpiry each : report.certificates()) {
            certificate(each, report.ended()).ifPresent(problems::add);
            if (each.rejectedRenewal() != null) {
                problems.add(ProblemKind.CERTIFICATE_REJECTED.at(
                        each.setting(),
                        "the renewal of " + each.setting() + " was rejected: " + each.rejectedRenewal()));
            }
        }
        NodeReport.Listener listener = report.listener();
        if (listener.isRemotelyReachable() && Boolean.FALSE.equals(listener.authenticatesNodes())) {
            problems.add(ProblemKind.OPEN_NODE_PORT.at(
                    "",
                    "anyone who can reach port " + (listener.port() + 1)
                            + " can read messages and change the cluster"));
        }
        return problems;
    }

    /** Returns the free space below which a disk is low. */
    public static long lowDiskBytes(long reserveBytes, long totalBytes) {
        return Math.max(2 * reserveBytes, totalBytes / 100 * DISK_FREE_PERCENT_MIN);
    }

    private static List<HealthProblem> disk(NodeReport.Disk disk) {
        String problem = disk.problem();
        if (problem != null) {
            return List.of(ProblemKind.DISK_UNUSABLE.at("", problem));
        }
        List<HealthProblem> problems = new ArrayList<>();
        if (disk.freeBytes() < lowDiskBytes(disk.reserveBytes(), disk.totalBytes())) {
            problems.add(space(disk.freeBytes() < disk.reserveBytes(), disk.freeBytes(), disk.reserveBytes(), ""));
        }
        if (UNSAFE_FILE_SYSTEMS.contains(disk.type())) {
            problems.add(ProblemKind.UNSAFE_STORAGE.at(
                    "", disk.directory() + " is on a temporary or network file system (" + disk.type() + ")"));
        }
        if (disk.fsyncMedianMicros() > FSYNC_MEDIAN_MICROS_MAX || disk.fsyncMaxMicros() > FSYNC_MICROS_MAX) {
            problems.add(ProblemKind.SLOW_FSYNC.at("", "fsync is slow: " + describeFsync(disk)));
        }
        return Collections.unmodifiableList(problems);
    }

    /**
     * Describes a disk that is full or nearly full.
     *
     * @param use what takes the space, as a clause to append; may be empty
     */
    public static HealthProblem space(boolean isFull, long freeBytes, long reserveBytes, String use) {
        long freeMib = freeBytes / MIB;
        return isFull
                ? ProblemKind.DISK_FULL.at(
                        "",
                        "disk full: " + freeMib + " MiB free; messages are rejected until "
                                + Math.max(freeMib + 1, reserveBytes / MIB) + " MiB are free" + use)
                : ProblemKind.DISK_LOW.at(
                        "",
                        "disk nearly full: " + freeMib + " MiB free; messages are rejected below " + reserveBytes / MIB
                                + " MiB" + use);
    }

    private static Optional<HealthProblem> files(NodeReport.ProcessUse use) {
        long forConnections = use.connectionsMax() + (long) FILES_BESIDE_CONNECTIONS;
        String detail = use.openFiles() + " of " + use.openFilesMax() + " files are open";
        String remedy = "raise the limit to at least " + Math.max(forConnections, 2 * use.openFiles())
                + " (ulimit -n, or LimitNOFILE in systemd)";
        if (use.openFilesMax() == 0) {
            return Optional.empty();
        }
        if (isNearlyUsed(use.openFiles(), use.openFilesMax())) {
            return Optional.of(ProblemKind.FILES_EXHAUSTED.at("", detail).withRemedy(remedy));
        }
        return use.openFilesMax() < forConnections
                ? Optional.of(ProblemKind.FILE_LIMIT_LOW
                        .at("", detail + ", and connection.count-max is " + use.connectionsMax())
                        .withRemedy(remedy))
                : Optional.empty();
    }

    private static Optional<HealthProblem> heap(NodeReport.ProcessUse use) {
        if (isNearlyUsed(use.heapLiveBytes(), use.heapMaxBytes())) {
            return Optional.of(ProblemKind.HEAP_FULL.at("", "the heap is nearly full: " + describeHeap(use)));
        }
        return use.heapMaxBytes() < HEAP_BYTES_MIN
                ? Optional.of(ProblemKind.HEAP_SMALL.at("", "the heap has only " + size(use.heapMaxBytes())))
                : Optional.empty();
    }

    private static boolean isNearlyUsed(long used, long max) {
        return used > max / 100.0 * USED_PERCENT_MAX;
    }

    private static Optional<HealthProblem> certificate(NodeReport.CertificateExpiry certificate, Instant now) {
        Instant notAfter = certificate.notAfter();
        if (notAfter != null && notAfter.isAfter(now.plus(CERTIFICATE_NOTICE))) {
            return Optional.empty();
        }
        ProblemKind kind = notAfter == null || notAfter.isBefore(now)
                ? ProblemKind.CERTIFICATE_INVALID
                : ProblemKind.CERTIFICATE_EXPIRING;
        return Optional.of(kind.at(certificate.setting(), describe(certificate, now)));
    }

    public static String describe(NodeReport.CertificateExpiry certificate, Instant now) {
        Instant notAfter = certificate.notAfter();
        String name = certificate.setting() + " (" + certificate.description() + ")";
        if (notAfter == null) {
            return name + " is unusable";
        }
        return name + (notAfter.isBefore(now) ? " expired on " : " expires on ") + notAfter;
    }

    public static String describeFsync(NodeReport.Disk disk) {
        return String.format(
                Locale.ROOT,
                "median %.1f ms, maximum %.1f ms",
                disk.fsyncMedianMicros() / 1e3,
                disk.fsyncMaxMicros() / 1e3);
    }

    public static String describeHeap(NodeReport.ProcessUse use) {
        return size(use.heapLiveBytes()) + " of " + size(use.heapMaxBytes()) + " in use after the last GC";
    }

    public static String size(long bytes) {
        return bytes < GIB ? bytes / MIB + " MiB" : String.format(Locale.ROOT, "%.1f GiB", (double) bytes / GIB);
    }
}
