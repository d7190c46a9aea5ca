package io.ternmq.node.admin;

import io.ternmq.admin.ServerAdmin;
import io.ternmq.broker.core.GroupUse;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.PerShard;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.admin.history.History;
import io.ternmq.node.admin.local.AdminServices;
import io.ternmq.node.admin.local.AdminSettings;
import io.ternmq.node.admin.local.NodeProblems;
import io.ternmq.node.admin.merge.DeferredChanges;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs admin requests for all protocols, on whichever shards they concern. One per node. Thread-safe. */
public final class NodeAdmin implements AdminEntry, AutoCloseable {

    private static final long PROBLEM_CHECK_MS = 10_000;

    private final Node node;
    private final AdminSettings settings;
    private final boolean hasMqtt;
    private final PerShard<History> history;
    private final NodeProblems problems;
    private final AdminDispatcher dispatcher;
    private final AdminThreads threads;
    private final AdminThreads monitoringThreads;
    private final AdminThreads healthThreads;
    private volatile @Nullable RecordDecoder decoder;

    public NodeAdmin(Node node, AdminSettings settings, AdminServices services) {
        this.node = node;
        this.threads = new AdminThreads("tern-admin", node.memory().limits());
        this.monitoringThreads =
                new AdminThreads("tern-admin-monitoring", node.memory().limits());
        this.healthThreads = new AdminThreads("tern-admin-health", node.memory().limits());
        this.settings = settings;
        this.hasMqtt = services.mqtt() != null;
        this.history = new PerShard<>(shard -> new History(
                shard.broker()::timeMs,
                settings.shardDirectory().apply(shard.number()).resolve("history")));
        this.problems = new NodeProblems(node, settings, services);
        this.dispatcher = new AdminDispatcher(node, settings, services, history, problems);
        scheduleLoginReport();
        if (settings.recordsHistory()) {
            node.onLead(this::recordHistory);
        }
    }

    /** Samples the key metrics of a shard, and the use of its groups, until it is closed. */
    public void recordHistory(LocalShard shard) {
        shard.adminExecutor()
                .schedulePeriodic(History.EVERY_MS, service -> history.of(shard).sample(shard.broker(), service));
        var isStarting = new AtomicBoolean(true);
        shard.adminExecutor().schedulePeriodic(GroupUse.REVIEW_MS, _ -> {
            if (!isStarting.getAndSet(false)) { // the first run comes before the consumers have reconnected
                new GroupUse(shard.broker()).review();
            }
        });
    }

    /** Must be called before the first client connects. */
    public void decodeWith(RecordDecoder schemas) {
        decoder = schemas;
    }

    public NodeProblems problems() {
        return problems;
    }

    /**
     * Runs a check of the problems every ten seconds, on an admin thread, until the node is closed. Reading the list is
     * what logs their begin and end.
     */
    public void checkPeriodically(Runnable check) {
        node.internalCaller().callerLoop().later(PROBLEM_CHECK_MS, () -> {
            var _ = monitoringThreads
                    .submit(() -> {
                        check.run();
                        return true;
                    })
                    .whenComplete((done, failure) -> checkPeriodically(check));
        });
    }

    AdminDispatcher dispatcher() {
        return dispatcher;
    }

    /** Writes failed logins to the audit log, aggregated by address and user name. */
    private void scheduleLoginReport() {
        node.internalCaller().callerLoop().later(AdminGuard.LOGIN_REPORT_MS, () -> {
            scheduleLoginReport();
            AdminGuard.failedLogins(node.authentication()).forEach(entry -> {
                var _ = threads.submit(() -> dispatcher.audit(entry));
            });
        });
    }

    @Override
    public ServerAdmin as(AdminCaller caller) {
        return as(caller, null);
    }

    private ServerAdmin as(AdminCaller caller, @Nullable DeferredChanges deferred) {
        return new CallerAdmin(node, dispatcher, problems, caller, settings.portsApart(), hasMqtt, decoder, deferred);
    }

    @Override
    public Series newSeries() {
        var deferred = new DeferredChanges();
        return new Series() {
            @Override
            public <T> CompletableFuture<T> submit(AdminCaller caller, Function<ServerAdmin, T> request) {
                return threads.submit(() -> request.apply(as(caller, deferred)));
            }

            @Override
            public CompletableFuture<Boolean> finish() {
                return deferred.isEmpty()
                        ? CompletableFuture.completedFuture(true)
                        : threads.submit(() -> {
                            deferred.push(
                                    new MetadataCoordinator(node.router(), dispatcher),
                                    node.router().shards());
                            return true;
                        });
            }
        };
    }

    @Override
    public <T> CompletableFuture<T> submit(AdminCaller caller, Function<ServerAdmin, T> request) {
        return submit(AdminLane.GENERAL, caller, request);
    }

    @Override
    public <T> CompletableFuture<T> submit(AdminLane lane, AdminCaller caller, Function<ServerAdmin, T> request) {
        return threads(lane).submit(() -> request.apply(as(caller)));
    }

    AdminThreads threads(AdminLane lane) {
        return switch (lane) {
            case GENERAL -> threads;
            case MONITORING -> monitoringThreads;
            case HEALTH -> healthThreads;
        };
    }

    /** Returns the admin service for clients on the port of a shard that this node leads. */
    public ShardPortAdmin on(LocalShard shard) {
        return new ShardPortAdmin(this, dispatcher, threads, shard);
    }

    @Override
    public boolean isReady() {
        return !node.router().isFenced()
                && node.router().shards().stream().anyMatch(handle -> {
                    LocalShard local = handle.local();
                    return local == null
                            ? handle.state() == ShardHandle.State.REMOTE
                            : local.broker().stats().stoppedReason() == null;
                });
    }

    @Override
    public void close() {
        threads.close();
        monitoringThreads.close();
        healthThreads.close();
        problems.close();
        dispatcher.close();
    }
}
