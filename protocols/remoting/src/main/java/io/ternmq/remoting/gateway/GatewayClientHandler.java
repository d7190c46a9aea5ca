package io.ternmq.remoting.gateway;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RemotingFrameDecoder;
import io.ternmq.remoting.connection.RemotingConnectionHandler;
import org.jspecify.annotations.Nullable;

/** The last handler of a gateway client's pipeline: admits the connection and passes its events to its session. */
@SuppressWarnings("FutureReturnValueIgnored") // Nothing depends on the result of closing.
final class GatewayClientHandler extends ChannelInboundHandlerAdapter {

    private final GatewayPort port;
    private final RemotingFrameDecoder decoder;
    private @Nullable GatewaySession session;
    private long unparsedBytes;

    GatewayClientHandler(GatewayPort port, RemotingFrameDecoder decoder) {
        this.port = port;
        this.decoder = decoder;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        if (port.admission().admitConnection(ctx.channel())) {
            session = new GatewaySession(port, ctx.channel());
        } else {

            ctx.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (session != null) {
            var _ = port.admission().resizeUnparsed(session.owner(), unparsedBytes, 0);
            session.onClosed();
            session = null;
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        RemotingFrame frame = (RemotingFrame) message;
        try {
            if (session != null) {
                session.onClientFrame(frame);
            }
        } finally {
            frame.release();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (session == null) {
            return;
        }
        long unparsedNow = decoder.unparsedBytes();
        boolean isAdmitted = port.admission().resizeUnparsed(session.owner(), unparsedBytes, unparsedNow);
        unparsedBytes = isAdmitted ? unparsedNow : unparsedBytes;
        session.markActive();
        session.flush();
        if (!isAdmitted) {
            ctx.close();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (session != null) {
            session.updateReading();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        RemotingConnectionHandler.closeAfter(cause, ctx.channel(), port.warnings());
    }
}
