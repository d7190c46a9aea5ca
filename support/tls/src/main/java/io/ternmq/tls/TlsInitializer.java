package io.ternmq.tls;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Initializes TLS on first use, off the event loop. Initialization takes about 100 ms, so deferring it saves that time
 * on a server without TLS clients. Thread-safe.
 */
public final class TlsInitializer {
    private static final Logger LOG = LoggerFactory.getLogger(TlsInitializer.class);

    /** A thread of its own, because those of a shared pool may all be waiting for a hung disk. */
    public static final Executor OWN_THREAD = work -> {
        var thread = new Thread(work, "tern-tls-init");
        thread.setDaemon(true);
        thread.start();
    };

    private final Runnable initializer;
    private final Executor executor;
    private final AtomicBoolean isBegun = new AtomicBoolean();
    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();

    /** @param initializer initializes TLS; must be idempotent */
    public TlsInitializer(Runnable initializer, Executor executor) {
        this.initializer = initializer;
        this.executor = executor;
    }

    /** Starts initialization eagerly, so that the first client does not wait when TLS is required. */
    public void begin() {
        if (isBegun.compareAndSet(false, true)) {
            executor.execute(this::initialize);
        }
    }

    /**
     * Returns whether a handshake can start now. If not, reading is paused until TLS is initialized, and the waiting
     * handler is then called with an empty buffer so that it tries again. Call on the handler's event loop.
     *
     * @param waiting the handler that has read the connection's first bytes and still holds them
     */
    public boolean ensureReady(ChannelHandlerContext waiting) {
        begin();
        if (ready.isDone()) {
            return true;
        }
        waiting.channel().config().setAutoRead(false);
        var _ = ready.thenRunAsync(() -> resume(waiting), waiting.executor());
        return false;
    }

    private void initialize() {
        try {
            initializer.run();
        } catch (RuntimeException failed) { // the next use fails again and closes that client's connection
            LOG.warn("TLS initialization failed, retrying with the next TLS client: {}", failed.toString());
        } finally {
            ready.complete(true);
        }
    }

    private static void resume(ChannelHandlerContext waiting) {
        waiting.channel().config().setAutoRead(true);
        if (!waiting.isRemoved()) {
            try {
                ((ChannelInboundHandler) waiting.handler()).channelRead(waiting, Unpooled.EMPTY_BUFFER);
            } catch (Exception failed) {
                waiting.fireExceptionCaught(failed);
            }
        }
    }
}
