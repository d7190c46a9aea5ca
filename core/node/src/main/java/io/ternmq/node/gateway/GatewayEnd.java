package io.ternmq.node.gateway;

import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.ternmq.node.Caller;
import io.ternmq.node.Cancellable;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.limit.OutboundMemory;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import java.net.ConnectException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The gateway's side of a tunnel. This channel always connects to the shard's leader, and ignores the address passed to
 * {@code connect}.
 */
final class GatewayEnd extends TunnelEnd {

    /** The connect timeout. It exceeds the time that a call may wait for a leader to be elected. */
    private static final long CONNECT_MS_MAX = 10_000;

    private static final long BUSY_RETRY_MS = 20;

    /** What all idle tunnels together may request, since one message can wake them all before any of them can pause. */
    private static final int IDLE_BYTES_MAX = 8 << 20;

    private final AtomicInteger tunnelCount;
    private final ShardHandle shard;
    private final Caller caller;
    private final GatewayRequest.ConnectGateway open;
    private @Nullable ChannelPromise connecting;
    private @Nullable Cancellable receive;
    private volatile boolean isConnected;
    private boolean isReceiving;
    private boolean isSending;
    private long waitingBytes;

    /**
     * @param caller has the client's address and memory, and the event loop of this channel
     * @param tunnelCount counts the connected tunnels of this node
     */
    GatewayEnd(ShardHandle shard, Caller caller, GatewayRequest.ConnectGateway open, AtomicInteger tunnelCount) {
        super(caller.address().toSocketAddress());
        this.shard = shard;
        this.caller = caller;
        this.open = open;
        this.tunnelCount = tunnelCount;
    }

    @Override
    void doConnect(ChannelPromise promise) {
        connecting = promise;
        Future<?> timeout = eventLoop()
                .schedule(() -> fail(shard.brokerName() + " does not respond"), CONNECT_MS_MAX, TimeUnit.MILLISECONDS);
        var _ = promise.addListener(done -> timeout.cancel(false));
        call(open, isAccepted -> {
            if (isAccepted) {
                isConnected = true;
                tunnelCount.incrementAndGet();
                promise.trySuccess();
                pipeline().fireChannelActive();
            } else {
                fail(shard.brokerName() + " accepts no more connections");
            }
        });
    }

    @Override
    protected void doBeginRead() {
        if (isConnected && !isReceiving) {
            isReceiving = true;
            receive();
        }
    }

    private void receive() {
        if (isOpen() && caller.memory().isExhausted()) {
            caller.later(BUSY_RETRY_MS, this::receive);
        } else {
            long idleBytes = Math.max(OutboundMemory.WINDOW_BYTES_MIN, IDLE_BYTES_MAX / Math.max(1, tunnelCount.get()));
            int bytesMax = (int) Math.min(CHUNK_BYTES_MAX, Math.max(idleBytes, waitingBytes));
            call(new TunnelRequest.ReadTunnel(open.id(), bytesMax), chunk -> {
                waitingBytes = chunk.waitingBytes();
                isReceiving = false;
                if (chunk.bytes().length == 0) {
                    abort();
                } else {
                    deliver(chunk.bytes());
                }
            });
        }
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer flushed) throws Exception {
        while (!isSending && !flushed.isEmpty()) {
            byte[] chunk = peek(flushed, CHUNK_BYTES_MAX);
            if (chunk.length == 0) {
                flushed.removeBytes(0);
                continue;
            }
            isSending = true;
            call(new GatewayRequest.SendFromGateway(open.id(), chunk), isRead -> {
                // Ignore the result. If the tunnel has ended, the receive side detects that after reading the remaining
                // responses.
                flushed.removeBytes(chunk.length);
                isSending = false;
                resumeWriting();
            });
        }
    }

    private <R> void call(ShardRequest<R> request, Consumer<R> next) {
        if (!isOpen()) {
            return;
        }
        Consumer<R> succeeded = result -> {
            if (isOpen()) {
                next.accept(result);
            }
        };
        Cancellable call = shard.call(caller, request, Callback.of(succeeded, failure -> {
            if (failure.errorCode() == ErrorCode.BUSY) {
                caller.later(BUSY_RETRY_MS, () -> call(request, next));
            } else {
                fail(failure.detail());
            }
        }));
        if (request instanceof TunnelRequest.ReadTunnel) {
            receive = call;
        }
    }

    private void fail(String reason) {
        if (connecting != null) {
            connecting.tryFailure(new ConnectException(reason));
        }
        abort();
    }

    @Override
    void onClosed() {
        if (connecting == null) {
            return;
        }
        connecting.tryFailure(new ConnectException("the tunnel to " + shard.brokerName() + " was closed"));
        if (isConnected) {
            tunnelCount.decrementAndGet();
        }
        if (receive != null && isReceiving) {
            receive.cancel();
        }
        closeLeaderEnd();
    }

    /**
     * Asks the leader to close its end of the tunnel. The request is lost only if the link to the leader fails, in
     * which case the leader closes its end anyway.
     */
    private void closeLeaderEnd() {
        var request = new GatewayRequest.DisconnectGateway(open.id());
        var _ = shard.call(caller, request, Callback.of(done -> {}, failure -> {
            if (failure.errorCode() == ErrorCode.BUSY) {
                caller.later(BUSY_RETRY_MS, this::closeLeaderEnd);
            }
        }));
    }

    @Override
    public boolean isActive() {
        return isConnected && isOpen();
    }
}
