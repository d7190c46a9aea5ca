package io.ternmq.admin.problem;

import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.BackupAdmin;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.HealthProblem.AffectedMessages;
import io.ternmq.admin.HealthProblem.Level;
import io.ternmq.admin.TokenView;
import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Everything that can be wrong. Each kind has a section in docs/reference/problems.md. Its code is public, because
 * operators use it in alert rules and dashboards, so a constant must not be renamed.
 */
public enum ProblemKind {
    // Storage
    SHARD_STOPPED(
            Weight.CRITICAL,
            "health",
            "the shard accepts no requests",
            "restart the server, or reopen an embedded queue, to recover"),
    WRITES_STALLED(
            Weight.CRITICAL,
            "disk",
            "requests to the shard wait, and then time out",
            "check the disk and its volume; in a cluster, check the followers too"),
    READ_ONLY(
            Weight.CRITICAL,
            "health",
            "sends and offset commits are rejected",
            "restore a backup, or accept the loss with log.accept-damage=true (embedded: accept-damage=true)"),
    CORRUPTION(
            Weight.DEGRADING,
            "health",
            "the messages in these ranges cannot be delivered, unless a replica repairs them",
            "see the log output for their positions, and check the disk"),
    DISK_FULL(
            Weight.CRITICAL,
            "disk",
            "this node stores no messages until space is freed",
            "enlarge the disk, purge or delete a topic, or shorten a retention; tern doctor lists the largest topics"),
    DISK_LOW(
            Weight.DEGRADING,
            "disk",
            "sends will be rejected when the disk is full",
            "enlarge the disk, purge or delete a topic, or shorten a retention; tern doctor lists the largest topics"),
    DISK_UNUSABLE(
            Weight.CRITICAL,
            "disk",
            "this node may be unable to store messages",
            "check the volume, its mount and the permissions of data.dir"),
    UNSAFE_STORAGE(
            Weight.ADVICE,
            "disk",
            "acknowledged messages can be lost with the container, the machine or the network",
            "move data.dir to a persistent block device"),
    SLOW_FSYNC(Weight.ADVICE, "fsync", "every send waits for an fsync", "use an SSD that no other busy program shares"),
    CLOCK_BEHIND(
            Weight.DEGRADING,
            "clock",
            "delays last longer until the clock has caught up",
            "synchronize every node by NTP; if the log's time is the wrong one, see docs/reference/problems.md"),

    // Cluster
    NO_LEADER(
            Weight.CRITICAL,
            "health",
            "requests for the shard fail",
            "start the nodes that are down; 'tern cluster status' shows which nodes respond"),
    NODE_DOWN(
            Weight.CRITICAL,
            "node",
            "its replicas no longer count towards the quorum, without which a shard stops",
            "restart or replace it; if it runs, check its log and inter-node port, and that all nodes have the same cluster.secret-file or cluster.tls-* settings"),
    NODE_BEHIND(
            Weight.DEGRADING,
            "node",
            "the node cannot take over at once",
            "if the lag does not shrink, its disk or network is too slow"),
    PROXY_FAILING(
            Weight.CRITICAL,
            "address",
            "clients of that port cannot use this node",
            "open the leader's client ports to the other nodes, and enable the same protocols on every node"),
    CLOCK_SKEW(
            Weight.CRITICAL,
            "clock",
            "delays, schedules and retention follow the leader's clock",
            "synchronize the clocks by NTP"),
    MIXED_VERSIONS(
            Weight.ADVICE, "version", "new features stay off until every node has them", "finish the rolling upgrade"),
    UPGRADE_PENDING(
            Weight.ADVICE,
            "upgrade",
            "the newest features are off",
            "once you no longer need to return to the previous version, run 'tern upgrade finalize'"),
    ZONE_RISK(
            Weight.ADVICE,
            "zones",
            "losing one zone can stop a shard",
            "run nodes in three zones, and fewer than half of them in each, or run 'tern cluster set-replicas 3'"),

    // Security
    CERTIFICATE_EXPIRING(
            Weight.DEGRADING,
            "certificate",
            "connections that verify the certificate will fail once it has expired",
            "replace the file; the server reloads it"),
    CERTIFICATE_INVALID(
            Weight.CRITICAL,
            "certificate",
            "connections that verify the certificate fail",
            "replace the file; the server reloads it"),
    CERTIFICATE_REJECTED(
            Weight.CRITICAL,
            "certificate",
            "the previous certificate stays in use until it expires, or the server restarts",
            "correct the files; the server reloads them"),
    OPEN_ACCESS(
            Weight.DEGRADING,
            "health",
            "anyone can read, send and delete messages",
            "give the clients credentials, and restart with access=required; see docs/operate/security.md"),
    OPEN_NODE_PORT(
            Weight.ADVICE,
            "node TLS",
            "anyone on the network can read messages and change the cluster",
            "set cluster.secret-file, and end with cluster.tls-mode=required; see docs/operate/cluster-tls.md"),
    KEY_MISMATCH(
            Weight.DEGRADING,
            "health",
            "a node without the key cannot check users' secrets or notify alert channels",
            "restore the file access.key, or copy it from another node"),
    PROVIDER_UNREACHABLE(
            Weight.DEGRADING,
            "health",
            "nobody can sign in through the identity provider, and tokens signed with a new key are rejected",
            "check the provider, and the settings oidc.issuer and oidc.trust, or oidc.workload.*"),
    SCHEMA_REGISTRY_UNREACHABLE(
            Weight.WARNING,
            "schema registry",
            "records whose schema is not cached are shown as bytes, and a search by their fields fails",
            "check the schema registry, and the settings schema-registry.*"),
    SETUP_TOKEN(
            Weight.ADVICE,
            "setup token",
            "anyone who can read the file http-token is an administrator",
            "give scripts their own tokens, then run 'tern token delete " + TokenView.SETUP_ID + "'"),

    // Limits and resources
    LIMIT_NEAR(Weight.DEGRADING, "limits", "clients will be rejected when the limit is reached", ""),
    LIMIT_REACHED(Weight.CRITICAL, "limits", "any client may be rejected or delayed", ""),
    OVERLOADED(Weight.WARNING, "limits", "clients are slowed down, or must retry their requests", ""),
    CLIENT_LIMITED(
            Weight.WARNING, "limits", "only the client that exceeds the limit is rejected, or loses messages", ""),
    CLIENT_PAUSED(Weight.ADVICE, "limits", "only the client that reaches the limit is slowed down", ""),
    FORBIDDEN_PUBLISH(
            Weight.WARNING,
            "mqtt",
            "the messages are not stored, and a client that is disconnected for one sends it again for ever",
            "grant the right or fix the client; mqtt.drop-forbidden=true keeps such clients connected"),
    FILES_EXHAUSTED(
            Weight.CRITICAL,
            "files",
            "the server will fail to accept connections and to open segments",
            "raise the limit (ulimit -n, or LimitNOFILE in systemd)"),
    FILE_LIMIT_LOW(
            Weight.ADVICE,
            "files",
            "the server can run out of file descriptors before it rejects connections",
            "raise the limit (ulimit -n, or LimitNOFILE in systemd)"),
    HEAP_FULL(
            Weight.DEGRADING,
            "heap",
            "garbage collection slows the server down, and it may run out of memory",
            "raise TERN_HEAP, or lower memory.budget-size"),
    HEAP_SMALL(Weight.ADVICE, "heap", "the server may run out of memory", "set TERN_HEAP to at least 128m"),

    // Backups and alerts
    BACKUP_FAILED(
            Weight.CRITICAL,
            "backup",
            "a restore would lose everything since the last good backup",
            "fix backup.destination, then run 'tern backup'"),
    BACKUP_OVERDUE(
            Weight.WARNING,
            "backup",
            "a restore would lose everything since the last backup",
            "run 'tern backup', and check backup.interval"),
    BACKUP_BEHIND(
            Weight.DEGRADING,
            "backup",
            "a standby or a restore would lack everything since then",
            "fix backup.destination; the continuous backup resumes by itself"),
    SITE_FENCED(
            Weight.CRITICAL,
            "backup",
            "clients are sent away, and only administration is served",
            "point the clients to the other site, and restart this one with --standby"),
    STANDBY_BEHIND(
            Weight.CRITICAL,
            "backup",
            "a promotion would lose everything since then",
            "fix the cause; the standby resumes by itself"),
    NO_BACKUP(
            Weight.ADVICE,
            "backup",
            "a lost disk or a deletion cannot be undone",
            "set backup.destination and backup.interval, or run 'tern backup DEST'"),
    ALERTS_SILENCED(
            Weight.ADVICE,
            "backup",
            "no channel is notified of any problem",
            "if this server replaces the original, run 'tern alert delete silence " + BackupAdmin.RESTORE_SILENCE
                    + "'"),
    CHANNEL_FAILING(
            Weight.WARNING,
            "alerts",
            "the channel is not notified of problems",
            "correct the channel, and check it with 'tern alert test'"),

    // Applications
    NO_CONSUMER(
            Weight.WARNING,
            "groups",
            "the messages wait, and take disk space",
            "start a consumer, or delete the group if it is unused"),
    GROUP_LAG(
            Weight.WARNING,
            "groups",
            "messages are processed late",
            "add consumers, or find the slow partition with 'tern group describe'"),
    GROUP_PAUSED(
            Weight.WARNING,
            "groups",
            "its consumers get no messages",
            "run 'tern group resume GROUP' when it may go on"),
    BLOCKED_KEY(
            Weight.WARNING,
            "groups",
            "later messages with the same ordering key wait",
            "find it with 'tern group blocked', then fix the consumer or skip it"),
    FAIR_KEYS_IGNORED(
            Weight.WARNING,
            "groups",
            "these consumers ignore the turns, limits and pauses of keys",
            "use consumers that lease messages, or turn fair keys off"),
    MESSAGES_EXPIRING(
            Weight.WARNING,
            "groups",
            "a retention limit will delete messages that the group has not consumed",
            "add consumers, or raise or remove the limit"),
    MESSAGES_EXPIRED(
            Weight.WARNING,
            "groups",
            "the group will never get these messages",
            "raise or remove the limit; 'tern restore --topic' gets the messages back from a backup"),
    BACKLOG_OVERDUE(
            Weight.WARNING,
            "groups",
            "the topic keeps growing, and rejects sends once space is short",
            "consume the messages, or run 'tern group delete GROUP' or 'tern group remove-topic GROUP TOPIC'"),
    TOPIC_BLOCKED(
            Weight.WARNING,
            "groups",
            "sends to the topic are rejected",
            "consume the messages, run 'tern group delete GROUP' or 'tern group remove-topic GROUP TOPIC', or add space"),
    DEAD_LETTERS(
            Weight.WARNING,
            "groups",
            "these messages have not been processed",
            "count them with 'tern dlq list GROUP', then retry or discard them"),
    PROBLEMS_OMITTED(
            Weight.WARNING,
            "groups",
            "the list of problems is incomplete",
            "delete the groups that are no longer used; 'tern group list' shows all"),
    UNDECIDED_TRANSACTIONS(
            Weight.WARNING,
            "groups",
            "their messages are not delivered",
            "start a producer of their group, so that it can commit or roll back"),
    STUCK_TRANSACTION(
            Weight.WARNING,
            "transaction",
            "consumers that read committed messages wait at its first record",
            "restart its producer"),
    SCHEDULE_FAILED(
            Weight.WARNING,
            "schedules",
            "the schedule's latest message was not sent",
            "correct its topic, or see 'tern schedule list' for the error"),

    // Libraries and databases
    UNAVAILABLE(Weight.CRITICAL, "health", "requests fail", ""),
    BROKER_UNREACHABLE(
            Weight.CRITICAL,
            "address",
            "this client cannot use the broker's partitions",
            "check that the broker runs, and that this machine can reach its advertised address"),
    DATABASE_UNSUPPORTED(
            Weight.WARNING,
            "health",
            "the queue's guarantees do not hold there",
            "move the queue to PostgreSQL, MySQL or MariaDB, or to a TernMQ server"),
    DATABASE_WITHOUT_FSYNC(
            Weight.ADVICE,
            "fsync",
            "acknowledged messages can be lost if the database or its machine crashes",
            "change that setting of the database, unless its storage makes commits durable in another way"),
    READS_SPLIT(
            Weight.ADVICE,
            "health",
            "the queue runs each read in a transaction to keep it on the primary, which is slower",
            "give the queue an address or a user whose statements all reach the primary, and restart it"),
    TASK_FAILED(
            Weight.DEGRADING,
            "health",
            "some background work or check was not done, and will be tried again",
            "see the log output for the cause"),
    DELIVERY_LATE(
            Weight.DEGRADING,
            "health",
            "delayed and transactional messages arrive late",
            "they are moved by any process that has the queue open, so see its log for the cause"),
    RETENTION_BLOCKED(
            Weight.DEGRADING,
            "health",
            "the tables keep growing",
            "see the logs of the processes that have the queue open"),
    IDLE_PROCESSES(Weight.DEGRADING, "health", "some of the group's processes get no messages", ""),
    PERMITS_STALLED(
            Weight.WARNING,
            "health",
            "fair keys with a limit get no messages",
            "bring back the named shard or process, wait for its leases to end, or remove the group's limits"),
    OUTBOX_BACKLOG(
            Weight.DEGRADING,
            "health",
            "committed messages have not reached the server yet",
            "check that the server is up, that the application can log in, and that the topic accepts messages"),
    OUTBOX_UNAVAILABLE(
            Weight.DEGRADING,
            "health",
            "sends in a transaction or with a key fail, and committed messages are not relayed",
            ""),
    OUTBOX_STRANDED(Weight.DEGRADING, "health", "committed messages do not reach their server", ""),
    OUTBOX_REJECTED(
            Weight.DEGRADING,
            "health",
            "committed messages do not reach the server until they are retried",
            "fix the cause, then retry them");

    private enum Weight {
        CRITICAL,
        /** A warning about the server, which makes its health degraded. */
        DEGRADING,
        /** A warning that leaves the server healthy. */
        WARNING,
        ADVICE
    }

    private final Weight weight;
    private final String check;
    private final String impact;
    private final String remedy;
    private final String code = name().toLowerCase(Locale.ROOT).replace('_', '-');

    /** @param remedy empty if it depends on the case */
    ProblemKind(Weight weight, String check, String impact, String remedy) {
        this.weight = weight;
        this.check = check;
        this.impact = impact;
        this.remedy = remedy;
    }

    /** Returns the problem's kind; empty if only a newer version has it. */
    public static Optional<ProblemKind> of(HealthProblem problem) {
        return Arrays.stream(values()).filter(kind -> kind.matches(problem)).findFirst();
    }

    public String code() {
        return code;
    }

    public boolean matches(HealthProblem problem) {
        return code.equals(problem.kind());
    }

    public Level severity() {
        return switch (weight) {
            case CRITICAL -> Level.CRITICAL;
            case DEGRADING, WARNING -> Level.WARNING;
            case ADVICE -> Level.NOTICE;
        };
    }

    public boolean degrades() {
        return weight == Weight.CRITICAL || weight == Weight.DEGRADING;
    }

    /** Returns the name under which {@code tern doctor} lists this kind. */
    public String check() {
        return check;
    }

    /**
     * Returns the metric of the default alert rule that notifies of this kind. Operators tune or disable those rules,
     * so the rule for all other problems must not notify of the same kind again.
     */
    public AlertMetric alertMetric() {
        return switch (this) {
            case SHARD_STOPPED, READ_ONLY, CORRUPTION, UNAVAILABLE -> AlertMetric.DAMAGE;
            case BACKUP_FAILED, BACKUP_OVERDUE -> AlertMetric.BACKUP_AGE;
            case NO_CONSUMER -> AlertMetric.NO_CONSUMER;
            case GROUP_LAG -> AlertMetric.LAG_SECONDS;
            case MESSAGES_EXPIRING -> AlertMetric.EXPIRING;
            case DEAD_LETTERS -> AlertMetric.DEAD_LETTERS;
            case STUCK_TRANSACTION -> AlertMetric.TRANSACTION_AGE;
            case SCHEDULE_FAILED -> AlertMetric.FAILED_SCHEDULE;
            default -> AlertMetric.HEALTH;
        };
    }

    /**
     * Creates a problem of this kind. The {@link ProblemList} fills in the time when it began.
     *
     * @param subject must stay the same for as long as the problem lasts
     * @param detail a sentence that can be understood without the kind and the subject
     */
    public HealthProblem at(String subject, String detail) {
        return at(subject, detail, null);
    }

    HealthProblem at(String subject, String detail, @Nullable AffectedMessages waiting) {
        return new HealthProblem(
                code, severity(), degrades(), subject, "", Instant.EPOCH, detail, impact, remedy, waiting, null);
    }
}
