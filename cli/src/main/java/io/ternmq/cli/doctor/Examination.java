package io.ternmq.cli.doctor;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.BackupAdmin;
import io.ternmq.admin.Capability;
import io.ternmq.admin.ClusterAdmin.NodeStatus;
import io.ternmq.admin.ClusterAdmin.UpgradeStatus;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.NodeReport;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TokenView;
import io.ternmq.pem.CertificateFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.agrona.concurrent.EpochClock;

/** Runs the checks against a running installation. A check that fails does not keep the others from running. */
public final class Examination {
    /** The grace period between the time a backup is due and the warning that it is overdue. */
    private static final Duration BACKUP_GRACE = Duration.ofHours(2);

    private final ServerAdmin admin;
    private final EpochClock clock;
    private final Consumer<Finding> findings;
    private final List<ClockOffset> offsets = new ArrayList<>();
    private final Set<String> versions = new TreeSet<>();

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
        return Finding.fail(
                "connection",
                String.valueOf(failure.getMessage()),
                "start the server, or name it with --connect; 'tern cluster status' works without a leader, and"
                        + " 'tern doctor --data DIR' checks a stopped server's machine");
    }

    /** Returns the node addresses to inspect; for a single server, one empty address. */
    static List<String> nodes(ServerAdmin admin) {
        return addresses(admin.cluster().nodes());
    }

    private static List<String> addresses(List<NodeStatus> nodes) {
        return nodes.isEmpty()
                ? List.of("")
                : nodes.stream().map(NodeStatus::address).toList();
    }

    public void run() {
        attempt("health", "", this::health);
        if (admin.capabilities().contains(Capability.CLUSTER)) {
            attempt("nodes", "", this::inspectNodes);
            attempt("upgrade", "", this::upgrade);
        } else {
            findings.accept(Finding.skip("node", "disks, clocks and backups are checked only for a TernMQ server"));
        }
        if (!offsets.isEmpty()) {
            findings.accept(ClockOffset.check(offsets));
        }
        if (versions.size() > 1) {
            findings.accept(Finding.warn("version", "the nodes run " + versions, "finish the rolling upgrade"));
        }
        if (admin.capabilities().contains(Capability.ACCOUNTS)) {
            setupToken();
        }
        attempt(StorageCheck.NAME, "", this::storage);
        attempt("groups", "", this::groups);
        if (admin.capabilities().contains(Capability.KAFKA_TRANSACTIONS)) {
            attempt(
                    TransactionCheck.NAME,
                    "",
                    () -> TransactionCheck.of(admin.kafkaTransactions()).forEach(findings));
        }
        if (admin.capabilities().contains(Capability.BACKUPS)) {
            attempt("backup", "", this::backups);
        }
    }

    private void setupToken() {
        try {
            if (!admin.accounts().tokens(TokenView.SETUP_USER).isEmpty()
                    && !admin.accounts().list().isEmpty()) {
                findings.accept(Finding.warn(
                        "setup token",
                        "users exist, and the token in the file http-token is still an administrator",
                        "give scripts their own tokens, then run 'tern token delete " + TokenView.SETUP_ID + "'"));
            }
        } catch (AdminException rejected) {
            findings.accept(Finding.skip("setup token", rejected.detail()));
        }
    }

    private void inspectNodes() {
        List<NodeStatus> nodes = admin.cluster().nodes();
        addresses(nodes).forEach(node -> attempt("node", node, () -> inspect(node)));
        ZoneCheck.of(nodes).forEach(findings);
    }

    private void upgrade() {
        UpgradeStatus status;
        try {
            status = admin.cluster().upgradeStatus();
        } catch (AdminException rejected) {
            if (!rejected.code().equals("unsupported")) {
                throw rejected;
            }
            findings.accept(Finding.skip("upgrade", "a node runs a version without feature levels"));
            return;
        }
        String level = "feature level " + status.level();
        findings.accept(
                status.level() == status.newestLevel()
                        ? Finding.ok("upgrade", level)
                        : Finding.warn(
                                "upgrade",
                                level + " of " + status.newestLevel() + ", so the newest features are off",
                                "once you no longer need to return to the previous version, run 'tern upgrade finalize'"));
    }

    private void backups() {
        BackupAdmin.BackupStatus status = admin.backups().status();
        findings.accept(backup(status, Instant.ofEpochMilli(clock.time())));
        if (status.restoreId() != null
                && admin.capabilities().contains(Capability.ALERTS)
                && admin.alerts().silences().stream()
                        .anyMatch(silence -> silence.id().equals(BackupAdmin.RESTORE_SILENCE))) {
            findings.accept(Finding.warn(
                    "backup",
                    "all alerts are silenced since the restore",
                    "if this server replaces the original, run 'tern alert delete silence "
                            + BackupAdmin.RESTORE_SILENCE + "'"));
        }
    }

    private void attempt(String check, String node, Runnable work) {
        try {
            work.run();
        } catch (AdminException rejected) {
            boolean isNodeFault = !node.isEmpty() && rejected.kind() != AdminException.Kind.FORBIDDEN;
            String remedy = isNodeFault
                    ? "restart the node if it is down; otherwise check its log and inter-node port, and that"
                            + " all nodes have the same cluster.secret-file or cluster.tls-* settings"
                    : "";
            findings.accept(Finding.fail(check, rejected.detail(), remedy).on(node));
        }
    }

    private void health() {
        MonitorAdmin.Health health = admin.monitor().health();
        if (health.status() == MonitorAdmin.Status.UP) {
            findings.accept(Finding.ok("health", "up"));
        }
        // The text of each health problem already includes a remedy.
        health.reasons()
                .forEach(reason -> findings.accept(
                        health.status() == MonitorAdmin.Status.DOWN || reason.contains("disk full:")
                                ? Finding.fail("health", reason, "")
                                : Finding.warn("health", reason, "")));
    }

    private void inspect(String node) {
        long requestMs = clock.time();
        NodeReport report = admin.cluster().inspect(node);
        offsets.add(ClockOffset.of(node, requestMs, report, clock.time()));
        versions.add(report.version());
        NodeChecks.of(report).forEach(finding -> findings.accept(finding.on(node)));
        findings.accept(AddressCheck.ofListener(report.listener()).on(node));
    }

    static Finding backup(BackupAdmin.BackupStatus status, Instant now) {
        if (status.failure() != null) {
            return Finding.fail(
                    "backup",
                    status.failure(),
                    status.failedDestination() == null || status.destination().equals(status.failedDestination())
                            ? "fix backup.destination, then run 'tern backup'"
                            : "fix the cause, then run 'tern backup " + status.failedDestination() + "' again");
        }
        BackupAdmin.BackupSummary last = status.last();
        if (last == null) {
            return Finding.warn(
                    "backup", "none yet", "set backup.destination and backup.interval, or run 'tern backup DEST'");
        }
        String detail = "the last is from " + last.time() + ", in " + last.destination();
        Duration due = Duration.ofSeconds(
                Math.max(status.intervalSeconds(), Duration.ofDays(1).toSeconds()));
        return last.time().plus(due).plus(BACKUP_GRACE).isBefore(now)
                ? Finding.warn("backup", detail, "run 'tern backup', and check backup.interval")
                : Finding.ok("backup", detail);
    }

    private void storage() {
        Map<String, Long> timerCounts = admin.capabilities().contains(Capability.TIMERS)
                ? admin.timers().counts()
                : Map.of();
        StorageCheck.of(admin.monitor().storage(), timerCounts).forEach(findings);
    }

    /** The failure reason of a dead letter is left out, because it may quote the message. */
    private void groups() {
        List<Finding> issues = new ArrayList<>();
        for (MonitorAdmin.Attention issue : admin.monitor().attention()) {
            String lag = "%s lags by %d messages, the oldest of them in %s for %d s"
                    .formatted(issue.group(), issue.messages(), issue.topic(), issue.seconds());
            switch (issue.kind()) {
                case NOBODY_CONSUMES ->
                    issues.add(Finding.warn(
                            "groups",
                            lag + ", and has no consumer",
                            "start a consumer, or delete the group if it is unused"));
                case BEHIND ->
                    issues.add(
                            issue.blockedKey() == null
                                    ? Finding.warn(
                                            "groups",
                                            lag,
                                            "add consumers, or find the slow queue with 'tern group describe'")
                                    : Finding.warn(
                                            "groups",
                                            issue.group() + " has " + issue.messages() + " messages of " + issue.topic()
                                                    + " waiting behind one that fails",
                                            "find it with 'tern group blocked', then fix the consumer or skip it"));
                case DEAD_LETTERS ->
                    issues.add(Finding.warn(
                            "groups",
                            issue.group() + " has " + issue.messages() + " dead letters",
                            "read them with 'tern dlq show', then retry or purge them"));
                case UNDECIDED ->
                    issues.add(Finding.warn(
                            "groups",
                            issue.messages() + " transactions are pending after several checks",
                            "start a producer of their group, so that it can commit or roll back"));
                case SERVER -> {} // the health check already reports this
            }
        }
        String healthy = "no dead letters, and no backlog older than 5 minutes (1 minute without a consumer)";
        (issues.isEmpty() ? List.of(Finding.ok("groups", healthy)) : issues).forEach(findings);
    }
}
