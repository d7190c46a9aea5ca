package io.ternmq.cli.doctor;

import io.ternmq.InvalidRequestException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.BackupAdmin;
import io.ternmq.admin.Capability;
import io.ternmq.admin.ClusterAdmin.NodeStatus;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.NodeReport;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.problem.HealthRules;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.admin.problem.ServiceRules;
import io.ternmq.pem.CertificateFailure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;

/**
 * Shows the list of problems of a running installation, and the measurements that are in order. It adds only what can
 * be seen from outside: the clocks against this machine's, and the addresses. A request that fails does not keep the
 * others from being made.
 */
public final class Examination {
    private final ServerAdmin admin;
    private final EpochClock clock;
    private final Consumer<Finding> findings;
    private final Map<String, NodeReport> reports = new LinkedHashMap<>();
    private final List<ClockOffset> offsets = new ArrayList<>();
    private final List<Finding> silentNodes = new ArrayList<>();
    private List<HealthProblem> problems = List.of();

    public Examination(ServerAdmin admin, EpochClock clock, Consumer<Finding> findings) {
        this.admin = admin;
        this.clock = clock;
        this.findings = findings;
    }

    public static Finding unreachable(RuntimeException failure) {
        Optional<CertificateFailure> tls = CertificateFailure.of(failure);
        if (tls.isPresent()) {
            return Finding.fail("certificate", tls.get().cause(), tls.get().remedy());
        }
        if (failure instanceof InvalidRequestException) { // the server runs, and has said what it needs
            return Finding.fail("connection", String.valueOf(failure.getMessage()), "");
        }
        return Finding.fail(
                "connection",
                String.valueOf(failure.getMessage()),
                "start the server, or name it with --connect; 'tern cluster status' works without a leader, and"
                        + " 'tern doctor --data DIR' checks a stopped server's machine. If a running server does not"
                        + " respond, connect to its HTTP address");
    }

    /** Returns the problems in a health, which a server shows even to a client that may not administer it. */
    public static List<Finding> of(MonitorAdmin.Health health) {
        return health.problems().stream().map(Finding::of).toList();
    }

    /** Returns the node addresses to inspect; for a single server, one empty address. */
    static List<String> nodes(ServerAdmin admin) {
        List<NodeStatus> nodes = admin.cluster().nodes();
        return nodes.isEmpty()
                ? List.of("")
                : nodes.stream().map(NodeStatus::address).toList();
    }

    public void run() {
        boolean isServer = admin.capabilities().contains(Capability.CLUSTER);
        if (isServer) { // first, because a node knows the latency of its fsyncs only after it was asked to measure it
            attempt("nodes", () -> nodes(admin).forEach(this::inspect));
        }
        attempt("health", this::problems);
        silentNodes.stream()
                .filter(silent -> problems.stream()
                        .noneMatch(problem -> ProblemKind.NODE_DOWN.matches(problem)
                                && problem.subject().equals(silent.node())))
                .forEach(findings);
        reports.forEach(this::measurements);
        if (!isServer) {
            findings.accept(Finding.skip("node", "disks, clocks and backups are checked only for a TernMQ server"));
        }
        if (!offsets.isEmpty() && isClear("clock")) {
            findings.accept(ClockOffset.check(offsets));
        }
        if (problems.stream().anyMatch(ProblemKind.WRITES_STALLED::matches)) {
            findings.accept(Finding.skip(StorageCheck.NAME, "the other checks would wait for the shard that hangs"));
            return;
        }
        attempt(StorageCheck.NAME, this::storage);
        confirm(
                "upgrade",
                Capability.CLUSTER,
                () -> "feature level " + admin.cluster().upgradeStatus().level());
        if (isClear("groups")) {
            findings.accept(Finding.ok(
                    "groups", "no dead letters, and no backlog older than 5 minutes (1 minute without a consumer)"));
        }
        if (isServer) {
            attempt(HoldCheck.NAME, () -> HoldCheck.ofServer(admin, findings));
        } else {
            attempt(HoldCheck.NAME, () -> HoldCheck.ofQueue(admin, findings));
        }
        confirm("transaction", Capability.KAFKA_TRANSACTIONS, this::oldestTransaction);
        confirm("backup", Capability.BACKUPS, this::lastBackup);
    }

    private void inspect(String node) {
        try {
            long requestMs = clock.time();
            NodeReport report = admin.cluster().inspect(node);
            offsets.add(ClockOffset.of(node, requestMs, report, clock.time()));
            reports.put(node, report);
        } catch (AdminException rejected) {
            boolean isNodeFault = !node.isEmpty() && rejected.kind() != AdminException.Kind.FORBIDDEN;
            String remedy = isNodeFault ? ProblemKind.NODE_DOWN.at(node, "").remedy() : "";
            silentNodes.add(Finding.fail("node", rejected.detail(), remedy).on(node));
        }
    }

    private void problems() {
        problems = HealthRules.merge(admin.monitor().problems());
        MonitorAdmin.Health health = admin.monitor().health();
        String status = health.status().name().toLowerCase(Locale.ROOT);
        findings.accept(
                switch (health.status()) {
                    case UP -> Finding.ok("health", status);
                    case DEGRADED -> Finding.warn("health", status, "");
                    case DOWN -> Finding.fail("health", status, "");
                });
        problems.stream().map(Finding::of).forEach(findings);
    }

    private void measurements(String node, NodeReport report) {
        List<HealthProblem> own =
                problems.stream().filter(problem -> problem.node().equals(node)).toList();
        NodeFindings.withoutProblems(report, own).forEach(finding -> findings.accept(finding.on(node)));
        findings.accept(AddressCheck.ofListener(report.listener()).on(node));
    }

    private boolean isClear(String check) {
        return problems.stream()
                .noneMatch(problem -> Finding.of(problem).check().equals(check));
    }

    /** Says what is in order about a subject that has no problem. */
    private void confirm(String check, Capability needed, Supplier<String> detail) {
        if (isClear(check) && admin.capabilities().contains(needed)) {
            attempt(check, () -> findings.accept(Finding.ok(check, detail.get())));
        }
    }

    private void attempt(String check, Runnable work) {
        try {
            work.run();
        } catch (AdminException rejected) {
            findings.accept(
                    rejected.isUnsupported()
                            ? Finding.skip(check, "a node runs a version without this feature")
                            : Finding.fail(check, rejected.detail(), ""));
        }
    }

    private String oldestTransaction() {
        return admin.kafkaTransactions().list("", 1).stream()
                .findFirst()
                .map(open -> "the oldest: " + ServiceRules.describe(open))
                .orElse("no Kafka transaction is open");
    }

    private String lastBackup() {
        BackupAdmin.BackupSummary last = admin.backups().status().last();
        return last == null ? "none yet" : "the last is from " + last.time() + ", in " + last.destination();
    }

    private void storage() {
        Map<String, Long> timerCounts = admin.capabilities().contains(Capability.TIMERS)
                ? admin.timers().counts()
                : Map.of();
        StorageCheck.of(admin.monitor().storage(), timerCounts).forEach(findings);
    }
}
