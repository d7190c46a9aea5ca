package io.ternmq.client.admin;

import io.ternmq.TernMQException;
import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminCall;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Capability;
import io.ternmq.admin.ForwardingAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.protocol.codec.RecordCodec;
import io.ternmq.protocol.remoting.AdminCallRequest;
import io.ternmq.protocol.remoting.AdminCallResponse;
import java.lang.reflect.Method;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Sends each admin operation to a node of the server. That node runs the operation on one shard or on all shards. Not
 * thread-safe.
 */
public final class RemoteAdmin extends ForwardingAdmin implements ServerAdmin {
    private static final String ALL_SHARDS = "";
    private static final int ATTEMPTS_MAX = 3;

    private final AdminChannel channel;
    private final String who;
    private final Set<String> missingShards = new TreeSet<>();
    private @Nullable AdminCallResponse lastResponse;

    public RemoteAdmin(AdminChannel channel) {
        this.channel = channel;
        this.who =
                System.getenv().getOrDefault("SUDO_USER", System.getProperty("user.name", "?")) + "@" + ThisHost.NAME;
    }

    @Override
    protected @Nullable Object invoke(AdminCall call) {
        return invokeOn(ALL_SHARDS, call);
    }

    @Override
    public AdminAreas shard(String broker) {
        return new ForwardingAdmin() {
            @Override
            protected @Nullable Object invoke(AdminCall call) {
                return invokeOn(broker, call);
            }
        };
    }

    private @Nullable Object invokeOn(String broker, AdminCall call) {
        List<byte[]> arguments =
                call.arguments().stream().map(RecordCodec::encode).toList();
        var request = new AdminCallRequest(call.operation().name(), broker, who, arguments);
        AdminCallResponse response = send(
                request, call.operation().audited() != null, call.operation().isIdempotent());
        Method method = call.operation().method();
        return method.getReturnType() == void.class
                ? null
                : RecordCodec.decode(response.result(), method.getGenericReturnType());
    }

    private AdminCallResponse send(AdminCallRequest request, boolean isChange, boolean isIdempotent) {
        byte[] bytes = call(RecordCodec.encode(request), isChange, isIdempotent ? ATTEMPTS_MAX : 1);
        var response = RecordCodec.decode(bytes, AdminCallResponse.class);
        lastResponse = response;
        missingShards.addAll(response.missingShards());
        AdminCallResponse.Rejection rejection = response.rejection();
        if (rejection != null) {
            throw new AdminException(
                    AdminException.Kind.valueOf(rejection.kind()), rejection.code(), rejection.detail());
        }
        return response;
    }

    /** A node closes its connections when the leader changes, and holds a new one until there is another leader. */
    private byte[] call(byte[] request, boolean isChange, int attempts) {
        try {
            return channel.call(request, isChange);
        } catch (TernMQException first) {
            if (attempts == 1 || !WireErrors.isClosedByServer(first)) {
                throw first;
            }
            try {
                return call(request, isChange, attempts - 1);
            } catch (TernMQException later) {
                first.addSuppressed(later); // the first attempt may have taken effect, whatever the later one says
                throw first;
            }
        }
    }

    /**
     * Returns the server's capabilities and shards. Every response carries them, so a separate request is sent only if
     * no response has been received yet.
     */
    private AdminCallResponse description() {
        return lastResponse != null
                ? lastResponse
                : send(new AdminCallRequest("", ALL_SHARDS, who, List.of()), false, true);
    }

    @Override
    public Set<Capability> capabilities() {
        Set<Capability> capabilities = EnumSet.allOf(Capability.class);
        capabilities.removeIf(capability -> !description().capabilities().contains(capability.name()));
        return capabilities;
    }

    @Override
    public List<String> shards() {
        return description().shards();
    }

    @Override
    public List<String> missingShards() {
        return List.copyOf(missingShards);
    }
}
