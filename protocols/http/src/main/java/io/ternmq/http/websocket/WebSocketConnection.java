package io.ternmq.http.websocket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import io.ternmq.node.gateway.Tunnel;
import io.ternmq.protocol.net.WriteProgress;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Connects an open WebSocket to its tunnel. Confined to the connection's event loop. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write or close surfaces as a closed connection.
final class WebSocketConnection extends ChannelInboundHandlerAdapter
        implements WebSocketDecoder.Listener, Tunnel.Socket {
    private static final int TRY_AGAIN_LATER = 1013;
    private static final int HEADER_BYTES_MAX = 10;
    private static final long CHECK_MS = 1_000;

    private final Channel channel;
    private final Tunnel tunnel;
    private final long stalledMs;
    private final Consumer<String> problems;
    private final Runnable onStall;
    private final WebSocketDecoder decoder = new WebSocketDecoder(this);
    private boolean isClosing;
    private boolean isPongUnsent;
    private final WriteProgress progress = new WriteProgress();
    private boolean isWatching;
    private int unsentFrames;

    /** @param stalledMs how long the client may read nothing of a waiting frame */
    WebSocketConnection(Channel channel, Tunnel tunnel, long stalledMs, Consumer<String> problems, Runnable onStall) {
        this.onStall = onStall;
        this.channel = channel;
        this.tunnel = tunnel;
        this.stalledMs = stalledMs;
        this.problems = problems;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        try {
            if (message instanceof ByteBuf bytes && !isClosing) { // ignores the end of the handshake's HTTP request
                decoder.decode(bytes);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    /** Not propagated, because Vert.x would request more bytes while reading is paused. */
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {}

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        channel.close();
    }

    @Override
    public void onData(byte[] bytes) {
        tunnel.send(bytes);
    }

    /** Responds with a pong, unless the previous pong is still unsent because the client is not reading. */
    @Override
    public void onPing(byte[] payload) {
        if (!isPongUnsent) {
            isPongUnsent = true;
            writeFrame(WebSocketDecoder.PONG, payload).addListener(written -> isPongUnsent = false);
        }
    }

    @Override
    public void onEnd(int status, String problem) {
        if (isClosing) {
            return;
        }
        isClosing = true;
        if (!problem.isEmpty()) {
            problems.accept(problem);
        }
        tunnel.close();
        writeFrame(WebSocketDecoder.CLOSE, new byte[] {(byte) (status >> Byte.SIZE), (byte) status})
                .addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void write(byte[] bytes, Runnable written) {
        writeFrame(WebSocketDecoder.BINARY, bytes).addListener(result -> {
            if (result.isSuccess()) {
                written.run();
            } else {
                channel.close();
            }
        });
    }

    private ChannelFuture writeFrame(int opcode, byte[] payload) {
        ByteBuf header = Unpooled.buffer(HEADER_BYTES_MAX).writeByte(WebSocketDecoder.FINAL | opcode);
        if (payload.length <= WebSocketDecoder.SHORT_LENGTH_MAX) {
            header.writeByte(payload.length);
        } else if (payload.length <= 0xFFFF) {
            header.writeByte(WebSocketDecoder.SHORT_LENGTH_MAX + 1).writeShort(payload.length);
        } else {
            header.writeByte(WebSocketDecoder.SHORT_LENGTH_MAX + 2).writeLong(payload.length);
        }
        ChannelFuture written = channel.writeAndFlush(Unpooled.wrappedBuffer(header, Unpooled.wrappedBuffer(payload)));
        if (!written.isDone()) {
            unsentFrames++;
            written.addListener(done -> unsentFrames--);
            if (!isWatching) {
                checkLater(0);
            }
        }
        return written;
    }

    private void checkLater(long unreadMs) {
        isWatching = true;
        channel.eventLoop().schedule(() -> check(unreadMs + CHECK_MS), CHECK_MS, TimeUnit.MILLISECONDS);
    }

    private void check(long unreadMs) {
        boolean hasAdvanced = progress.hasAdvanced(channel, CHECK_MS);
        if (unsentFrames == 0) {
            isWatching = false;
        } else if (hasAdvanced || unreadMs < stalledMs) {
            checkLater(hasAdvanced ? 0 : unreadMs);
        } else {
            onStall.run();
            problems.accept("data: unread after " + stalledMs + " ms (see connection.stall-timeout)");
            channel.close();
        }
    }

    @Override
    public void setReading(boolean isReading) {
        channel.config().setAutoRead(isReading);
    }

    @Override
    public void close(String problem) {
        onEnd(problem.isEmpty() ? WebSocketDecoder.NORMAL_CLOSURE : TRY_AGAIN_LATER, problem);
    }
}
