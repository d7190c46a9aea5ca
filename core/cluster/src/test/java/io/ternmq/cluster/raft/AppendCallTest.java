package io.ternmq.cluster.raft;

import static io.ternmq.cluster.raft.RaftTestGroup.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.peer.PeerRpc;
import io.ternmq.cluster.rpc.PeerChannels;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connects to a gRPC server on which the test plays the follower. */
class AppendCallTest {
    private static final int COMMAND_NOT_FOUND = 127;
    private static final long GRPC_RESPONSE = -1;

    private final BlockingQueue<CompletableFuture<AppendEntriesReplyProto>> received = new LinkedBlockingQueue<>();
    /** The next index of each response, and the exception for the end of a call. */
    private final BlockingQueue<Object> events = new LinkedBlockingQueue<>();

    private Server server;
    private @Nullable ManagedChannel channel;

    @AfterEach
    void close() throws InterruptedException {
        if (channel != null) {
            channel.shutdownNow();
        }
        if (server == null) { // the test was skipped
            return;
        }
        assertThat(server.shutdownNow().awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .as("append connections end with the server")
                .isTrue();
    }

    @Test
    void responsesKeepTheirOrderAndAFailureNamesTheOldestUnansweredRequest() throws Exception {
        serve(null, true);
        AppendCall call = call(null);
        for (int callId = 1; callId <= 4; callId++) {
            call.sendMessage(request(callId));
        }
        var first = next(received);
        next(received).complete(response(2));
        var third = next(received);
        next(received).complete(response(4));
        first.complete(response(1));
        assertThat(next(events)).isEqualTo(1L);
        assertThat(next(events)).isEqualTo(2L);

        third.completeExceptionally(new IOException("the disk is full"));

        assertThat(GrpcUtil.getCallId((Throwable) next(events))).isEqualTo(3);
    }

    @Test
    void anAbandonedCallStillDeliversItsResponses() throws Exception {
        serve(null, true);
        AppendCall call = call(null);
        call.sendMessage(request(1));
        var response = next(received);

        call.abandon();
        response.complete(response(1));

        assertThat(next(events)).isEqualTo(1L);
    }

    @Test
    void aPortThatSpeaksOnlyHttp2GetsTheEntriesOverGrpc() throws Exception {
        serve(null, false);

        call(null).sendMessage(request(1));

        assertThat(next(events)).isEqualTo(GRPC_RESPONSE);
    }

    @Test
    void withTlsBothEndsNeedACertificateOfTheCluster(@TempDir Path directory) throws Exception {
        NodeIdentity identity = selfSigned(directory, "node");
        NodeIdentity other = selfSigned(directory, "other");
        serve(identity, true);

        call(identity).sendMessage(request(1));
        next(received).complete(response(1));
        assertThat(next(events)).isEqualTo(1L);

        assertThat(isGreeted(identity, "127.0.0.1")).isTrue();
        assertThat(isGreeted(identity, "localhost"))
                .as("the follower's certificate is for another host")
                .isFalse();
        assertThat(isGreeted(
                        new NodeIdentity(identity.certificate(), identity.key(), other.authorities()), "127.0.0.1"))
                .as("the leader does not trust the follower")
                .isFalse();
        assertThat(isGreeted(new NodeIdentity(other.certificate(), other.key(), identity.authorities()), "127.0.0.1"))
                .as("the follower does not trust the leader")
                .isFalse();
        try (var plain = new Socket(InetAddress.getLoopbackAddress(), server.getPort())) {
            plain.setSoTimeout((int) PATIENCE.toMillis());
            plain.getOutputStream().write(new byte[] {PeerPortNegotiator.PREFACE, 0, 0, 0, 0, 0, 0, 0, 0});
            byte[] unused = plain.getInputStream().readAllBytes();
        }
        assertThat(received).isEmpty();
    }

    private static NodeIdentity selfSigned(Path directory, String name) throws IOException, InterruptedException {
        String command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=" + name
                + " -addext subjectAltName=IP:127.0.0.1 -keyout " + name + ".key -out " + name + ".pem";
        Process openssl = new ProcessBuilder("sh", "-c", command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(openssl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assumeTrue(openssl.waitFor() != COMMAND_NOT_FOUND, "openssl is not installed");
        assertThat(openssl.waitFor()).as(output).isZero();
        Path certificate = directory.resolve(name + ".pem");
        return new NodeIdentity(certificate, directory.resolve(name + ".key"), certificate);
    }

    private boolean isGreeted(NodeIdentity identity, String advertisedHost) throws InterruptedException {
        BlockingQueue<Boolean> outcomes = new LinkedBlockingQueue<>();
        ProtoFrames greetings = new ProtoFrames() {
            @Override
            void onFrame(ChannelHandlerContext context, byte[] bytes, int count) {
                outcomes.add(true);
            }

            @Override
            void onFailure(ChannelHandlerContext context, Throwable cause) {}
        };
        transport(identity)
                .connect(
                        follower(advertisedHost),
                        server.getListenSockets().get(0),
                        greetings,
                        cause -> outcomes.add(false));
        return next(outcomes);
    }

    private void serve(@Nullable NodeIdentity identity, boolean acceptsAppends) throws IOException {
        NettyServerBuilder builder = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(PeerRpc.APPENDS.serviceDefinition(none -> "1"))
                .addService(new GrpcFollower());
        if (acceptsAppends) {
            PeerPortNegotiator.install(
                    builder,
                    GrpcUtil.buildSslContextForServer(GrpcConfigKeys.TLS.conf(parameters(identity))),
                    () -> new AppendReceiver(this::receive, Runnable::run));
        }
        server = builder.build().start();
    }

    private CompletableFuture<AppendEntriesReplyProto> receive(AppendEntriesRequestProto request) {
        var response = new CompletableFuture<AppendEntriesReplyProto>();
        received.add(response);
        return response;
    }

    private AppendCall call(@Nullable NodeIdentity identity) {
        RaftPeer follower = follower("127.0.0.1");
        ManagedChannel grpc =
                PeerChannels.builder(NodeMembership.address(follower), identity).build();
        channel = grpc;
        var call = new AppendCall(
                transport(identity),
                follower,
                grpc,
                () -> grpc.newCall(RaftServerProtocolServiceGrpc.getAppendEntriesMethod(), CallOptions.DEFAULT));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(AppendEntriesReplyProto response) {
                        events.add(response.getNextIndex());
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        events.add(status.asRuntimeException(trailers));
                    }
                },
                new Metadata());
        return call;
    }

    private RaftPeer follower(String host) {
        return NodeMembership.peer("follower", new NodeAddress(host, server.getPort()).clientAddress());
    }

    private static AppendTransport transport(@Nullable NodeIdentity identity) {
        var transport = new AppendTransport();
        transport.register(parameters(identity));
        return transport;
    }

    private static Parameters parameters(@Nullable NodeIdentity identity) {
        return identity == null ? new Parameters() : identity.parameters();
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T next = queue.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(next).isNotNull();
        return next;
    }

    static AppendEntriesRequestProto request(long callId) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder().setCallId(callId))
                .build();
    }

    static AppendEntriesReplyProto response(long nextIndex) {
        return AppendEntriesReplyProto.newBuilder().setNextIndex(nextIndex).build();
    }

    private static final class GrpcFollower extends RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase {
        @Override
        public StreamObserver<AppendEntriesRequestProto> appendEntries(
                StreamObserver<AppendEntriesReplyProto> responses) {
            return new StreamObserver<>() {
                @Override
                public void onNext(AppendEntriesRequestProto request) {
                    responses.onNext(response(GRPC_RESPONSE));
                }

                @Override
                public void onError(Throwable cause) {}

                @Override
                public void onCompleted() {}
            };
        }
    }
}
