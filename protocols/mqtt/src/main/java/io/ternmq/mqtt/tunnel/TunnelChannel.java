package io.ternmq.mqtt.tunnel;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.ternmq.node.tunnel.Tunnels;
import java.io.ByteArrayInputStream;
import java.net.SocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A tunnel's end as a channel that behaves like a socket: it is read only while auto-read is on, and written bytes stay
 * in its outbound buffer until the client takes them. So all limits of MQTT connections apply to it unchanged.
 * Confined to its event loop, except for the methods of {@link Tunnels.Endpoint}.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed registration or close surfaces as a closed channel.
public final class TunnelChannel extends AbstractChannel implements Tunnels.Endpoint {
    private static final ChannelMetadata METADATA = new ChannelMetadata(false);

    /** How many unread bytes outlast the close, like those in a socket's buffer: a CONNACK or DISCONNECT ends them. */
    private static final int LAST_BYTES_MAX = 8 * 1024;

    private final ChannelConfig config = new DefaultChannelConfig(this);
    private final Tunnels.Peer peer;
    private final EventLoop loop;
    private volatile boolean isOpen = true;
    private long position;
    private byte @Nullable [] unread;
    private @Nullable Runnable onConsumed;
    private @Nullable Consumer<Tunnels.Chunk> poller;
    private int pollBytesMax;
    private boolean isRemoving;
    private Tunnels.Chunk last = Tunnels.Chunk.END;

    private TunnelChannel(Tunnels.Peer peer, EventLoop loop) {
        super(null);
        this.peer = peer;
        this.loop = loop;
    }

    /** Creates an active channel on the loop. Callable from any thread. */
    public static TunnelChannel open(
            Tunnels.Peer peer, EventLoop loop, int writeHighBytes, ChannelHandler initializer) {
        var channel = new TunnelChannel(peer, loop);
        channel.config.setWriteBufferWaterMark(new WriteBufferWaterMark(writeHighBytes / 2, writeHighBytes));
        channel.pipeline().addLast(channel.new LastBytes(), initializer);
        loop.register(channel);
        return channel;
    }

    /** Returns the client's verified certificate, or null if it has none. */
    public @Nullable X509Certificate certificate() {
        try {
            return peer.certificate().length == 0
                    ? null
                    : (X509Certificate) CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(peer.certificate()));
        } catch (CertificateException e) {
            throw new IllegalStateException("Cannot parse a certificate that TLS has verified", e);
        }
    }

    @Override
    public void receive(long at, byte[] bytes, boolean isLast, Runnable consumed) {
        onLoop(consumed, () -> {
            boolean isNext = at == position;
            position += bytes.length;
            deliver();
            unread = isNext ? bytes : null;
            onConsumed = consumed;
            if (isLast || !isNext || !isOpen || config.isAutoRead()) {
                deliver();
            }
            if (isLast || !isNext) {
                close();
            }
        });
    }

    private void deliver() {
        byte[] bytes = unread;
        Runnable consumed = onConsumed;
        unread = null;
        onConsumed = null;
        if (bytes != null && bytes.length > 0 && isOpen) {
            pipeline().fireChannelRead(Unpooled.wrappedBuffer(bytes)).fireChannelReadComplete();
        }
        if (consumed != null) {
            consumed.run();
        }
    }

    @Override
    protected void doBeginRead() {
        if (onConsumed != null) {
            loop.execute(
                    () -> { // not inside the handler that resumes reading
                        if (config.isAutoRead()) {
                            deliver();
                        }
                    });
        }
    }

    @Override
    public void poll(int bytesMax, Consumer<Tunnels.Chunk> callback) {
        // The field is safe to read after a rejection, because the loop has stopped.
        onLoop(() -> callback.accept(last), () -> {
            if (isOpen) {
                poller = callback;
                pollBytesMax = bytesMax;
                flush();
            } else {
                callback.accept(last);
            }
        });
    }

    private void onLoop(Runnable ifStopped, Runnable step) {
        try {
            loop.execute(step);
        } catch (RejectedExecutionException stopped) {
            ifStopped.run();
        }
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer outbound) {
        Consumer<Tunnels.Chunk> callback = poller;
        if (callback == null) {
            return;
        }
        byte[] bytes = peek(outbound, pollBytesMax);
        if (bytes.length > 0) {
            poller = null;
        }
        isRemoving = true;
        outbound.removeBytes(bytes.length); // may report writability, upon which the handlers may write or close
        isRemoving = false;
        if (bytes.length > 0) {
            callback.accept(new Tunnels.Chunk(bytes, outbound.totalPendingWriteBytes(), false));
        }
    }

    /** Copies the first flushed bytes. */
    private static byte[] peek(ChannelOutboundBuffer outbound, int bytesMax) {
        ByteBuf copy = Unpooled.buffer((int) Math.min(bytesMax, outbound.totalPendingWriteBytes()), bytesMax);
        try {
            outbound.forEachFlushedMessage(message -> {
                ByteBuf next = (ByteBuf) message;
                copy.writeBytes(next, next.readerIndex(), Math.min(next.readableBytes(), copy.maxWritableBytes()));
                return copy.maxWritableBytes() > 0;
            });
        } catch (Exception e) {
            throw new IllegalStateException("Cannot copy the outbound bytes", e);
        }
        return ByteBufUtil.getBytes(copy, 0, copy.writerIndex(), false);
    }

    /** Saves the last bytes, because Netty discards the outbound buffer before it calls {@link #doClose}. */
    private final class LastBytes extends ChannelOutboundHandlerAdapter {
        @Override
        public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
            ChannelOutboundBuffer outbound = unsafe().outboundBuffer();
            if (outbound != null && !isRemoving) {
                last = new Tunnels.Chunk(peek(outbound, LAST_BYTES_MAX), 0, true);
            }
            ctx.close(promise);
        }
    }

    @Override
    protected void doClose() {
        isOpen = false;
        deliver();
        if (poller != null) {
            poller.accept(last);
            poller = null;
        }
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                promise.setFailure(new UnsupportedOperationException());
            }
        };
    }

    @Override
    protected boolean isCompatible(EventLoop other) {
        return true;
    }

    @Override
    protected @Nullable SocketAddress localAddress0() {
        return null;
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return peer.address().toSocketAddress();
    }

    @Override
    protected void doBind(SocketAddress local) {
        throw new UnsupportedOperationException();
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public boolean isActive() {
        return isOpen;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }
}
