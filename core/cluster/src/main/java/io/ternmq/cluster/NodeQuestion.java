package io.ternmq.cluster;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NegotiationType;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.jspecify.annotations.Nullable;

/** Text RPCs on the Ratis port between nodes that do not (yet) share a Raft group. */
enum NodeQuestion {
    /** Returns the node's bootstrap configuration: {@link FoundingTerms}. */
    TERMS("io.ternmq.Founding", "Terms"),
    /** Returns the replicas of a shard that the node does not have: {@link Membership}. */
    MEMBERS("io.ternmq.Shard", "Members"),
    /** Requests the node to add a replica: it starts copying the shard and reports its state. */
    TAKE("io.ternmq.Replica", "Take"),

    /** Returns a fingerprint of the log that the node brings to a bootstrap; empty for an empty log. */
    DATA("io.ternmq.BootstrapData", "Summary"),

    /** Compares or shares the encryption key for user secrets: {@link ShardHost#respondToKeyRequest}. */
    KEY("io.ternmq.Key", "Exchange"),

    /** A notification that the leader, whose id is the request, is about to transfer leadership. */
    TRANSFER("io.ternmq.Transfer", "Announce");

    private static final long ANSWER_MS_MAX = 5_000;

    private final String service;
    private final String method;

    NodeQuestion(String service, String method) {
        this.service = service;
        this.method = method;
    }

    private MethodDescriptor<String, String> descriptor() {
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
     * @param answers map a request to its response; an empty response means none
     * @param interceptor sees all calls, including Ratis' own
     */
    static void answer(
            Map<NodeQuestion, UnaryOperator<String>> answers, ServerInterceptor interceptor, Parameters parameters) {
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, (server, types) -> {
            answers.forEach((question, answer) -> server.addService(question.answeredBy(answer)));
            return server.intercept(interceptor);
        });
    }

    private ServerServiceDefinition answeredBy(UnaryOperator<String> text) {
        return ServerServiceDefinition.builder(service)
                .addMethod(descriptor(), ServerCalls.asyncUnaryCall((asked, answer) -> {
                    answer.onNext(text.apply(asked));
                    answer.onCompleted();
                }))
                .build();
    }

    /**
     * Returns the node's response; null if it is empty or the node runs an earlier version. Throws if the node is
     * unreachable.
     */
    @Nullable
    String ask(Address node, @Nullable NodeIdentity identity) throws IOException {
        return ask(node, identity, "", ANSWER_MS_MAX);
    }

    @Nullable
    String ask(Address node, @Nullable NodeIdentity identity, String request, long answerMsMax) throws IOException {
        Address there = node.betweenNodes();
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(there.host(), there.port());
        if (identity == null) {
            builder.negotiationType(NegotiationType.PLAINTEXT);
        } else {
            builder.sslContext(GrpcUtil.buildSslContextForClient(GrpcConfigKeys.TLS.conf(identity.parameters())));
        }
        ManagedChannel channel = builder.build();
        try {
            String told = ClientCalls.blockingUnaryCall(
                    channel,
                    descriptor(),
                    CallOptions.DEFAULT.withDeadlineAfter(answerMsMax, TimeUnit.MILLISECONDS),
                    request);
            return told.isEmpty() ? null : told;
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
                return null;
            }
            throw new IOException(node + " does not respond: " + e.getStatus().getCode(), e);
        } finally {
            var unused = channel.shutdownNow();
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
