package io.ternmq.node.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;

/** One end of a tunnel, as a Netty channel without a socket. Confined to its event loop, like any channel. */
abstract class TunnelEnd extends AbstractChannel {

    static final byte[] NO_BYTES = {};
    static final int CHUNK_BYTES_MAX = 256 * 1024;

    private static final ChannelMetadata METADATA = new ChannelMetadata(false);

    private final InetSocketAddress peer;
    private final ChannelConfig config = new DefaultChannelConfig(this) {
        // Accepts and ignores socket options, which Netty would otherwise log for each connection.
        @Override
        public <T> boolean setOption(ChannelOption<T> option, T value) {
            var _ = super.setOption(option, value);
            return true;
        }

        @Override
        protected void autoReadCleared() {
            onReadingPaused();
        }
    };

    private volatile boolean isOpen = true;

    /** @param peer the address of the gateway's client */
    TunnelEnd(InetSocketAddress peer) {
        super(null);
        this.peer = peer;
    }

    abstract void doConnect(ChannelPromise promise);

    abstract void onClosed();

    void onReadingPaused() {}

    /** Copies the first flushed bytes without removing them. */
    static byte[] peek(ChannelOutboundBuffer flushed, int bytesMax) throws Exception {
        List<ByteBuf> parts = new ArrayList<>();
        int[] total = {0};
        flushed.forEachFlushedMessage(message -> {
            ByteBuf part = (ByteBuf) message;
            parts.add(part);
            total[0] += Math.min(part.readableBytes(), bytesMax - total[0]);
            return total[0] < bytesMax;
        });
        byte[] chunk = new byte[total[0]];
        int at = 0;
        for (ByteBuf part : parts) {
            int length = Math.min(part.readableBytes(), chunk.length - at);
            part.getBytes(part.readerIndex(), chunk, at, length);
            at += length;
        }
        return chunk;
    }

    /** Calls {@link #doWrite} if flushed bytes are waiting. */
    final void resumeWriting() {
        ((Operations) unsafe()).resume();
    }

    final void deliver(byte[] bytes) {
        pipeline().fireChannelRead(Unpooled.wrappedBuffer(bytes)).fireChannelReadComplete();
    }

    /** Closes without asking the handlers, as a socket does when its peer has gone. */
    final void abort() {
        unsafe().close(unsafe().voidPromise());
    }

    @Override
    protected final void doClose() {
        isOpen = false;
        onClosed();
    }

    @Override
    protected final void doDisconnect() {
        doClose();
    }

    @Override
    protected final void doBind(SocketAddress address) {
        throw new UnsupportedOperationException("a tunnel has no local address");
    }

    @Override
    protected final AbstractUnsafe newUnsafe() {
        return new Operations();
    }

    @Override
    protected final boolean isCompatible(EventLoop loop) {
        return true;
    }

    @Override
    protected final SocketAddress localAddress0() {
        return new InetSocketAddress(0);
    }

    @Override
    protected final SocketAddress remoteAddress0() {
        return peer;
    }

    @Override
    public final ChannelConfig config() {
        return config;
    }

    @Override
    public final boolean isOpen() {
        return isOpen;
    }

    @Override
    public final ChannelMetadata metadata() {
        return METADATA;
    }

    private final class Operations extends AbstractUnsafe {

        @Override
        public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
            if (ensureOpen(promise)) {
                doConnect(promise);
            }
        }

        void resume() {
            flush0();
        }
    }
}
