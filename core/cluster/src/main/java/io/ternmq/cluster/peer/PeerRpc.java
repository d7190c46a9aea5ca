package io.ternmq.cluster.peer;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.rpc.PeerChannels;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.jspecify.annotations.Nullable;

/** Text RPCs on the Ratis port between nodes that do not (yet) share a Raft group. */
public enum PeerRpc {
    /** Returns the node's bootstrap configuration: {@code BootstrapConfig}. */
    TERMS("io.ternmq.Founding", "Terms"),
    /** Asks a node without a replica which nodes have one. The response is a {@code NodeMembership}. */
    MEMBERS("io.ternmq.Shard", "Members"),
    /** Requests the node to add a replica: it starts copying the shard and reports its state. */
    TAKE("io.ternmq.Replica", "Take"),

    /** Requests the node to prepare a replica that the caller will add to the Raft group: {@link StagingRequest}. */
    STAGE("io.ternmq.StagedReplica", "Prepare"),

    /** Returns a fingerprint of the log with which the node would bootstrap; empty for an empty log. */
    DATA("io.ternmq.BootstrapData", "Summary"),

    /** Compares or shares the encryption key for user secrets: {@code ShardHost.respondToKeyRequest}. */
    KEY("io.ternmq.Key", "Exchange"),

    /** Inspects the node for an operator: {@code ShardHost.respondToInspection}. */
    INSPECT("io.ternmq.Inspection", "Inspect"),

    /** Asks whether the node could start a new shard: {@code ShardHost.respondToShardCheck}. */
    NEW_SHARD("io.ternmq.NewShard", "Check"),

    /** Returns the node's zone: {@link ZoneQuery}. A node that responds also follows a changed replication factor. */
    ZONE("io.ternmq.Zone", "Name"),

    /** Announces that the leader is about to transfer leadership. The request text is the leader's id. */
    TRANSFER("io.ternmq.Transfer", "Announce"),

    /** Returns the Raft configuration for a node that skips entries: {@link ConfigurationQuery}. */
    CONFIGURATION("io.ternmq.Configuration", "Get"),
    /** Returns the newest feature level that the node supports: {@link LevelQuery}. */
    APPENDS("io.ternmq.Appends", "Version");

    private static final long RESPONSE_TIMEOUT_MS = 5_000;

    private final String service;
    private final String method;

    PeerRpc(String service, String method) {
        this.service = service;
        this.method = method;
    }

    public MethodDescriptor<String, String> descriptor() {
        return MethodDescriptor.<String, String>newBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(service, method))
                .setRequestMarshaller(new Text())
                .setResponseMarshaller(new Text())
                .build();
    }

    /**
     * Configures the gRPC server that is built with these parameters.
     *
     * @param responses map a request to its response; an empty response means none
     * @param others further services
     */
    public static void register(
            Map<PeerRpc, UnaryOperator<String>> responses, Parameters parameters, ServerServiceDefinition... others) {
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, (server, types) -> {
            responses.forEach((rpc, response) -> server.addService(rpc.serviceDefinition(response)));
            return server.executor(PeerThreads.POOL).addServices(List.of(others));
        });
    }

    public ServerServiceDefinition serviceDefinition(UnaryOperator<String> text) {
        return ServerServiceDefinition.builder(service)
                .addMethod(descriptor(), ServerCalls.asyncUnaryCall((request, response) -> {
                    response.onNext(text.apply(request));
                    response.onCompleted();
                }))
                .build();
    }

    /**
     * Returns the node's response; null if it is empty or the node runs an earlier version. Throws if the node is
     * unreachable.
     */
    @Nullable
    public String call(NodeAddress node, @Nullable NodeIdentity identity) throws IOException {
        return call(node, identity, "", RESPONSE_TIMEOUT_MS);
    }

    @Nullable
    public String call(NodeAddress node, @Nullable NodeIdentity identity, String request, long timeoutMs)
            throws IOException {
        ManagedChannel channel = PeerChannels.builder(node, identity).build();
        try {
            String result = ClientCalls.blockingUnaryCall(
                    channel,
                    descriptor(),
                    CallOptions.DEFAULT.withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS),
                    request);
            return result.isEmpty() ? null : result;
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
                return null;
            }
            throw new IOException(node + " does not respond: " + e.getStatus().getCode(), e);
        } finally {
            var _ = channel.shutdownNow();
        }
    }

    private static final class Text implements MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String value) {
            return new ByteArrayInputStream(value.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public String parse(InputStream stream) {
            try {
                return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
