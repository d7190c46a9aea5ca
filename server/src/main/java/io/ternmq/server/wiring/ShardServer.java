package io.ternmq.server.wiring;

import io.ternmq.admin.EscapingAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.broker.admin.AdminExecutor;
import io.ternmq.broker.admin.MetadataReplicator;
import io.ternmq.broker.admin.MetadataShardView;
import io.ternmq.broker.admin.ShardCountRecorder;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.forward.Forwarder;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.node.AbandonedGroups;
import io.ternmq.node.FindConsumedTopics;
import io.ternmq.node.FindOtherGroups;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardIdentity;
import io.ternmq.node.ShardRouter;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.node.admin.NodeAdmin;
import io.ternmq.node.messaging.FindUnfinished;
import io.ternmq.node.messaging.ForwardTransport;
import io.ternmq.node.permit.PermitTransport;
import io.ternmq.protocol.access.AccessMode;
import io.ternmq.server.settings.LiveSettings;
import io.ternmq.server.settings.NodePlan;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.SettingException;
import io.ternmq.server.settings.ShardPlan;
import io.ternmq.shard.Shard;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The broker and background services of one shard, for as long as this node leads it. */
public final class ShardServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShardServer.class);

    private static final long SWEEP_MS = 10_000;

    private final Broker broker;
    private final LocalShard local;
    private final ShardAdapters adapters;
    private final AtomicBoolean isCoordinating = new AtomicBoolean();
    /** The actions that close the opened resources, in reverse order of opening. */
    private final Deque<Runnable> closers;

    /**
     * Starts a shard that is not running yet, and serves it through the adapters.
     *
     * @param shard owned by the server from now on; closed if this method throws
     * @param replies holds completed responses until the shard's listener passes them to the network layer after each
     *     batch
     */
    public static ShardServer start(
            NodeRuntime runtime, ShardPlan plan, Shard shard, CommittedReplies replies, ClusterView cluster) {
        Deque<Runnable> closers = new ArrayDeque<>();
        closers.push(shard::close);
        try {
            if (plan.acceptsDamage()) {
                shard.acceptCorruption();
            }
            LiveSettings settings = runtime.services().settings();
            closers.push(settings.subscribe(limits -> shard.setLimits(limits.runningShard())));
            shard.setPeerGroups(FindOtherGroups.peersOf(runtime.node(), plan.number()));
            shard.leases().setPeerProgress(FindUnfinished.peersOf(runtime.node(), plan.number()));
            shard.leases()
                    .setPermitLender(
                            new PermitTransport(runtime.node(), shard, plan.number(), cluster.knowsAllShards()),
                            shard.catalog().groups());
            // The holds apply even if this shard or node does not serve MQTT, because the stored sessions remain.
            var holds = new MetadataHolds(runtime.node().router().metadata(), settings);
            shard.setHolds(
                    cluster.first() == null
                            ? MetadataHolds.ofMetadataShard(shard.catalog(), cluster.knowsAllShards())
                            : holds);
            shard.setAuditRetention(plan.audit());
            shard.start();
            if (cluster.first() == null) {
                closers.push(
                        settings.subscribe(limits -> settings.retentionToStore().ifPresent(shard::storeRetention)));
            }
            Broker broker = runtime.newBroker(shard, replies);
            closers.push(broker::close);
            runtime.services().fenceCheck().run(plan.number(), broker);
            broker.setReplicas(cluster.replicas());
            broker.setPeerShards(cluster.otherShards());
            broker.setPeerConsumption(FindConsumedTopics.peersOf(runtime.node(), plan.number()));
            broker.setLocalReplicas(cluster.copies());
            broker.setClusterAdmin(cluster.operations());
            var forwarder = new Forwarder(broker, plan.number(), new ForwardTransport(runtime.node()));
            closers.push(forwarder::close);
            broker.setArrivals(forwarder);
            forwarder.start();
            return new ShardServer(runtime, plan, broker, cluster, holds, closers);
        } catch (RuntimeException | Error startFailure) {
            // Closing the shard also releases the data directory, so that the start can be retried.
            closers.forEach(Runnable::run);
            throw startFailure;
        }
    }

    private ShardServer(
            NodeRuntime runtime,
            ShardPlan plan,
            Broker broker,
            ClusterView cluster,
            MetadataHolds holds,
            Deque<Runnable> closers) {
        this.broker = broker;
        this.closers = closers;
        this.adapters = cluster.adapters().get();
        var identity = ShardIdentity.of(
                plan.remoting().clusterName(),
                plan.remoting().brokerName(),
                plan.remoting().advertisedHost(),
                adapters.remoting().brokerPort(),
                plan.creation());
        local = runtime.node().lead(plan.number(), broker, identity);
        closers.push(local::close);
        closers.push(() -> adapters.resign(local));
        initializeMetadata(local.adminExecutor(), runtime, cluster, holds);
        adapters.serve(local);
        closers.push(runtime.services().settings().subscribe(adapters::setLimits));
        sweep(); // Run once at startup, so that the JVM's class data sharing archive includes the lambdas of sweep().
        Future<?> sweeps =
                runtime.loops().group().scheduleWithFixedDelay(this::sweep, SWEEP_MS, SWEEP_MS, TimeUnit.MILLISECONDS);
        closers.push(() -> sweeps.cancel(false));
        if (cluster.first() == null) {
            runtime.services().startBackgroundWork(local);
        }

        logKeyProblem(broker);
    }

    private void sweep() {
        broker.removeExpired();
        broker.traffic().sampleTotals();
    }

    /**
     * On the metadata shard, creates a new server's initial metadata: the first administrator and the imported
     * definitions. On any other shard, starts copying the metadata from the metadata shard.
     */
    private void initializeMetadata(
            AdminExecutor adminExecutor, NodeRuntime runtime, ClusterView cluster, MetadataHolds holds) {
        MetadataShardView first = cluster.first();
        if (first != null) {
            var replicator = new MetadataReplicator(first, runtime.clock());
            adminExecutor.schedulePeriodic(
                    MetadataReplicator.EVERY_MS, admin -> holds.update(() -> replicator.work(admin)));
            return;
        }
        ShardRouter router = runtime.node().router();
        if (router.count() > 1 || router.metadata().isReplicated()) { // a joining node learns the count late
            coordinateShards();
            new ShardCountRecorder(
                            cluster.knowsAllShards(),
                            number -> router.shard(number).state() != ShardHandle.State.LEADERLESS,
                            runtime.clock())
                    .start(adminExecutor);
        }
        NodeAdmin admin = runtime.services().admin();
        NodePlan node = runtime.plan();
        AbandonedGroups.start(local, node.firstShard().temporaryGroups());
        if (node.access() == AccessMode.REQUIRED) {
            new FirstAdministrator(node.logins().firstAdministrator(), node.dataDirectory())
                    .createIfAbsent(adminExecutor);
        }
        readDefinitions(node.definitionsFile(), admin.as(AdminCaller.OWNER));
    }

    /** Starts the work that the metadata shard has only if there are other shards. Does nothing the second time. */
    void coordinateShards() {
        if (!isCoordinating.getAndSet(true)) {
            PermitTransport.beginLending(local);
            local.adminExecutor()
                    .schedulePeriodic(
                            MetadataReplicator.EVERY_MS,
                            service -> service.tombstones().work());
        }
    }

    /** Stores the shard count of new topics. Call on the metadata shard. */
    void recordShardCount(int count) {
        ShardCountRecorder.record(local.adminExecutor(), count);
    }

    private static void logKeyProblem(Broker broker) {
        String keyProblem = broker.authentication().keyProblem();
        if (keyProblem != null) {
            LOG.error("Signed requests cannot be authenticated: {}", keyProblem);
        }
    }

    public static void readDefinitions(String file, ServerAdmin owner) {
        try {
            if (!file.isEmpty() && InitialDefinitions.importIfEmpty(Path.of(file), EscapingAdmin.of(owner))) {
                LOG.info("Imported the definitions from {}", file);
            }
        } catch (IllegalArgumentException invalid) {
            throw new SettingException(ServerSetting.DEFINITIONS.key() + ": " + invalid.getMessage());
        }
    }

    public Broker broker() {
        return broker;
    }

    /** Returns whether requests are accepted, like {@code /health/ready}. False after a disk failure, for example. */
    public boolean isReady() {
        return broker.stats().stoppedReason() == null;
    }

    public ShardAdapters adapters() {
        return adapters;
    }

    /** See {@link ShardAdapters#disconnectClients}. */
    public void closeClientConnections() {
        adapters.disconnectClients(local);
    }

    /** Closes a single server's ports of this shard, which still serves administration. */
    public void closePorts() {
        broker.stopDelivery();
        adapters.close();
    }

    /** Stops accepting clients, flushes accepted writes, and releases the data directory. */
    @Override
    public void close() {
        broker.stopDelivery();
        closers.forEach(Runnable::run);
    }
}
