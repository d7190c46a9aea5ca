package io.ternmq.grpc.client;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.TelemetryCommand;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.ternmq.grpc.call.CallRejectedException;
import io.ternmq.grpc.call.ClientHeaders;
import io.ternmq.grpc.call.GrpcConnection;
import io.ternmq.grpc.call.Statuses;
import io.ternmq.node.LocalShard;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.request.RejectedException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Handles the telemetry stream that each client keeps open. It carries the settings exchange and server-to-client
 * commands. A client without such a stream counts as offline.
 */
public final class TelemetryMethod implements ServerCallHandler<TelemetryCommand, TelemetryCommand> {
    /** Maximum size of settings, which are parsed whole and echoed in the response. */
    public static final int SETTINGS_BYTES_MAX = 64 * 1024;

    private final Messaging messaging;
    private final LocalShard shard;
    private final ClientSessions sessions;
    private final GroupRegistrar groupRegistrar;

    public TelemetryMethod(Messaging messaging, LocalShard shard, ClientSessions sessions) {
        this.messaging = messaging;
        this.shard = shard;
        this.sessions = sessions;
        this.groupRegistrar = new GroupRegistrar(messaging, shard);
    }

    @Override
    public ServerCall.Listener<TelemetryCommand> startCall(
            ServerCall<TelemetryCommand, TelemetryCommand> call, Metadata metadata) {
        GrpcConnection connection = Objects.requireNonNull(call.getAttributes().get(GrpcConnection.KEY));
        TelemetryStream stream = new TelemetryStream(call, connection);
        stream.begin();
        return new Listener(stream, ClientHeaders.read(metadata));
    }

    /** Returns the status that ends the stream of a client whose settings exceed the limit. */
    public static Status tooLarge(Settings settings) {
        return Status.RESOURCE_EXHAUSTED.withDescription(
                "settings: " + settings.getSerializedSize() + " bytes (expected: " + SETTINGS_BYTES_MAX + " at most)");
    }

    /** One client's stream. Confined to the event loop. */
    private final class Listener extends ServerCall.Listener<TelemetryCommand> {
        private final TelemetryStream stream;
        private final ClientHeaders headers;
        private @Nullable ClientSession session;
        private long roleChars;
        private final Charge roleCharge = shard.memory().newCharge(MemoryUse.SUBSCRIPTIONS);
        private Principal principal = Principal.UNAUTHENTICATED;

        Listener(TelemetryStream stream, ClientHeaders headers) {
            this.stream = stream;
            this.headers = headers;
        }

        @Override
        public void onMessage(TelemetryCommand command) {
            try {
                headers.check();
                principal = stream.connection().authenticate(headers);
                if (command.hasSettings()) {
                    onSettings(command.getSettings());
                } else {
                    onResponse(command);
                    stream.requestNext();
                }
            } catch (CallRejectedException rejection) {
                reject(rejection);
            } catch (RejectedException rejection) {
                reject(new CallRejectedException(Statuses.code(rejection.errorCode()), rejection.detail()));
            }
        }

        @Override
        public void onReady() {
            stream.onReady();
        }

        @Override
        public void onHalfClose() {
            stream.end(Status.OK);
            onEnded();
        }

        @Override
        public void onCancel() {
            onEnded();
        }

        @Override
        public void onComplete() {
            onEnded();
        }

        private void onResponse(TelemetryCommand command) {
            if (session != null && command.hasThreadStackTrace()) {
                session.onResponse(command.getThreadStackTrace().getNonce(), command);
            } else if (session != null && command.hasVerifyMessageResult()) {
                session.onResponse(command.getVerifyMessageResult().getNonce(), command);
            }
        }

        private void onSettings(Settings settings) {
            if (!settings.hasPublishing() && !settings.hasSubscription()) {
                stream.end(Status.INVALID_ARGUMENT.withDescription(
                        "there is no publishing or subscription data in settings"));
                return;
            }
            if (settings.getSerializedSize() > SETTINGS_BYTES_MAX) {
                stream.end(tooLarge(settings));
                return;
            }
            ClientRole role = ClientRole.of(settings, shard.clock().time());
            if (!sessions.hasCapacity(headers.clientId(), role.chars() - roleChars)) {
                stream.end(Status.RESOURCE_EXHAUSTED.withDescription("too many clients"));
                return;
            }
            long knownBytes = session == null ? 0 : session.role().heapBytesWithMemberships();
            var owner = new Owner(principal.name(), stream.connection().peer(), headers.clientId());
            if (!shard.memory().admits(MemoryUse.SUBSCRIPTIONS, owner, role.heapBytesWithMemberships() - knownBytes)) {
                stream.end(Status.RESOURCE_EXHAUSTED.withDescription(
                        shard.memory().reportRejection(MemoryUse.SUBSCRIPTIONS, owner.name())));
                return;
            }
            List<String> groups = role.group().stream().toList();
            groups.forEach(principal::requireReceive);
            messaging
                    .members(shard)
                    .createGroups(owner, stream.connection().loop(), groups, () -> begin(role, settings));
        }

        private void begin(ClientRole role, Settings settings) {
            if (!stream.isOpen()) {
                return;
            }
            join(role);
            stream.write(TelemetryCommand.newBuilder()
                    .setStatus(Statuses.OK)
                    .setSettings(responseSettings(settings))
                    .build());
            stream.requestNext();
        }

        /** A client may send new settings on the same stream; it then keeps its session. */
        private void join(ClientRole role) {
            sessions.addRoleChars(role.chars() - roleChars);
            roleChars = role.chars();
            roleCharge.resize(role.heapBytes());
            if (session != null && session.isOpen()) {
                groupRegistrar.updateRole(session, role);
                return;
            }
            ClientSession created = new ClientSession(headers, stream, role, principal);
            ClientSession replaced = sessions.put(created);
            if (replaced != null) {
                groupRegistrar.leave(replaced);
            }
            session = created;
            groupRegistrar.join(created);
        }

        private Settings responseSettings(Settings settings) {
            if (settings.hasPublishing()) {
                return ClientSettingsResponse.ofProducer(settings);
            }
            String name = settings.getSubscription().getGroup().getName();
            return ClientSettingsResponse.ofConsumer(
                    settings, messaging.members(shard).settings(name));
        }

        private void reject(CallRejectedException rejection) {
            boolean isClientError = rejection.code().getNumber() < Code.INTERNAL_ERROR.getNumber();
            stream.write(TelemetryCommand.newBuilder()
                    .setStatus(Statuses.of(rejection.code(), rejection.reason()))
                    .build());
            stream.end((isClientError ? Status.INVALID_ARGUMENT : Status.UNIMPLEMENTED)
                    .withDescription(rejection.reason()));
            onEnded();
        }

        private void onEnded() {
            stream.onEnded();
            sessions.addRoleChars(-roleChars);
            roleChars = 0;
            roleCharge.resize(0);
            if (session != null) {
                sessions.remove(session);
                groupRegistrar.leave(session);
                session.onStreamEnded();
                session = null;
            }
        }
    }
}
