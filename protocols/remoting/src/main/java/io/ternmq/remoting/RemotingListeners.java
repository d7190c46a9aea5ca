package io.ternmq.remoting;

import io.netty.channel.Channel;
import io.ternmq.protocol.net.CannotListenException;
import io.ternmq.protocol.net.EventLoops;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The listening sockets of one shard. They accept no connection until a {@link RemotingServer} takes them over. */
public final class RemotingListeners implements AutoCloseable {
    /** Older clients and admin tools use the VIP channel, whose port is the broker port minus this value. */
    private static final int VIP_PORT_OFFSET = 2;

    private static final int FREE_PORT_TRIES = 20;

    private final RemotingSettings settings;
    private final EventLoops loops;
    private final List<Channel> channels = new ArrayList<>();
    private int brokerPort;
    private int nameServerPort;
    private volatile @Nullable Consumer<Channel> connections;

    private RemotingListeners(RemotingSettings settings, EventLoops loops) {
        this.settings = settings;
        this.loops = loops;
    }

    /**
     * Binds all ports, or none if one fails.
     *
     * @throws CannotListenException if a port is in use or the address is not local
     */
    public static RemotingListeners bind(RemotingSettings settings, EventLoops loops) {
        int tries = settings.brokerPort() == 0 ? FREE_PORT_TRIES : 1;
        for (int i = 1; ; i++) {
            var listeners = new RemotingListeners(settings, loops);
            try {
                listeners.bindAll();
                return listeners;
            } catch (CannotListenException e) {
                listeners.close();
                if (i == tries) {
                    throw e;
                }
            }
        }
    }

    private void bindAll() {
        brokerPort = listen(settings.brokerPort());
        listen(brokerPort - VIP_PORT_OFFSET);
        nameServerPort = settings.nameServerPort() == 0 ? brokerPort : settings.nameServerPort();
        if (nameServerPort != brokerPort && nameServerPort != brokerPort - VIP_PORT_OFFSET) {
            listen(nameServerPort);
        }
    }

    RemotingSettings settings() {
        return settings;
    }

    EventLoops loops() {
        return loops;
    }

    /** @param initializer builds the pipeline of each connection */
    void accept(Consumer<Channel> initializer) {
        connections = initializer;
        channels.forEach(channel -> channel.config().setAutoRead(true));
    }

    @Override
    public void close() {
        channels.forEach(channel -> channel.close().syncUninterruptibly());
        channels.clear();
        loops.awaitPoll();
    }

    public int brokerPort() {
        return brokerPort;
    }

    int nameServerPort() {
        return nameServerPort;
    }

    List<InetSocketAddress> addresses() {
        return channels.stream()
                .map(channel -> (InetSocketAddress) channel.localAddress())
                .toList();
    }

    /** Returns the bound port, which is ephemeral if {@code port} is 0. */
    private int listen(int port) {
        Channel listener = loops.listen(
                settings.host(),
                port,
                settings.limits().waterMark(),
                false,
                channel -> Objects.requireNonNull(connections).accept(channel));
        channels.add(listener);
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }
}
