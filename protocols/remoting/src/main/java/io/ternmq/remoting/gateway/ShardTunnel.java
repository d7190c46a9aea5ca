package io.ternmq.remoting.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RemotingFrameDecoder;
import io.ternmq.protocol.remoting.WireLimits;
import io.ternmq.remoting.connection.RemotingConnectionHandler;
import java.util.ArrayDeque;
import java.util.Queue;

/** A session's connection to one shard's leader. Confined to the client's event loop. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write or close surfaces as a closed tunnel.
final class ShardTunnel extends ChannelInboundHandlerAdapter {

    /** Large enough for a response with the largest record and a header. */
    private static final WireLimits RESPONSES = new WireLimits(64 * 1024 * 1024, 1024 * 1024, 1024);

    private final GatewaySession session;
    private final GatewayPort port;
    private final int shard;
    private final Channel channel;

    /** The frames to send once the tunnel is connected. */
    private final Queue<Unsent> waiting = new ArrayDeque<>();

    private long unsentBytes;
    private boolean isClosing;

    private record Unsent(ByteBuf frame, int heldBytes) {}

    ShardTunnel(GatewaySession session, GatewayPort port, Channel client, int shard) {
        this.session = session;
        this.port = port;
        this.shard = shard;
        this.channel = port.dialer()
                .newTunnel(client, session.outbound(), shard, RemotingGateway.PROTOCOL, port.externalAddress());
        channel.config().setAllocator(client.alloc());
        channel.pipeline().addLast(new RemotingFrameDecoder(RESPONSES), this);
        client.eventLoop().register(channel);
        // Connect in a separate task, because an immediate failure would be reported before the session has registered
        // this tunnel.
        client.eventLoop()
                .execute(() -> channel.connect(client.localAddress()).addListener(connected -> {
                    if (!connected.isSuccess()) {
                        onConnectFailed(String.valueOf(connected.cause().getMessage()));
                    }
                }));
    }

    /** @param heldBytes the memory reserved for the frame; released once the frame is sent */
    void write(ByteBuf frame, int heldBytes) {
        unsentBytes += frame.readableBytes();
        if (channel.isActive()) {
            send(new Unsent(frame, heldBytes));
        } else {
            waiting.add(new Unsent(frame, heldBytes));
        }
    }

    private void send(Unsent unsent) {
        int bytes = unsent.frame.readableBytes();
        channel.write(unsent.frame).addListener(sent -> {
            unsentBytes -= bytes;
            port.admission().releaseRequest(session.owner(), unsent.heldBytes);
            session.updateReading();
        });
    }

    void flush() {
        if (channel.isActive()) {
            channel.flush();
        }
    }

    boolean isWritable() {
        return unsentBytes < port.admission().limits().writeHighBytes();
    }

    boolean isConnected() {
        return channel.isActive();
    }

    void setReading(boolean isReading) {
        channel.config().setAutoRead(isReading || isClosing);
    }

    /** Closes after the unsent frames, because a client may disconnect right after a one-way request. */
    void close() {
        isClosing = true;
        if (channel.isActive()) {
            setReading(true);
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        for (Unsent next = waiting.poll(); next != null; next = waiting.poll()) {
            send(next);
        }
        flush();
        if (isClosing) {
            close();
        }
    }

    private void onConnectFailed(String reason) {
        discardWaiting();
        session.onTunnelEnded(shard, false, reason);
    }

    private void discardWaiting() {
        for (Unsent next = waiting.poll(); next != null; next = waiting.poll()) {
            next.frame.release();
            port.admission().releaseRequest(session.owner(), next.heldBytes);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        discardWaiting();
        session.onTunnelEnded(
                shard, true, "the connection to the leader of " + port.dialer().brokerName(shard) + " ended");
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        RemotingFrame frame = (RemotingFrame) message;
        if (isClosing) {
            frame.release();
        } else {
            session.onShardFrame(shard, frame);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        session.flush();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        RemotingConnectionHandler.closeAfter(cause, channel, port.warnings());
        session.disconnect();
    }
}
