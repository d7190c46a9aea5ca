package io.ternmq.cluster.proxy;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.ternmq.protocol.net.BackgroundResolver;
import io.ternmq.protocol.net.EventLoops;
import io.ternmq.protocol.net.HostResolver;
import io.ternmq.protocol.net.ProxyProtocol;
import io.ternmq.protocol.net.UnreadResponses;
import io.ternmq.protocol.net.WriteProgress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A TCP proxy that lets any node accept any client: while another node is the leader, each connection is forwarded
 * byte for byte to the corresponding port of the leader. Clients that connect during an election wait for the next
 * leader. While this node is the leader, the same listening sockets accept connections for the local server.
 * Thread-safe, but methods that open or close ports wait for the event loops and must not run on one.
 */
public final class LeaderProxy implements AutoCloseable {
    /** A closed listener keeps its port while a system call or a starting child process still refers to it. */
    private static final int REBIND_TRIES_MAX = 100;

    private static final long REBIND_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final Logger LOG = LoggerFactory.getLogger(LeaderProxy.class);
    private static final long RETRY_MS = 50;
    private static final long WAIT_MS_MAX = 3_000;
    private static final int CONNECT_MS_MAX = 1_000;
    /** Grace period for in-flight requests at shutdown. */
    private static final long DRAIN_TIMEOUT_MS = 1_000;

    private static final BackgroundResolver RESOLVER = new BackgroundResolver(HostResolver.SERVER);

    private final String host;
    private final List<Integer> ports;
    private final Supplier<@Nullable ServingNode> leader;
    private final BooleanSupplier expectsLeader;
    private final EventLoops loops;
    private final UnreadResponses.Settings readers;
    private final Admission admission;
    private final ConnectListener listener;
    private final List<Socket> reserved = new ArrayList<>();
    private final List<Channel> listening = new ArrayList<>();
    private boolean isListening;
    private final Set<Channel> clients = ConcurrentHashMap.newKeySet();
    private final Map<Integer, SharedPort> shared = new HashMap<>();
    private final Map<ProxyConnection, ServingNode> proxied = new ConcurrentHashMap<>();
    private final AtomicLong waitingBytes = new AtomicLong();

    /**
     * The leader's client endpoints.
     *
     * @param host preferably an address, because a name is resolved on an event loop
     * @param ports in the same order on all nodes
     * @param relayKey its {@link ProxyProtocol#RELAY_KEY}; 0 if it runs a version that cannot be told a client's address
     */
    public record ServingNode(String host, List<Integer> ports, long relayKey) {}

    /** Limits the proxied connections. Called on their event loops. */
    @FunctionalInterface
    public interface Admission {
        /** Returns whether the connection may stay. If so, it counts until it is closed. */
        boolean admit(Channel client, int portIndex);
    }

    /** Learns the outcome of each attempt to connect to the leader. Called on the event loops. */
    public interface ConnectListener {
        default void onConnected(int portIndex) {}

        default void onFailed(ServingNode leader, int portIndex, String cause) {}
    }

    /** Where client connections are sent. */
    public enum Mode {
        PROXY,
        /** Connections wait for the local server, which is starting. */
        HOLD,
        LOCAL
    }

    /**
     * Creates a proxy that is not listening yet.
     *
     * @param host the bind address
     * @param ports in the same order on all nodes; 0 is skipped
     * @param leader called for each connection and must not block; null while no leader is known
     * @param expectsLeader whether to wait for the next leader; otherwise clients are disconnected immediately, so
     *     that they try another node
     */
    public LeaderProxy(
            EventLoops loops,
            UnreadResponses.Settings readers,
            Admission admission,
            ConnectListener listener,
            String host,
            List<Integer> ports,
            Supplier<@Nullable ServingNode> leader,
            BooleanSupplier expectsLeader) {
        this.loops = loops;
        this.readers = readers;
        this.admission = admission;
        this.listener = listener;
        this.host = host;
        this.ports = ports;
        this.leader = leader;
        this.expectsLeader = expectsLeader;
        for (int port : ports) {
            if (port != 0) {
                shared.put(
                        port,
                        new SharedPort(client -> adopt(client, loops.group().next(), ports.indexOf(port))));
            }
        }
    }

    /**
     * Binds the ports without listening, to hold them until this proxy listens. Until then, connections are
     * refused.
     *
     * @throws IOException if a port is in use
     */
    public synchronized void reserve() throws IOException {
        int triesMax = isListening ? REBIND_TRIES_MAX : 1;
        if (isListening) {
            stopListening();
        }
        for (int port : ports) {
            if (port != 0 && reserved.stream().noneMatch(socket -> socket.getLocalPort() == port)) {
                reserve(port, triesMax);
            }
        }
    }

    private void reserve(int port, int triesMax) throws IOException {
        for (int tries = 1; ; tries++) {
            var socket = new Socket();
            try {
                socket.setReuseAddress(true);
                socket.bind(new InetSocketAddress(host, port));
                reserved.add(socket);
                return;
            } catch (IOException e) {
                socket.close();
                if (tries == triesMax) {
                    releaseReserved();
                    throw bindFailure(port, e);
                }
                LockSupport.parkNanos(REBIND_PAUSE_NS); // nothing signals that the kernel has released a port
            }
        }
    }

    private void releaseReserved() {
        for (Socket socket : reserved) {
            try {
                socket.close();
            } catch (IOException e) {
                LOG.debug("Failed to release reserved port {}", socket.getLocalPort(), e);
            }
        }
        reserved.clear();
    }

    private IOException bindFailure(int port, Throwable cause) {
        return new IOException(host + ":" + port + " cannot be listened on: " + cause.getMessage(), cause);
    }

    /**
     * Starts listening on the client ports, unless already listening.
     *
     * @throws IOException if a port is in use
     */
    public synchronized void listen() throws IOException {
        if (isListening) {
            return;
        }
        isListening = true;
        releaseReserved();
        for (Map.Entry<Integer, SharedPort> port : shared.entrySet()) {
            listen(port.getKey(), port.getValue());
        }
    }

    /**
     * Returns the event loops for the local server. A listener created with them can bind only this proxy's ports,
     * which it shares with the proxy.
     */
    public EventLoops localLoops() {
        return new EventLoops(loops.group(), () -> new LocalListener(shared), loops.allocator());
    }

    /**
     * Sets where connections are sent. Applies to new connections, and to those that are waiting for the local server.
     */
    public void setMode(Mode mode) {
        shared.values().forEach(port -> port.setMode(mode));
    }

    /** Releases the ports. Existing connections stay open, and waiting clients are forwarded to the next leader. */
    private synchronized void stopListening() {
        releaseReserved();
        if (isListening) {
            isListening = false;
            listening.forEach(channel -> channel.close().awaitUninterruptibly());
            listening.clear();
            loops.awaitPoll();
        }
    }

    private void listen(int port, SharedPort sharedPort) throws IOException {
        ChannelFuture bound = new ServerBootstrap()
                .group(loops.group())
                .channelFactory(loops.serverChannels())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .handler(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelRead(ChannelHandlerContext context, Object client) {
                        if (!sharedPort.offer((Channel) client)) {
                            context.fireChannelRead(client);
                        }
                    }
                })
                .childHandler(initializer(ports.indexOf(port)))
                .bind(new InetSocketAddress(host, port))
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            stopListening();
            throw bindFailure(port, bound.cause());
        }
        listening.add(bound.channel());
    }

    /**
     * Proxies a connection that another listener accepted. Callable from any thread.
     *
     * @param client not registered with an event loop yet
     */
    public void adopt(Channel client, EventLoop loop, int portIndex) {
        client.config().setAutoRead(false);
        client.config().setOption(ChannelOption.TCP_NODELAY, true);
        client.pipeline().addLast(initializer(portIndex));
        var _ = loop.register(client);
    }

    private ChannelInitializer<Channel> initializer(int portIndex) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel client) {
                accept(client, portIndex);
            }
        };
    }

    private void accept(Channel client, int portIndex) {
        if (!admission.admit(client, portIndex)) {
            var _ = client.close();
            return;
        }
        clients.add(client);
        client.closeFuture().addListener(closed -> clients.remove(client));
        ProxyProtocol.installForRelay(client);
        client.pipeline().addLast(new WaitingClient(waitingBytes));
        connect(client, portIndex, 0);
    }

    /**
     * Connects to the leader. If there is none, waits for an election. The wait is limited to about a client's request
     * timeout.
     */
    private void connect(Channel client, int portIndex, long waitedMs) {
        ServingNode node = leader.get();
        int port =
                node != null && portIndex < node.ports().size() ? node.ports().get(portIndex) : 0;
        if (!client.isActive() && waitedMs > 0) {
            return;
        }
        if (node == null || port == 0) {
            if (node != null) {
                listener.onFailed(node, portIndex, "it does not serve this protocol");
            }
            retry(client, portIndex, waitedMs);
            return;
        }
        new Bootstrap()
                .group(client.eventLoop())
                .channel(client instanceof NioSocketChannel ? NioSocketChannel.class : client.getClass())
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new WindowedReads(readers.memory().budget().outbound()))
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MS_MAX)
                .resolver(RESOLVER)
                .handler(new ChannelInboundHandlerAdapter())
                .connect(node.host(), port)
                .addListener((ChannelFutureListener) connected -> {
                    if (connected.isSuccess()) {
                        listener.onConnected(portIndex);
                        proxy(client, connected.channel(), node, portIndex, waitedMs);
                    } else {
                        listener.onFailed(
                                node,
                                portIndex,
                                String.valueOf(connected.cause().getMessage()));
                        retry(client, portIndex, waitedMs);
                    }
                });
    }

    private void retry(Channel client, int portIndex, long waitedMs) {
        boolean givesUp = waitedMs >= WAIT_MS_MAX || !expectsLeader.getAsBoolean();
        if (givesUp) {
            var _ = client.close();
        } else {
            var _ = client.eventLoop()
                    .schedule(() -> connect(client, portIndex, waitedMs + RETRY_MS), RETRY_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void proxy(Channel client, Channel server, ServingNode node, int portIndex, long waitedMs) {
        if (!client.isActive()) {
            var _ = server.close();
            return;
        }
        var pair = new ProxyConnection(client, server, node.relayKey(), readers);
        proxied.put(pair, node);
        server.closeFuture().addListener(closed -> proxied.remove(pair));
        // Check the leader after registering the connection, so that any later leader change closes the connection.
        if (node.equals(leader.get())) {

            WriteProgress.expose(client);
            pair.begin(client.pipeline().get(WaitingClient.class));
        } else {
            var _ = server.close();
            retry(client, portIndex, waitedMs);
        }
    }

    /** Closes the connections to a former leader, so that clients reconnect. */
    public void closeStaleConnections() {
        proxied.forEach((connection, node) -> {
            if (!node.equals(leader.get())) {
                connection.close();
            }
        });
    }

    /** Releases the ports and closes all connections. In-flight requests get a short grace period. */
    @Override
    public void close() {
        stopListening();
        setMode(Mode.PROXY);
        var closed = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);
        closed.addAll(clients);
        var _ = closed.close(client -> client.pipeline().get(WaitingClient.class) != null);
        proxied.keySet().forEach(ProxyConnection::closeAfterResponse);
        var drained = new CountDownLatch(1);
        closed.newCloseFuture().addListener(done -> drained.countDown());
        try {
            boolean unusedDrained = drained.await(DRAIN_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        var unusedClosed = closed.close();
    }
}
