package io.ternmq.cluster.raft;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.peer.PeerRpc;
import io.ternmq.cluster.peer.PeerThreads;
import io.ternmq.cluster.peer.RatisThreads;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpcWithProxy;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.stub.AbstractStub;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFuture;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInitializer;
import org.apache.ratis.thirdparty.io.netty.channel.socket.SocketChannel;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.util.MemoizedSupplier;
import org.apache.ratis.util.function.CheckedFunction;
import org.jspecify.annotations.Nullable;

/**
 * Carries Ratis' AppendEntries requests on <em>append connections</em>: {@link ProtoFrames} on the inter-node port,
 * which cost a fraction of gRPC's HTTP/2. Only the transport changes. Ratis still builds, checks and repeats the
 * requests, and heartbeats, votes and everything else stay on gRPC. Thread-safe.
 */
public final class AppendTransport {
    /** The version of the append connection and of the compact batch. */
    private static final String VERSION = "1";

    private static final MethodDescriptor<AppendEntriesRequestProto, AppendEntriesReplyProto> APPENDS =
            RaftServerProtocolServiceGrpc.getAppendEntriesMethod();

    private final Set<RaftPeerId> upgraded = ConcurrentHashMap.newKeySet();
    private volatile @Nullable ResendGuard guard;
    private volatile @Nullable Supplier<SslContext> clientTls;

    AppendTransport() {}

    /**
     * Makes the server that is built with these parameters accept append connections. Call after all other changes to
     * the parameters.
     */
    public void register(Parameters parameters) {
        GrpcTlsConfig tls = GrpcConfigKeys.TLS.conf(parameters);
        clientTls = tls == null ? null : MemoizedSupplier.valueOf(() -> GrpcUtil.buildSslContextForClient(tls));
        GrpcServices.Customizer others = GrpcConfigKeys.Server.servicesCustomizer(parameters);
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters,
                (builder, types) -> PeerPortNegotiator.install(
                                others.customize(builder, types),
                                GrpcUtil.buildSslContextForServer(tls),
                                this::receiver)
                        .addService(PeerRpc.APPENDS.serviceDefinition(none -> VERSION))
                        .intercept(new GrpcAppends()));
    }

    private AppendReceiver receiver() {
        return new AppendReceiver(requiredGuard()::append, PeerThreads.serial());
    }

    private ResendGuard requiredGuard() {
        ResendGuard current = guard;
        if (current == null) {
            throw new IllegalStateException("no Raft server (expected: attached before it listens)");
        }
        return current;
    }

    /** Makes the server send its entries through {@link AppendCall}s. Call before the server starts. */
    @SuppressWarnings("unchecked") // the type of Ratis' field
    void attach(RaftServer built) {
        guard = new ResendGuard(built);
        RatisThreads.write(built, "factory", new AppenderFactory());
        Object proxies = ((RaftServerRpcWithProxy<?, ?>) built.getServerRpc()).getProxies();
        CheckedFunction<RaftPeer, Object, IOException> plain =
                RatisThreads.read(proxies, "createProxy", CheckedFunction.class);
        CheckedFunction<RaftPeer, Object, IOException> intercepted = peer -> {
            Object client = plain.apply(peer);
            AbstractStub<?> stub = RatisThreads.read(client, "asyncStub", AbstractStub.class);
            RatisThreads.write(client, "asyncStub", stub.withInterceptors(new AppendInterceptor(peer)));
            return client;
        };
        RatisThreads.write(proxies, "createProxy", intercepted);
    }

    /** Returns whether all other members have reported to this process that they support compact batches. */
    boolean areAllUpgraded(RaftServer.Division member) {
        for (RaftPeer peer : member.getRaftConf().getCurrentPeers()) {
            if (!peer.getId().equals(member.getId()) && !upgraded.contains(peer.getId())) {
                return false;
            }
        }
        return true;
    }

    void setUpgraded(RaftPeerId follower, boolean isUpgraded) {
        if (isUpgraded) {
            upgraded.add(follower);
        } else {
            upgraded.remove(follower);
        }
    }

    /**
     * Opens an append connection.
     *
     * @param onClosed called once, with the cause if connecting failed
     */
    void connect(
            RaftPeer follower, SocketAddress address, ProtoFrames handler, Consumer<@Nullable Throwable> onClosed) {
        Supplier<SslContext> contexts = clientTls;
        SslContext tls = contexts == null ? null : contexts.get();
        ChannelFuture connected = GrpcEventLoops.bootstrap()
                .handler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        channel.pipeline().addLast(new PrefaceWriter());
                        if (tls != null) {
                            channel.pipeline().addLast(tlsHandler(tls, channel, follower));
                        }
                        channel.pipeline().addLast(handler);
                    }
                })
                .connect(address);
        var unused = connected.addListener(done -> {
            if (done.isSuccess()) {
                var unusedClose = connected.channel().closeFuture().addListener(closed -> onClosed.accept(null));
            } else {
                onClosed.accept(done.cause());
            }
        });
    }

    /** Like gRPC, requires a certificate for the follower's advertised host. */
    private static SslHandler tlsHandler(SslContext tls, SocketChannel channel, RaftPeer follower) {
        NodeAddress address = NodeAddress.parse(follower.getAddress());
        SSLEngine engine = tls.newEngine(channel.alloc(), address.host(), address.port());
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return new SslHandler(engine);
    }

    private static final class PrefaceWriter extends ChannelInboundHandlerAdapter {
        @Override
        public void channelActive(ChannelHandlerContext context) {
            var unused = context.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {PeerPortNegotiator.PREFACE}));
            context.fireChannelActive();
        }
    }

    private final class AppendInterceptor implements ClientInterceptor {
        private final RaftPeer follower;

        AppendInterceptor(RaftPeer follower) {
            this.follower = follower;
        }

        @Override
        @SuppressWarnings("unchecked") // the gRPC method determines Q and R
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            if (!isAppend(method)) {
                return next.newCall(method, options);
            }
            var call = new AppendCall(AppendTransport.this, follower, next, () -> next.newCall(APPENDS, options));
            FollowerAppender.adopt(call);
            return (ClientCall<Q, R>) call;
        }
    }

    private final class GrpcAppends implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            ServerCall.Listener<Q> ratis = next.startCall(call, headers);
            return isAppend(call.getMethodDescriptor()) ? requiredGuard().guard(ratis) : ratis;
        }
    }

    private static boolean isAppend(MethodDescriptor<?, ?> method) {
        return method.getFullMethodName().equals(APPENDS.getFullMethodName());
    }

    /** Creates our log appenders. A running Ratis server uses its factory for nothing else. */
    private static final class AppenderFactory extends GrpcFactory {
        AppenderFactory() {
            super(new Parameters());
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division member, LeaderState leader, FollowerInfo follower) {
            return new FollowerAppender(member, leader, follower);
        }
    }
}
