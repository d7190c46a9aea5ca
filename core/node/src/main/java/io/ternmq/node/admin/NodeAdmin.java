package io.ternmq.node.admin;

import io.ternmq.admin.ServerAdmin;
import io.ternmq.broker.admin.AdminExecutor;
import io.ternmq.broker.schedule.ShardScheduleStore;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.admin.history.History;
import io.ternmq.node.admin.local.AdminSettings;
import io.ternmq.node.admin.local.NodeSettings;
import io.ternmq.node.backup.BackupSettings;
import io.ternmq.node.backup.ShardBackups;
import io.ternmq.schedule.ScheduleService;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Runs admin requests for all protocols, on whichever shards they concern. One per node. Thread-safe. */
public final class NodeAdmin implements AdminEntry, AutoCloseable {

    private final Node node;
    private final AdminSettings settings;
    private final AdminDispatcher dispatcher;
    private final AdminThreads threads = new AdminThreads("tern-admin");

    /**
     * Registers the admin services with the node. The code that creates the node must also provide the
     * {@code ShardAlerts} service.
     */
    public NodeAdmin(Node node, AdminSettings settings) {
        this.node = node;
        this.settings = settings;
        this.dispatcher = new AdminDispatcher(node, settings);
        node.register(AdminRequest.class, AuditRequest.class, MetadataRequest.class, IssueFencingToken.class);
        node.provide(AdminDispatcher.Server.class, shard -> dispatcher.new Server(shard));
        node.provide(
                AdminExecutor.class,
                shard -> new AdminExecutor(
                        shard.broker(),
                        shard.identity().produceOptions(),
                        shard.identity().brokerName(),
                        shard.identity().creation()));
        node.provide(
                ScheduleService.class,
                shard -> ShardScheduleStore.service(
                        shard.broker(), shard.identity().produceOptions(), null));
        node.provide(
                History.class,
                shard -> new History(
                        shard.broker()::timeMs,
                        settings.shardDirectory().apply(shard.number()).resolve("history")));
        node.provide(NodeSettings.class, shard -> NodeSettings.NONE);
        configureBackups(BackupSettings.NONE);
        scheduleLoginReport();
        if (settings.recordsHistory()) {
            node.onLead(NodeAdmin::recordHistory);
        }
    }

    /** Configures the backups that the server itself takes. Call before the first admin request. */
    public void configureBackups(BackupSettings backups) {
        node.provide(ShardBackups.class, shard -> new ShardBackups(shard, backups, () -> as(AdminCaller.OWNER)));
    }

    /** Samples the key metrics of a shard until it is closed. */
    public static void recordHistory(LocalShard shard) {
        shard.service(AdminExecutor.class)
                .schedulePeriodic(
                        History.EVERY_MS,
                        service -> shard.service(History.class).sample(shard.broker(), service));
    }

    /** Writes failed logins to the audit log, aggregated by address and user name. */
    private void scheduleLoginReport() {
        node.internalCaller().callerLoop().later(AdminGuard.LOGIN_REPORT_MS, () -> {
            scheduleLoginReport();
            AdminGuard.failedLogins(node.authentication()).forEach(entry -> {
                var unused = threads.submit(() -> dispatcher.audit(entry));
            });
        });
    }

    @Override
    public ServerAdmin as(AdminCaller caller) {
        return new CallerAdmin(node, dispatcher, caller, settings.portsApart());
    }

    @Override
    public <T> CompletableFuture<T> submit(AdminCaller caller, Function<ServerAdmin, T> request) {
        return threads.submit(() -> request.apply(as(caller)));
    }

    /** Returns the admin service for clients on the port of a shard that this node leads. */
    public ShardPortAdmin on(LocalShard shard) {
        return new ShardPortAdmin(this, dispatcher, threads, shard);
    }

    /**
     * Returns whether other machines can connect. If they can and no users exist, HTTP requests require the server's
     * token.
     */
    public boolean isRemotelyReachable() {
        return settings.isRemotelyReachable();
    }

    @Override
    public boolean isReady() {
        return node.router().shards().stream().anyMatch(handle -> {
            LocalShard local = handle.local();
            return local == null
                    ? handle.state() == ShardHandle.State.REMOTE
                    : local.broker().stats().stoppedReason() == null;
        });
    }

    @Override
    public void close() {
        threads.close();
        dispatcher.close();
    }
}
