package io.ternmq.grpc.client;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.HeartbeatResponse;
import apache.rocketmq.v2.NotifyClientTerminationRequest;
import apache.rocketmq.v2.NotifyClientTerminationResponse;
import io.ternmq.broker.access.Broker;
import io.ternmq.broker.account.Authorizer;
import io.ternmq.broker.account.Principal;
import io.ternmq.grpc.call.Call;
import io.ternmq.grpc.call.CallRefused;
import io.ternmq.grpc.convert.NameRules;
import java.util.Set;

/** Handles client heartbeats and termination notices. */
public final class PresenceHandlers {
    private static final Set<ClientType> CONSUMERS = Set.of(ClientType.PUSH_CONSUMER, ClientType.SIMPLE_CONSUMER);

    private final ClientSessions sessions;
    private final Registration registration;
    private final Authorizer authorizer;

    public PresenceHandlers(Broker broker, ClientSessions sessions) {
        this.sessions = sessions;
        this.authorizer = broker.authorizer();
        this.registration = new Registration(broker);
    }

    public void heartbeat(Call<HeartbeatResponse> call, HeartbeatRequest request) {
        ClientSession session = known(call);
        if (CONSUMERS.contains(session.role().type())) {
            String unused = NameRules.group(request.getGroup());
        }
        if (!authorizer.current(session.member().principal()).isKnown()) {
            session.authenticateAgain();
        }
        registration.join(session);
        call.succeed();
    }

    public void termination(Call<NotifyClientTerminationResponse> call, NotifyClientTerminationRequest request) {
        ClientSession session = known(call);
        if (CONSUMERS.contains(session.role().type())) {
            String unused = NameRules.group(request.getGroup());
        }
        session.leaves();
        sessions.remove(session);
        registration.leave(session);
        call.succeed();
    }

    private ClientSession known(Call<?> call) {
        ClientSession session = sessions.get(call.headers().clientId());
        if (session == null) {
            throw new CallRefused(Code.UNRECOGNIZED_CLIENT_TYPE, "cannot find client settings for this client");
        }
        Principal owner = session.member().principal();
        if (!owner.name().isEmpty() && !owner.name().equals(call.principal().name())) {
            throw new CallRefused(Code.FORBIDDEN, "client id: " + call.id() + " (expected: an id that does not belong to another user)");
        }
        ClientType type = session.role().type();
        if (type != ClientType.PRODUCER && !CONSUMERS.contains(type)) {
            throw new CallRefused(Code.UNRECOGNIZED_CLIENT_TYPE, type.name());
        }
        return session;
    }
}
