package io.ternmq.cluster.runtime;

import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.leader.LeaderLog;
import io.ternmq.cluster.leader.LeadershipTransfer;
import io.ternmq.cluster.membership.BootstrapConfig;
import io.ternmq.cluster.observer.RemoteShard;
import io.ternmq.cluster.peer.CatalogPages;
import io.ternmq.cluster.peer.ConfigurationQuery;
import io.ternmq.cluster.peer.LevelQuery;
import io.ternmq.cluster.peer.NodeStatus;
import io.ternmq.cluster.peer.Observers;
import io.ternmq.cluster.peer.PeerRpc;
import io.ternmq.cluster.peer.PeerService;
import io.ternmq.cluster.peer.RatisSettings;
import io.ternmq.cluster.peer.StagingRequest;
import io.ternmq.cluster.peer.ZoneQuery;
import io.ternmq.cluster.raft.LogStateMachine;
import io.ternmq.cluster.replica.Replica;
import io.ternmq.cluster.replica.ShardReads;
import io.ternmq.cluster.role.NodeState;
import io.ternmq.cluster.rpc.PeerStreams;
import io.ternmq.cluster.storage.RaftStorageFiles;
import io.ternmq.log.CommitLog;
import io.ternmq.log.LogEnd;
import io.ternmq.protocol.net.HostResolver;
import io.ternmq.protocol.net.ProxyProtocol;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.agrona.concurrent.EpochClock;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/** Configures the server on the shard's inter-node port: Ratis' replication, and our own requests. */
public final class PeerEndpoint {

    private final LocalReplica local;
    private final RaftLifecycle raft;
    private final NodeStartup startup;
    private final LeaderLog leaderLog;
    private final Observers observers;
    private final EpochClock clock;
    private final ClusterSettings settings;
    private final NodeState state;
    private final Replica replica;
    private final PeerService peerService;

    public PeerEndpoint(
            LocalReplica local,
            RaftLifecycle raft,
            NodeStartup startup,
            LeaderLog leaderLog,
            Observers observers,
            EpochClock clock,
            LeadershipTransfer transfer,
            ShardReads reads) {
        this.local = local;
        this.raft = raft;
        this.startup = startup;
        this.leaderLog = leaderLog;
        this.observers = observers;
        this.clock = clock;
        this.settings = local.settings();
        this.state = local.state();
        this.replica = local.replica();
        this.peerService = new PeerService(
                replica::log,
                this::status,
                settings.shardDirectory(),
                transfer::begin,
                new CatalogPages(replica::catalog, observers),
                reads);
    }

    public RaftServer.Builder builder(RaftPeerId id) throws IOException {
        Path storage = settings.directory().resolve(RaftStorageFiles.DIRECTORY);
        RaftServer.Builder server = RaftServer.newBuilder();
        NodeIdentity identity = settings.identity();
        Parameters parameters = identity == null ? new Parameters() : identity.parameters();
        Map<PeerRpc, UnaryOperator<String>> responses = new EnumMap<>(PeerRpc.class);
        responses.put(PeerRpc.MEMBERS, none -> remoteMembers());
        responses.put(PeerRpc.TAKE, none -> startup.addReplica());
        responses.put(PeerRpc.STAGE, request -> startup.stageReplica(StagingRequest.valueOf(request)));
        responses.put(PeerRpc.KEY, local.host()::respondToKeyRequest);
        responses.put(PeerRpc.INSPECT, local.host()::respondToInspection);
        responses.put(PeerRpc.NEW_SHARD, number -> local.host().respondToShardCheck(Integer.parseInt(number)));
        responses.put(PeerRpc.ZONE, none -> ZoneQuery.response(settings.zone()));
        responses.put(PeerRpc.CONFIGURATION, index -> configuration(Long.parseLong(index)));
        responses.put(PeerRpc.APPENDS, none -> LevelQuery.response());
        responses.put(PeerRpc.DATA, none -> startup.bootstrapData());
        responses.put(PeerRpc.TRANSFER, leader -> {
            leaderLog.transferAnnounced(RaftPeerId.valueOf(leader));
            local.host().transferAnnounced();
            return "";
        });
        if (!settings.bootstrapNodes().isEmpty()) {
            responses.put(PeerRpc.TERMS, none -> BootstrapConfig.of(settings).text());
        }
        PeerRpc.register(responses, parameters, PeerStreams.service(local.host()::acceptStream));
        NodeAddress own = settings.own().peerAddress();
        RaftProperties properties = RatisSettings.server(
                storage,
                new NodeAddress(HostResolver.SERVER.address(own.host()).getHostAddress(), own.port()),
                settings.electionTimeoutMs(),
                Runtime.getRuntime().maxMemory(),
                state.layout().shards());
        local.ratis().transport().register(properties, parameters, identity, raft::failed);

        server.setParameters(parameters);
        return server.setServerId(id)
                .setProperties(properties)
                .setStateMachineRegistry(group -> new LogStateMachine(
                        replica,
                        local.appliedIndex(),
                        peerService,
                        local.ratis().clientId(),
                        raft,
                        local.disk()::freeBytes));
    }

    private String configuration(long index) {
        try {
            return ConfigurationQuery.response(local.ratis().division().getRaftConf(), index);
        } catch (IOException | IllegalStateException notRunning) {
            return "";
        }
    }

    private String remoteMembers() {
        RemoteShard shard = state.remote();
        return shard == null ? "" : shard.membership().text();
    }

    private NodeStatus status() {
        CommitLog log = replica.log();
        LogEnd end = log == null ? new LogEnd(0, 0, 0) : new LogEnd(log.committedPosition(), 0, 0);
        return new NodeStatus(
                settings.own().toString(),
                replica.isLeading(),
                settings.ports(),
                log == null ? 0 : log.logId(),
                log == null ? 0 : log.startPosition(),
                end,
                local.appliedIndex().flushed(),
                local.appliedIndex().written(),
                state.layout().shards(),
                local.disk().freeBytes(),
                clock.time(),
                state.layout().replicas(),
                observers.active(),
                local.host().isStarted() ? NodeStatus.Phase.STARTED : NodeStatus.Phase.STARTING,
                ProxyProtocol.RELAY_KEY,
                settings.zone(),
                log == null ? NodeStatus.Gaps.NONE : NodeStatus.Gaps.of(log.deleted()),
                new NodeStatus.Machine(
                        local.host().version(),
                        local.disk().totalBytes(),
                        log == null ? 0 : log.trimmedBytes(),
                        FeatureLevel.NEWEST.number()));
    }
}
