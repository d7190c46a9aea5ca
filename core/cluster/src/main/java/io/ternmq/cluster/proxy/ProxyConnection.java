package io.ternmq.cluster.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.ternmq.protocol.limit.OutboundMemory;
import io.ternmq.protocol.net.UnreadResponses;

/**
 * Proxies a client connection to the leader, with back-pressure in both directions. Closing one side closes the other.
 * Confined to the event loop shared by both channels, except for closing.
 */
final class ProxyConnection {
    private final Channel client;
    private final Channel server;
    private final UnreadResponses.Settings readers;
    private final OutboundMemory memory;
    private boolean isWatched;
    /** The client has sent data and no response has arrived since. */
    private boolean isAwaitingResponse;

    private boolean isClosing;

    /** The key for the {@link RelayHeader}; 0 once that is written, or if the leader takes none. */
    private long relayKey;

    ProxyConnection(Channel client, Channel server, long relayKey, UnreadResponses.Settings readers) {
        this.readers = readers;
        this.memory = readers.memory().budget().outbound();
        this.relayKey = relayKey;
        this.client = client;
        this.server = server;
    }

    /** @param buffered the bytes that the client has sent so far */
    void begin(WaitingClient buffered) {
        for (ByteBuf part = buffered.next(); part != null; part = buffered.next()) {
            isAwaitingResponse = true;
            writeHeader();
            var _ = server.write(part);
        }
        server.flush();
        client.pipeline().replace(buffered, null, new Pipe(server, true));
        server.pipeline().addLast(new Pipe(client, false));
        client.read();
        server.read();
    }

    /** Called before the client's first bytes rather than at once, because by then its address is known. */
    private void writeHeader() {
        if (relayKey != 0) {
            RelayHeader.write(client, server, relayKey);
            relayKey = 0;
        }
    }

    /** Closes both channels, after the pending response if there is one. */
    void closeAfterResponse() {
        client.eventLoop().execute(() -> {
            isClosing = true;
            if (!isAwaitingResponse) {
                close();
            }
        });
    }

    void close() {
        var _ = server.close();
    }

    private void onForwarded(boolean isRequest) {
        isAwaitingResponse = isRequest;
        if (isClosing && !isRequest) {
            close();
        }
    }

    private final class Pipe extends ChannelInboundHandlerAdapter {
        private final Channel other;
        private final boolean isFromClient;

        Pipe(Channel other, boolean isFromClient) {
            this.other = other;
            this.isFromClient = isFromClient;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            if (isFromClient) {
                writeHeader();
            }
            int heldBytes = isFromClient ? 0 : ((ByteBuf) bytes).capacity();
            memory.add(heldBytes);
            ChannelFuture write = other.writeAndFlush(bytes);
            if (!isFromClient && !write.isDone() && !isWatched) { // not before, to keep idle connections small
                isWatched = true;
                var _ = UnreadResponses.watch(client, readers);
            }
            write.addListener((ChannelFutureListener) written -> {
                memory.add(-heldBytes);
                if (written.isSuccess()) {
                    context.channel().read();
                    onForwarded(isFromClient);
                } else {
                    var _ = context.close();
                }
            });
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            if (other.isActive()) {
                other.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var _ = context.close();
        }
    }
}
