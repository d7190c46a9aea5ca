package io.ternmq.cluster.raft;

import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.rpc.PeerPort;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.NanoClock;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;

/**
 * Carries Raft's requests through a {@link RaftGuard} to the server: entries from a {@link FollowerAppender} to an
 * {@link AppendService}, and the others by Ratis' gRPC. It is plugged in as a user-defined {@link RpcType}. Thread-safe.
 */
public final class RaftTransport {
    private static final String PARAMETER = "ternmq.transport";

    private final NanoClock clock;

    RaftTransport(NanoClock clock) {
        this.clock = clock;
    }

    /**
     * Makes the server that is built with these properties and parameters use this transport. Call after all other
     * changes to the parameters.
     *
     * @param identity the local TLS identity; null without inter-node TLS
     * @param onFailure must stop replication, because a write has failed or was {@linkplain LostEntriesException lost}
     */
    public void register(
            RaftProperties properties,
            Parameters parameters,
            @Nullable NodeIdentity identity,
            Consumer<IOException> onFailure) {
        RaftConfigKeys.Rpc.setType(properties, new Type());
        int timeoutMs = RaftServerConfigKeys.Rpc.requestTimeout(properties).toIntExact(TimeUnit.MILLISECONDS);
        var service = new CompletableFuture<AppendService>();
        PeerPort.register(
                parameters, identity, timeoutMs, socket -> service.join().accept(socket));
        var appenders = new Appenders(identity, timeoutMs, new ConfirmationOrder(), clock);
        parameters.put(
                PARAMETER, new Factory(new GrpcFactory(parameters), appenders, service, onFailure), Factory.class);
    }

    /** Ratis creates this class by its name. */
    public static final class Type implements RpcType {
        @Override
        public String name() {
            return Type.class.getName();
        }

        @Override
        public RpcFactory newFactory(Parameters parameters) {
            return parameters.getNonNull(PARAMETER, Factory.class);
        }
    }

    /** @param service completed when the server is built, and so before its port opens */
    private record Factory(
            GrpcFactory grpc,
            Appenders appenders,
            CompletableFuture<AppendService> service,
            Consumer<IOException> onFailure)
            implements ServerFactory {

        @Override
        public RpcType getRpcType() {
            return new Type();
        }

        @Override
        public RaftServerRpc newRaftServerRpc(RaftServer server) {
            var guard = new RaftGuard(server, onFailure);
            var appends = new AppendService(guard);
            service.complete(appends);
            return new GuardedRpc(
                    (GrpcServicesImpl) grpc.newRaftServerRpc(guard.guardedServer()),
                    guard,
                    new JointElection(appenders.identity()),
                    appends);
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division member, LeaderState leader, FollowerInfo follower) {
            RollbackDetector rollbacks =
                    GuardedRpc.of(member.getRaftServer()).guard().rollbacks(member);
            var _ = follower.updateCommitIndex(rollbacks.storedIndex(follower.getId()));
            return new FollowerAppender(member, leader, follower, appenders);
        }
    }
}
