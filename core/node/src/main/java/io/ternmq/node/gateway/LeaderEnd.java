package io.ternmq.node.gateway;

import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.ternmq.broker.request.Client;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The end of a tunnel at the shard's leader. An adapter serves it like an accepted connection. */
final class LeaderEnd extends TunnelEnd {

    private static final long GATEWAY_CHECK_MS = 1_000;

    /** The request that opened the tunnel. It counts as open while the gateway's node is connected. */
    private final Client gateway;

    private @Nullable Consumer<Boolean> whenOpened;
    private @Nullable Consumer<Boolean> whenRead;
    private @Nullable Consumer<byte[]> receiver;
    private @Nullable Future<?> gatewayCheck;
    private byte[] unread = NO_BYTES;
    private boolean wantsBytes;

    /** @param whenOpened receives true once the adapter reads, or false if it closes the channel first */
    LeaderEnd(Client gateway, Consumer<Boolean> whenOpened) {
        super(gateway.address().toSocketAddress());
        this.gateway = gateway;
        this.whenOpened = whenOpened;
    }

    void offer(byte[] bytes, Consumer<Boolean> done) {
        unread = bytes;
        whenRead = done;
        readIfWanted();
    }

    void poll(Consumer<byte[]> next) {
        receiver = next;
        resumeWriting();
    }

    @Override
    protected void doBeginRead() {
        wantsBytes = true;
        Consumer<Boolean> opened = whenOpened;
        if (opened != null) {
            whenOpened = null;
            gatewayCheck = eventLoop()
                    .scheduleWithFixedDelay(
                            this::checkGateway, GATEWAY_CHECK_MS, GATEWAY_CHECK_MS, TimeUnit.MILLISECONDS);
            opened.accept(true);
        } else if (whenRead != null) {
            eventLoop().execute(this::readIfWanted); // not from within the handler that asked
        }
    }

    private void checkGateway() {
        if (!gateway.isOpen()) {
            abort();
        }
    }

    private void readIfWanted() {
        Consumer<Boolean> done = whenRead;
        if (wantsBytes && done != null) {
            byte[] bytes = unread;
            wantsBytes = false;
            whenRead = null;
            unread = NO_BYTES;
            done.accept(true);
            deliver(bytes);
        }
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer flushed) throws Exception {
        for (Consumer<byte[]> next = receiver; next != null && !flushed.isEmpty(); next = receiver) {
            byte[] chunk = peek(flushed);
            if (chunk.length > 0) {
                receiver = null;
                next.accept(chunk);
            }
            flushed.removeBytes(chunk.length);
        }
    }

    @Override
    void doConnect(ChannelPromise promise) {
        promise.tryFailure(new UnsupportedOperationException("the leader's end of a tunnel is already connected"));
    }

    @Override
    void onClosed() {
        Optional.ofNullable(gatewayCheck).ifPresent(check -> check.cancel(false));
        Optional.ofNullable(whenOpened).ifPresent(opened -> opened.accept(false));
        Optional.ofNullable(whenRead).ifPresent(done -> done.accept(false));
        Optional.ofNullable(receiver).ifPresent(next -> next.accept(NO_BYTES));
        whenOpened = null;
        whenRead = null;
        receiver = null;
    }

    @Override
    public boolean isActive() {
        return isOpen();
    }
}
