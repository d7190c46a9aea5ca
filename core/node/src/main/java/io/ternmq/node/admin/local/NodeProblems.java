package io.ternmq.node.admin.local;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.Merges;
import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.problem.ClusterRules;
import io.ternmq.admin.problem.HealthRules;
import io.ternmq.admin.problem.LimitRules;
import io.ternmq.admin.problem.Limits;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.admin.problem.ProblemList;
import io.ternmq.broker.admin.AdminService;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.PerShard;
import io.ternmq.node.ShardHandle;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.ProblemLog;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A node's list of problems. It needs neither a leader nor a working shard. Thread-safe.
 *
 * <p>The list has two parts. <em>Conditions</em>, such as a full disk, are read whenever the list is. The problems of
 * groups and services are <em>sampled</em> from time to time, because finding them takes requests to a shard.
 */
public final class NodeProblems {
    private static final long IDLE_S = 5;

    private final Node node;
    private final AdminSettings settings;
    private final ProblemList ofLedShards;
    private final PerShard<ProblemList> samples;
    private final PerShard<ShardStalls> stalls = new PerShard<>(ShardStalls::new);
    private final FileProblems ofFiles;
    private final ShardStarts starts = new ShardStarts();

    /** Bounded by the admin threads, because nothing starts for a shard that is known to hang. */
    private final ThreadPoolExecutor shardQueries = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_S,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            work -> {
                var thread = new Thread(work, "tern-shard-query");
                thread.setDaemon(true);
                return thread;
            },
            (work, closed) -> {
                throw new RejectedException(ErrorCode.STOPPED, "the server is stopping");
            });

    private volatile List<HealthProblem> lastConditions = List.of();
    private volatile OtherNodes others = OtherNodes.NONE;
    private volatile Function<StateTable, List<HealthProblem>> replicatedBackupFailures = table -> List.of();
    private volatile List<HealthProblem> failedBackups = List.of();

    public NodeProblems(Node node, AdminSettings settings, AdminServices services) {
        this.node = node;
        this.settings = settings;
        this.ofLedShards = new ProblemList(node.clock()::time, new ProblemLog());
        this.samples = new PerShard<>(shard -> new ProblemList(node.clock()::time, new ProblemLog()));
        ofLedShards.watch(() -> ledShards()
                .flatMap(shard -> new ShardConditions(shard, settings).ofCluster().stream())
                .toList());
        ofLedShards.watch(() -> ShardConditions.ofRetention(ledShards().toList()));
        ofLedShards.watch(this::stalls);
        ofLedShards.watch(this::openAccess);
        ofLedShards.watch(() -> failedBackups(services));
        node.problems().watch(this::leaderlessShards);
        this.ofFiles = new FileProblems(node.clock());
        ofFiles.watch(() -> ledShards()
                .flatMap(shard -> new ShardConditions(shard, settings).ofDisk().stream())
                .toList());
        ofFiles.watch(this::missingKey);
        node.problems().watch(ofFiles);
        node.problems().watch(this::strainedLimits);
    }

    /** Adds a source of the node's problems that may block on a disk. */
    public void watchFiles(Supplier<List<HealthProblem>> source) {
        ofFiles.watch(source);
    }

    /**
     * Call once, while a cluster node starts.
     *
     * @param backupFailures finds a failed backup in this node's replica of the metadata shard
     */
    public void joinCluster(OtherNodes nodes, Function<StateTable, List<HealthProblem>> backupFailures) {
        replicatedBackupFailures = backupFailures;
        others = nodes;
    }

    /** Returns the conditions of this node, and of the shards that it leads. */
    public List<HealthProblem> conditions() {
        List<HealthProblem> conditions = Merges.concat(
                node.problems().current().stream()
                        .map(problem -> problem.node().isEmpty() ? problem.onNode(others.ownAddress()) : problem)
                        .toList(),
                ofLedShards.current());
        lastConditions = conditions;
        return conditions;
    }

    /** Returns the conditions as they were last read. Does not block. */
    public List<HealthProblem> lastConditions() {
        return lastConditions;
    }

    /** Returns what the latest samples have found in the shards that this node leads. */
    public List<HealthProblem> sampled() {
        List<HealthProblem> problems = new ArrayList<>();
        for (LocalShard shard : ledShards().toList()) {
            try {
                problems.addAll(samples.of(shard).current());
            } catch (RejectedException resigned) {
                // The next leader reports this shard.
            }
        }
        return problems;
    }

    /**
     * Runs a query that needs the shard's thread or files. Returns nothing once a shard turns out to hang, which the
     * caller must then report without further delay. Any shard counts, because they share the disk.
     */
    public <T> Optional<T> unlessStalled(LocalShard shard, Principal principal, Function<AdminService, T> query) {
        if (stall(shard).isPresent()) {
            return Optional.empty();
        }
        Future<T> running = shardQueries.submit(() -> shard.adminExecutor().callAs(principal, query));
        Optional<T> result;
        do {
            result = DiskQuery.await(running, DiskQuery.WAIT_MS);
        } while (result.isEmpty() && stall(shard).isEmpty() && stalls().isEmpty());
        return result;
    }

    private List<HealthProblem> stalls() {
        return ledShards().flatMap(shard -> stall(shard).stream()).toList();
    }

    private Optional<HealthProblem> stall(LocalShard shard) {
        try {
            return stalls.of(shard).check();
        } catch (RejectedException resigned) {
            return Optional.empty();
        }
    }

    ProblemList sampleOf(LocalShard shard) {
        return samples.of(shard);
    }

    /** Returns the problems of this node, and of all others that respond. */
    public OtherNodes.Gathered ofCluster() {
        List<HealthProblem> own = conditions();
        OtherNodes.Gathered gathered = others.gather(own);
        // Every node reports a shard without a leader. Only a node that sees more than this one adds anything.
        Set<String> leaderless = own.stream()
                .filter(problem -> ProblemKind.NO_LEADER.matches(problem) && !ClusterRules.isStarting(problem))
                .map(HealthProblem::subject)
                .collect(Collectors.toSet());
        List<HealthProblem> theirs = gathered.conditions().stream()
                .filter(problem -> !(ProblemKind.NO_LEADER.matches(problem) && leaderless.contains(problem.subject())))
                .toList();
        List<HealthProblem> conditions = Merges.concat(own, theirs);
        lastConditions = conditions;
        return new OtherNodes.Gathered(conditions, Merges.concat(sampled(), gathered.sampled()));
    }

    /** Returns what the problems mean for the clients of this node. */
    public MonitorAdmin.Health health(List<HealthProblem> problems) {
        return HealthRules.health(problems, others.ownAddress(), node.router().count());
    }

    /** Lets the idle threads end. */
    public void close() {
        shardQueries.shutdown();
    }

    List<MetricsSnapshot.Family> limitMetrics() {
        return LimitRules.metrics(limits());
    }

    private List<HealthProblem> strainedLimits() {
        try {
            return LimitRules.check(limits());
        } catch (RejectedException starting) { // a cluster node cannot count its users before it has opened its log
            return List.of();
        }
    }

    private List<Limits> limits() {
        return Stream.concat(
                        Stream.of(node.memory().limits(), node.authentication().limits()),
                        ledShards().map(shard -> shard.memory().limits()))
                .toList();
    }

    private Stream<LocalShard> ledShards() {
        return node.router().shards().stream().map(ShardHandle::local).filter(Objects::nonNull);
    }

    private List<HealthProblem> leaderlessShards() {
        List<HealthProblem> problems = new ArrayList<>();
        for (ShardHandle shard : node.router().shards()) {
            boolean hasLeader = shard.state() != ShardHandle.State.LEADERLESS;
            boolean isStarting = starts.isStarting(
                    shard.number(),
                    others.isOpening(shard.number()),
                    hasLeader,
                    node.clock().time());
            String name = shard.brokerName();
            String prefix = node.router().count() == 1 ? "" : name + ": ";
            if (!hasLeader) {
                problems.add(
                        isStarting && shard.isReplicated()
                                ? ClusterRules.starting(name, prefix)
                                : ClusterRules.leaderless(name, prefix));
            }
        }
        return problems;
    }

    /** Every node knows a failed backup, and keeps what it knew while it has no leader, so no election ends it. */
    private List<HealthProblem> failedBackups(AdminServices services) {
        ShardHandle metadata = node.router().metadata();
        LocalShard led = metadata.local();
        try {
            if (led != null) {
                failedBackups = services.backups().apply(led).failures();
            } else if (metadata.isCatalogCurrent()) {
                failedBackups =
                        replicatedBackupFailures.apply(metadata.catalog().table());
            }
        } catch (RejectedException | AdminException absent) {
            // The shard has a new leader, or the engine has no backups.
        }
        return failedBackups;
    }

    /** Only the metadata shard's leader reports this, so that a cluster lists it once. */
    private List<HealthProblem> openAccess() {
        return settings.isRemotelyReachable()
                        && node.router().metadata().local() != null
                        && !node.authentication().isRequired()
                ? List.of(ProblemKind.OPEN_ACCESS.at(
                        "", "access=off: any client that can reach this server has full access"))
                : List.of();
    }

    private List<HealthProblem> missingKey() {
        String problem = ledShards().findAny().isEmpty()
                ? null // the metadata shard's leader checks the keys of the followers
                : node.authentication().keyProblem();
        return problem == null ? List.of() : List.of(ProblemKind.KEY_MISMATCH.at("", problem));
    }
}
