package io.ternmq.grpc.client;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.HeartbeatResponse;
import apache.rocketmq.v2.NotifyClientTerminationRequest;
import apache.rocketmq.v2.NotifyClientTerminationResponse;
import apache.rocketmq.v2.Resource;
import io.ternmq.grpc.call.CallRejectedException;
import io.ternmq.grpc.call.GrpcCall;
import io.ternmq.grpc.convert.NameRules;
import io.ternmq.node.LocalShard;
import io.ternmq.node.messaging.GroupMembers;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.protocol.access.Principal;
import java.util.Set;

/** Handles client heartbeats and termination notices. */
public final class HeartbeatHandlers {
    private static final Set<ClientType> CONSUMERS = Set.of(ClientType.PUSH_CONSUMER, ClientType.SIMPLE_CONSUMER);

    private final ClientSessions sessions;
    private final GroupRegistrar groupRegistrar;
    private final GroupMembers members;

    public HeartbeatHandlers(Messaging messaging, LocalShard shard, ClientSessions sessions) {
        this.sessions = sessions;
        this.members = messaging.members(shard);
        this.groupRegistrar = new GroupRegistrar(messaging, shard);
    }

    public void heartbeat(GrpcCall<HeartbeatResponse> grpcCall, HeartbeatRequest request) {
        ClientSession session = requireSession(grpcCall, request.getGroup());
        if (members.isAuthenticated(session.member()) || session.reauthenticateOrEnd()) {
            groupRegistrar.join(session);
        }
        grpcCall.succeed();
    }

    public void termination(
            GrpcCall<NotifyClientTerminationResponse> grpcCall, NotifyClientTerminationRequest request) {
        ClientSession session = requireSession(grpcCall, request.getGroup());
        session.markTerminated();
        sessions.remove(session);
        groupRegistrar.leave(session);
        grpcCall.succeed();
    }

    private ClientSession requireSession(GrpcCall<?> grpcCall, Resource group) {
        ClientSession session = sessions.get(grpcCall.headers().clientId());
        if (session == null) {
            throw new CallRejectedException(
                    Code.UNRECOGNIZED_CLIENT_TYPE, "cannot find client settings for this client");
        }
        Principal owner = session.member().principal();
        if (!owner.name().isEmpty() && !owner.name().equals(grpcCall.principal().name())) {
            throw new CallRejectedException(
                    Code.FORBIDDEN,
                    "client id: " + grpcCall.id() + " (expected: an id that does not belong to another user)");
        }
        ClientType type = session.role().type();
        if (CONSUMERS.contains(type)) {
            var _ = NameRules.group(group);
        } else if (type != ClientType.PRODUCER) {
            throw new CallRejectedException(Code.UNRECOGNIZED_CLIENT_TYPE, type.name());
        }
        return session;
    }
}
