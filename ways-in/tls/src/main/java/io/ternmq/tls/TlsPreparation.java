package io.ternmq.tls;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandler;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Initializes TLS on first use, off the event loop. This takes about 100 ms, which a server without TLS clients never
 * spends. Thread-safe.
 */
public final class TlsPreparation {
    private static final Logger LOG = LoggerFactory.getLogger(TlsPreparation.class);

    private final Runnable making;
    private final Executor aside;
    private volatile boolean isDone;

    /**
     * @param making initializes TLS; must be idempotent
     * @param aside runs the initialization
     */
    public TlsPreparation(Runnable making, Executor aside) {
        this.making = making;
        this.aside = aside;
    }

    /** Starts initialization eagerly, so that the first client does not wait when TLS is required. */
    public void begin() {
        aside.execute(this::make);
    }

    /**
     * Returns whether a handshake can start now. If not, reading is paused until it can, and the handler then receives
     * an empty buffer.
     *
     * @param waiting the handler that has read and retains the first bytes; call on its event loop
     */
    public boolean isDone(ChannelHandlerContext waiting) {
        if (!isDone) {
            waiting.channel().config().setAutoRead(false);
            aside.execute(() -> {
                make();
                waiting.executor().execute(() -> goOn(waiting));
            });
        }
        return isDone;
    }

    private void make() {
        try {
            making.run();
        } catch (RuntimeException failed) { // the next use fails again and closes that client's connection
            LOG.warn("TLS initialization failed, retrying with the next TLS client: {}", failed.toString());
        } finally {
            isDone = true;
        }
    }

    private static void goOn(ChannelHandlerContext waiting) {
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
