package io.ternmq.node.gateway;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.ternmq.protocol.message.HostAddress;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The end of a tunnel at the shard's leader. It behaves like an accepted socket: it is read only on demand, and written
 * bytes stay in its outbound buffer until the client takes them. So all of an adapter's limits apply to it unchanged.
 */
final class LeaderEnd extends TunnelEnd {

    /** The {@code position} argument of {@link #offer} for a sender that does not count its bytes. */
    static final long NEXT_POSITION = Long.MIN_VALUE;

    /** How many unsent bytes the client can still fetch after the channel has closed. Enough for a final response. */
    private static final int LAST_BYTES_MAX = 8 * 1024;

    private @Nullable Consumer<Boolean> whenOpened;
    private @Nullable Runnable whenRead;
    private @Nullable Consumer<Tunnels.Chunk> poller;
    private int pollBytesMax;
    private long offeredBytes;
    private byte[] unread = NO_BYTES;
    private boolean wantsBytes;
    private boolean isRemoving;
    private volatile Tunnels.Chunk last = Tunnels.Chunk.END;

    /** @param whenOpened receives true once the adapter reads, or false if it closes the channel first */
    LeaderEnd(HostAddress client, Consumer<Boolean> whenOpened) {
        super(client.toSocketAddress());
        this.whenOpened = whenOpened;
        pipeline().addLast(new LastBytes());
    }

    /**
     * Runs the step on the event loop. Returns false if the channel has no event loop yet, or the loop has stopped.
     * Thread-safe.
     */
    boolean submit(Consumer<LeaderEnd> step) {
        try {
            eventLoop().execute(() -> step.accept(this));
            return true;
        } catch (IllegalStateException | RejectedExecutionException noLoop) {
            return false;
        }
    }

    /**
     * Passes on the client's bytes.
     *
     * @param position the number of bytes before these, or {@link #NEXT_POSITION}; a gap closes the channel
     * @param isLast whether the client has disconnected
     * @param done called when the adapter reads the bytes, or has closed the channel
     */
    void offer(long position, byte[] bytes, boolean isLast, Runnable done) {
        boolean hasGap = position != NEXT_POSITION && position != offeredBytes;
        offeredBytes += bytes.length;
        // The previous bytes may still be unread, because a client's final write is sent without waiting for them.
        deliverUnread();
        unread = hasGap ? NO_BYTES : bytes;
        whenRead = done;
        if (isLast || hasGap) {
            deliverUnread();
            var _ = close();
        } else if (wantsBytes || !isOpen()) {
            deliverUnread();
        }
    }

    private void deliverUnread() {
        byte[] bytes = unread;
        Runnable done = whenRead;
        unread = NO_BYTES;
        whenRead = null;
        if (done != null) {
            done.run();
        }
        if (bytes.length > 0 && isOpen()) {
            wantsBytes = false;
            deliver(bytes);
        }
    }

    @Override
    protected void doBeginRead() {
        wantsBytes = true;
        reportOpened(true);
        if (whenRead != null) {
            // Deferred, so that the bytes are not delivered from within the handler that resumes reading.
            eventLoop().execute(this::deliverIfWanted);
        }
    }

    private void deliverIfWanted() {
        if (wantsBytes) {
            deliverUnread();
        }
    }

    @Override
    void onReadingPaused() {
        wantsBytes = false;
    }

    private void reportOpened(boolean isAccepted) {
        Consumer<Boolean> opened = whenOpened;
        if (opened != null) {
            whenOpened = null;
            opened.accept(isAccepted);
        }
    }

    /**
     * Waits until there are bytes to send to the client. Only the tunnel's final chunk may exceed {@code bytesMax}, by
     * a few KiB.
     */
    void poll(int bytesMax, Consumer<Tunnels.Chunk> next) {
        if (isOpen()) {
            poller = next;
            pollBytesMax = bytesMax;
            resumeWriting();
        } else {
            next.accept(last);
        }
    }

    /** Returns the bytes that were unsent when the adapter closed the channel. Thread-safe. */
    Tunnels.Chunk lastChunk() {
        return last;
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer flushed) throws Exception {
        Consumer<Tunnels.Chunk> next = poller;
        if (next == null) {
            return;
        }
        byte[] bytes = peek(flushed, pollBytesMax);
        if (bytes.length > 0) {
            poller = null;
        }
        isRemoving = true;
        // This may fire a writability event, in which handlers may write or close the channel.
        flushed.removeBytes(bytes.length);
        isRemoving = false;
        if (bytes.length > 0) {
            next.accept(new Tunnels.Chunk(bytes, flushed.totalPendingWriteBytes(), false));
        } else if (!flushed.isEmpty() && isOpen() && pollBytesMax > 0) {
            doWrite(flushed); // completing an empty write ran its listener, which flushed more bytes
        }
    }

    /** Saves the last bytes, because Netty discards the outbound buffer before it calls {@link #doClose}. */
    private final class LastBytes extends ChannelOutboundHandlerAdapter {
        @Override
        public void close(ChannelHandlerContext ctx, ChannelPromise promise) throws Exception {
            ChannelOutboundBuffer flushed = unsafe().outboundBuffer();
            if (flushed != null && !isRemoving) {
                last = new Tunnels.Chunk(peek(flushed, LAST_BYTES_MAX), 0, true);
            }
            var _ = ctx.close(promise);
        }
    }

    @Override
    void doConnect(ChannelPromise promise) {
        promise.tryFailure(new UnsupportedOperationException("the leader's end of a tunnel is already connected"));
    }

    @Override
    void onClosed() {
        reportOpened(false);
        deliverUnread();
        if (poller != null) {
            poller.accept(last);
            poller = null;
        }
    }

    @Override
    public boolean isActive() {
        return isOpen();
    }
}
