package io.ternmq.server.wiring;

import io.ternmq.Credentials;
import io.ternmq.alert.LeaderlessAlerts;
import io.ternmq.alert.NodeAlerts;
import io.ternmq.backup.BackupSettings;
import io.ternmq.backup.FenceCheck;
import io.ternmq.backup.ShardBackups;
import io.ternmq.broker.schedule.ShardScheduleStore;
import io.ternmq.cluster.config.ShardSpec;
import io.ternmq.coordinator.CoordinatedGroups;
import io.ternmq.coordinator.transaction.CoordinatedTransactions;
import io.ternmq.coordinator.transaction.OpenTransactionAdmin;
import io.ternmq.http.HttpBackend;
import io.ternmq.http.HttpGate;
import io.ternmq.http.HttpServer;
import io.ternmq.http.HttpSettings;
import io.ternmq.http.metrics.ProcessMetrics;
import io.ternmq.http.websocket.MqttWebSockets;
import io.ternmq.mqtt.MqttServer;
import io.ternmq.mqtt.MqttSettings;
import io.ternmq.node.AbandonedGroups;
import io.ternmq.node.FindConsumedTopics;
import io.ternmq.node.FindOtherGroups;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.PerShard;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.node.admin.NodeAdmin;
import io.ternmq.node.admin.local.AdminServices;
import io.ternmq.node.admin.local.AdminSettings;
import io.ternmq.node.admin.local.NodeProblems;
import io.ternmq.node.admin.local.OtherNodes;
import io.ternmq.node.admin.local.ShardMqtt;
import io.ternmq.node.discovery.ListenerDirectory;
import io.ternmq.node.discovery.NodeStorage;
import io.ternmq.node.gateway.Tunnels;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.node.permit.PermitTransport;
import io.ternmq.node.quota.QuotaExchange;
import io.ternmq.protocol.net.EventLoops;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.pubsub.PubSub;
import io.ternmq.schedule.ScheduleService;
import io.ternmq.server.oidc.OidcProvider;
import io.ternmq.server.oidc.OidcSettings;
import io.ternmq.server.schema.RegistryDecoder;
import io.ternmq.server.settings.DataDirectory;
import io.ternmq.server.settings.HttpPlan;
import io.ternmq.server.settings.LiveSettingAdmin;
import io.ternmq.server.settings.LiveSettings;
import io.ternmq.server.settings.NodePlan;
import java.nio.file.Path;
import java.util.Optional;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * The node-wide services that work across shards: messaging, administration and alerts. Built once per node, before
 * the node leads any shard.
 */
public final class NodeServices implements AutoCloseable {
    private final Node node;
    private final Messaging messaging;
    private final NodeAdmin admin;
    private final ListenerDirectory listeners;
    private final LiveSettings settings;
    private final @Nullable OidcProvider provider;
    private final @Nullable RegistryDecoder decoder;
    private final boolean hasMqtt;
    private final ShardMqtt mqtt = new ShardMqtt();
    private final PerShard<ShardBackups> backups;
    private final BackupSettings backupSettings;
    private final FenceCheck fenceCheck;
    private final long startMs;
    private final PerShard<ScheduleService> schedules = new PerShard<>(
            shard -> ShardScheduleStore.service(shard.broker(), shard.identity().produceOptions(), null));

    private volatile @Nullable LeaderlessAlerts leaderlessAlerts;
    private volatile boolean isMonitored = true;

    NodeServices(Node node, NodePlan plan, LiveSettings settings, NanoClock nanoClock) {
        this.node = node;
        this.hasMqtt = plan.firstShard().mqtt() != null;
        node.setProxyProtocol(plan.proxyProtocol(node::timeMs));
        this.messaging = new Messaging(node);
        Messaging.register(node);
        PermitTransport.register(node);
        node.register(FindOtherGroups.class, FindConsumedTopics.class);
        AbandonedGroups.register(node);
        PubSub.register(messaging);
        CoordinatedGroups.register(messaging, plan.offsetsRetentionMs(), plan.initialRebalanceDelayMs());
        CoordinatedTransactions.register(messaging, plan.kafkaTransactions());
        Tunnels.register(node);
        NodeStorage.register(node);
        QuotaExchange.start(node);
        this.listeners = new ListenerDirectory(node, nanoClock);
        this.backupSettings = plan.backups();
        this.startMs = node.clock().time();
        this.fenceCheck = new FenceCheck(backupSettings, node);
        this.backups =
                new PerShard<>(shard -> new ShardBackups(shard, plan.backups(), () -> admin().as(AdminCaller.OWNER)));
        this.settings = settings;
        this.admin = new NodeAdmin(
                node,
                adminSettings(plan),
                new AdminServices(
                        schedules::of,
                        backups::of,
                        NodeAlerts::of,
                        store -> new LiveSettingAdmin(settings, store),
                        hasMqtt ? mqtt : null,
                        OpenTransactionAdmin::new));
        OidcSettings oidc = plan.logins().oidc();
        this.provider = oidc == null ? null : new OidcProvider(oidc, node.clock());
        if (provider != null) {
            node.authentication().trust(provider);
            node.problems().watch(provider::problems);
        }
        this.decoder = plan.schemas() == null
                ? null
                : new RegistryDecoder(
                        plan.schemas(), node.clock(), node.memory().limits());
        if (decoder != null) {
            admin.decodeWith(decoder);
            node.problems().watch(decoder::problems);
        }
        Credentials lost = plan.logins().recovery();
        if (lost != null) {
            AdministratorRecovery.restoreSoon(lost, admin, node.internalCaller().callerLoop(), "");
        }
        if (node.router().metadata().isReplicated()) {
            settings.follow(node);
        }
    }

    private static AdminSettings adminSettings(NodePlan plan) {
        Path directory = plan.dataDirectory();
        return new AdminSettings(
                number -> number == 0 ? directory : DataDirectory.ofShard(directory, number),
                plan.reserveBytes(),
                plan.exposure().isExposed(),
                plan.http() != null,
                ShardSpec.PORTS_APART,
                new ProcessMetrics(directory));
    }

    public LiveSettings settings() {
        return settings;
    }

    FenceCheck fenceCheck() {
        return fenceCheck;
    }

    Messaging messaging() {
        return messaging;
    }

    public ListenerDirectory listeners() {
        return listeners;
    }

    public NodeProblems problems() {
        return admin.problems();
    }

    /** Keeps a throwaway server from logging problems, which would never end. Call it before a shard starts. */
    public void disableMonitoring() {
        isMonitored = false;
    }

    /** Begins to log the problems of a single server. */
    public void watchProblems() {
        if (isMonitored) {
            admin.checkPeriodically(problems()::conditions);
        }
    }

    /** Begins to log the problems of a cluster node, and to notify the alert channels while there is no leader. */
    public void watchProblems(OtherNodes others) {
        problems().joinCluster(others, table -> ShardBackups.failures(table, backupSettings, node.clock()));
        var alerts = new LeaderlessAlerts(node, others.ownAddress());
        leaderlessAlerts = alerts;
        admin.checkPeriodically(() -> {
            // While the metadata shard has a leader, its alerts ask the other nodes, so a follower need not.
            boolean isLeaderless = node.router().metadata().state() == ShardHandle.State.LEADERLESS;
            alerts.evaluate(
                    isLeaderless || others.hasOpenProblems()
                            ? problems().ofCluster().conditions()
                            : problems().conditions());
        });
    }

    NodeAdmin admin() {
        return admin;
    }

    /** Starts the schedules and the alert evaluation, which the metadata shard runs for all shards. */
    void startBackgroundWork(LocalShard metadata) {
        schedules.of(metadata).start();
        backups.of(metadata).schedule(startMs);
        if (isMonitored) {
            NodeAlerts.start(metadata, admin);
        }
    }

    /** Waits until a continuous backup that this node writes has everything that is acknowledged now. */
    public void flushBackup(long timeoutMs) {
        LocalShard metadata = node.router().metadata().local();
        try {
            if (metadata != null && backupSettings.isContinuous()) {
                backups.of(metadata).flush(timeoutMs);
            }
        } catch (RejectedException resigned) {
            // The next leader continues the backup.
        }
    }

    /** @param brokerPort the advertised port of the metadata shard */
    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    public HttpServer startHttp(HttpPlan plan, int brokerPort, HttpGate gate) {
        // Only a standalone server may fall back to a free port. Cluster nodes tell each other their configured ports,
        // so they must listen on exactly those.
        boolean mayFallBack = gate == HttpGate.OPEN;
        HttpSettings http = plan.settings(settings, brokerPort, node.clock(), mayFallBack);
        MqttWebSockets webSockets =
                hasMqtt ? new MqttWebSockets(node, http.hostNames(), http.proxies(), plan.webSocketOrigins()) : null;
        return HttpServer.start(
                http,
                HttpBackend.of(node, messaging, admin),
                gate,
                () -> settings.limits().stallMs(),
                webSockets);
    }

    /** @param sharedPorts null without a cluster */
    MqttServer newMqtt(MqttSettings mqttSettings, @Nullable EventLoops sharedPorts) {
        return new MqttServer(mqttSettings, messaging, mqtt, sharedPorts == null ? null : sharedPorts.serverChannels());
    }

    Node node() {
        return node;
    }

    @Override
    public void close() {
        Optional.ofNullable(leaderlessAlerts).ifPresent(LeaderlessAlerts::close);
        if (provider != null) {
            provider.close();
        }
        Optional.ofNullable(decoder).ifPresent(RegistryDecoder::close);
        admin.close();
        node.close();
    }
}
