package io.ternmq.cluster.rpc;

import io.ternmq.cluster.config.NodeIdentity;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.function.Consumer;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioServerSocketChannel;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.DefaultThreadFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens on a shard's Raft port. The first byte of a connection tells whether it is a {@link PeerSocket}; all others
 * go to gRPC.
 */
public final class PeerPort extends NioServerSocketChannel {
    private static final Logger LOG = LoggerFactory.getLogger(PeerPort.class);

    /** gRPC accepts a channel factory only together with event loops. */
    private static final EventLoopGroup LOOPS =
            new NioEventLoopGroup(0, new DefaultThreadFactory("tern-peer-io", true));

    /** A client on a busy machine may connect long before it writes. */
    private static final int FIRST_BYTE_MS_MAX = 20_000;

    private final @Nullable NodeIdentity identity;
    private final @Nullable OptionalTls optionalTls;
    private final int timeoutMs;
    private final Consumer<PeerSocket> acceptor;

    private PeerPort(
            @Nullable NodeIdentity identity,
            @Nullable OptionalTls optionalTls,
            int timeoutMs,
            Consumer<PeerSocket> acceptor) {
        this.identity = identity;
        this.optionalTls = optionalTls;
        this.timeoutMs = timeoutMs;
        this.acceptor = acceptor;
    }

    /**
     * Configures the gRPC server that is built with these parameters.
     *
     * @param identity the local TLS identity; null without inter-node TLS
     * @param timeoutMs how long a read from an accepted socket may wait
     * @param acceptor takes each authenticated socket
     */
    public static void register(
            Parameters parameters, @Nullable NodeIdentity identity, int timeoutMs, Consumer<PeerSocket> acceptor) {
        OptionalTls optionalTls = identity == null || identity.requiresTls() ? null : new OptionalTls(identity);
        GrpcServices.Customizer others = GrpcConfigKeys.Server.servicesCustomizer(parameters);
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, (builder, types) -> {
            var server = others.customize(builder, types)
                    .bossEventLoopGroup(LOOPS)
                    .workerEventLoopGroup(LOOPS)
                    .channelFactory(() -> new PeerPort(identity, optionalTls, timeoutMs, acceptor));
            return optionalTls == null ? server : server.sslContext(null);
        });
    }

    @Override
    protected int doReadMessages(List<Object> accepted) throws IOException {
        SocketChannel socket = javaChannel().accept();
        if (socket != null) {
            var _ = Thread.ofVirtual().name("tern-peer-accept").start(() -> route(socket));
        }
        return 0;
    }

    private void route(SocketChannel socket) {
        try {
            socket.socket().setSoTimeout(FIRST_BYTE_MS_MAX);
            int first = socket.socket().getInputStream().read();
            if (first < 0) {
                throw new EOFException();
            } else if (first == PeerSocket.FIRST_BYTE) {
                acceptor.accept(PeerSocket.accept(socket.socket(), identity, timeoutMs));
            } else {
                eventLoop().execute(() -> passToGrpc(socket, first));
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("A connection to the Raft port ended before its first request", e);
            discard(socket);
        }
    }

    private void passToGrpc(SocketChannel socket, int firstByte) {
        if (!isOpen() || !socket.isOpen()) {
            discard(socket);
            return;
        }
        var peer = new NioSocketChannel(this, socket);
        peer.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                context.pipeline().remove(this);
                context.fireChannelRead(Unpooled.wrappedBuffer(new byte[] {(byte) firstByte}));
                context.pipeline().fireChannelRead(message);
            }
        });
        if (optionalTls != null) {
            optionalTls.addTo(peer);
        }
        pipeline().fireChannelRead(peer);
    }

    private static void discard(SocketChannel socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("Failed to close a connection to the Raft port", e);
        }
    }
}
