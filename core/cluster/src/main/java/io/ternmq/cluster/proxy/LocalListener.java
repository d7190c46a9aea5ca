package io.ternmq.cluster.proxy;

import io.netty.channel.AbstractServerChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A server channel without a socket. A protocol's server binds it, and the {@link LeaderProxy} accepts the connections
 * for it while this node is the leader.
 */
final class LocalListener extends AbstractServerChannel {
    private final Map<Integer, SharedPort> ports;
    private final ChannelConfig config = new DefaultChannelConfig(this) {
        @Override
        public <T> boolean setOption(ChannelOption<T> option, T value) {
            boolean isSetByProxy = option.equals(ChannelOption.SO_BACKLOG) || option.equals(ChannelOption.SO_REUSEADDR);
            return isSetByProxy || super.setOption(option, value);
        }
    };
    private volatile @Nullable SocketAddress address;
    private volatile @Nullable SharedPort port;
    private volatile boolean isClosed;

    /** @param ports the ports that can be bound, by number */
    LocalListener(Map<Integer, SharedPort> ports) {
        this.ports = ports;
    }

    /**
     * Passes a connection to the server. Callable from any thread. The handover runs on the event loop, so that no
     * connection reaches a server that has closed this channel.
     */
    void accept(Channel client) {
        eventLoop().execute(() -> {
            if (isClosed) {
                client.unsafe().closeForcibly();
            } else {
                pipeline().fireChannelRead(client).fireChannelReadComplete();
            }
        });
    }

    @Override
    protected void doBind(SocketAddress localAddress) throws BindException {
        SharedPort shared = ports.get(((InetSocketAddress) localAddress).getPort());
        if (shared == null) {
            throw new BindException("not a port of this shard (expected: one of " + ports.keySet() + ")");
        }
        shared.bind(this);
        address = localAddress;
        port = shared;
    }

    @Override
    protected void doBeginRead() {}

    @Override
    protected void doClose() {
        isClosed = true;
        SharedPort shared = port;
        port = null;
        if (shared != null) {
            shared.unbind();
        }
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return true;
    }

    @Override
    protected @Nullable SocketAddress localAddress0() {
        return address;
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return !isClosed;
    }

    @Override
    public boolean isActive() {
        return port != null;
    }
}
