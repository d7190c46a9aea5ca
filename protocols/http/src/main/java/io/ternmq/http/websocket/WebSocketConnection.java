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
import java.util.function.Consumer;

/** Connects an open WebSocket to its tunnel. Confined to the connection's event loop. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write or close surfaces as a closed connection.
final class WebSocketConnection extends ChannelInboundHandlerAdapter
        implements WebSocketDecoder.Listener, Tunnel.Socket {
    private static final int TRY_AGAIN_LATER = 1013;
    private static final int HEADER_BYTES_MAX = 10;

    private final Channel channel;
    private final Tunnel tunnel;
    private final Consumer<String> problems;
    private final WebSocketDecoder decoder = new WebSocketDecoder(this);
    private boolean isClosing;
    private boolean isPongUnsent;

    WebSocketConnection(Channel channel, Tunnel tunnel, Consumer<String> problems) {
        this.channel = channel;
        this.tunnel = tunnel;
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
        return channel.writeAndFlush(Unpooled.wrappedBuffer(header, Unpooled.wrappedBuffer(payload)));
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
