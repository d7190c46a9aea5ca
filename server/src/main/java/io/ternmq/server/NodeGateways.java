package io.ternmq.server;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.ShardSpec;
import io.ternmq.grpc.GrpcServer;
import io.ternmq.grpc.GrpcSettings;
import io.ternmq.node.gateway.ReplicaReads;
import io.ternmq.node.gateway.ShardDialer;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.remoting.RemotingSettings;
import io.ternmq.remoting.gateway.RemotingGateway;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's gateway ports, which serve clients even if the node is not the leader: the external address and the ports
 * for follower reads.
 */
final class NodeGateways implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NodeGateways.class);

    // Offsets from the broker port.
    private static final int EXTERNAL_PORT = 2;
    private static final int EXTERNAL_GRPC_PORT = 3;
    private static final int FOLLOWER_READS_PORT = 4;

    private final Deque<Runnable> closers = new ArrayDeque<>();

    private NodeGateways() {}

    /**
     * Opens the ports that the settings ask for, if any.
     *
     * @param replicas this node's shards in a cluster; empty without one
     * @throws io.ternmq.protocol.net.CannotListenException if a port is in use
     */
    static NodeGateways open(ServerConfig config, NodeRuntime runtime, int brokerPort, List<NodeShard> replicas) {
        var gateways = new NodeGateways();
        List<NodeShard> reading = config.get(ServerSetting.CLUSTER_FOLLOWER_READS) ? replicas : List.of();
        try {
            if (externalAddress(config).isPresent() || !reading.isEmpty()) {
                gateways.listen(config, runtime, brokerPort, reading);
            }
            return gateways;
        } catch (RuntimeException | Error startFailure) {
            gateways.close();
            throw startFailure;
        }
    }

    /** Returns whether other machines can reach the remoting ports, directly or through a proxy on this machine. */
    static boolean isExposed(ServerConfig config) {
        return !ListenAddress.of(config.get(ServerSetting.HOST)).isLoopbackAddress()
                || externalAddress(config).isPresent();
    }

    static Optional<HostPort> externalAddress(ServerConfig config) {
        return HostPort.parse(config.get(ServerSetting.EXTERNAL_ADDRESS));
    }

    private void listen(ServerConfig config, NodeRuntime runtime, int brokerPort, List<NodeShard> reading) {
        RemotingSettings settings = EngineSettings.remoting(config);
        List<ReplicaReads.Source> sources = new ArrayList<>();
        for (NodeShard shard : reading) {
            int port = brokerPort + sources.size() * ShardSpec.PORTS_APART;
            sources.add(new ReplicaReads.Source(
                    new NodeAddress(settings.advertisedHost(), port).toString(),
                    port + FOLLOWER_READS_PORT,
                    () -> shard.startedNode().log()));
        }
        var reads = new ReplicaReads(
                runtime.node(),
                settings.advertisedHost(),
                config.get(ServerSetting.CLUSTER_FOLLOWER_READ_LAG),
                sources);
        var dialer = new ShardDialer(runtime.node(), reads);
        var remoting = new RemotingGateway(settings.host(), settings.tls(), settings.limits(), runtime.loops(), dialer);
        closers.push(remoting::close);
        LiveSettings live = runtime.services().settings();
        closers.push(live.subscribe(now -> remoting.setLimits(EngineSettings.limits(now))));
        for (int shard = 0; shard < sources.size(); shard++) {
            remoting.serveFollowerReads(sources.get(shard).port(), shard);
        }
        reads.start();
        externalAddress(config).ifPresent(address -> {
            int port = portOr(config.get(ServerSetting.EXTERNAL_PORT), brokerPort + EXTERNAL_PORT);
            remoting.serveExternal(port, address.toString(), idHost(address));
            LOG.info("Serving the external address {} on port {}", address, port);
            if (config.get(ServerSetting.GRPC_ENABLED)) {
                int grpcPort = portOr(config.get(ServerSetting.EXTERNAL_GRPC_PORT), brokerPort + EXTERNAL_GRPC_PORT);
                GrpcSettings grpc = EngineSettings.grpc(config).at(grpcPort, address.host());
                GrpcServer server = new GrpcServer(grpc, runtime.node(), runtime.loops());
                closers.push(server::close);
                server.serve(dialer);
                closers.push(live.subscribe(
                        now -> server.setLimits(now.get(ServerSetting.CONNECTIONS_MAX), EngineSettings.sendRate(now))));
                LOG.info("Serving external gRPC clients on port {}", grpcPort);
            }
        });
    }

    private static int portOr(int configured, int otherwise) {
        return configured == 0 ? otherwise : configured;
    }

    /** A failed lookup must not stop the server: a load balancer's name may resolve only externally, or not yet. */
    private static HostAddress idHost(HostPort address) {
        try {
            return HostAddress.of(InetAddress.getByName(address.host()).getAddress(), address.port());
        } catch (UnknownHostException e) {
            LOG.warn(
                    "{}: '{}' does not resolve on this node. Clients work, but RocketMQ's tools cannot look up a "
                            + "message by its offset id, which contains an IP address",
                    ServerSetting.EXTERNAL_ADDRESS.key(),
                    address.host());
            return HostAddress.of(new byte[Integer.BYTES], address.port());
        }
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
