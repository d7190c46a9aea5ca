package io.ternmq.http.messaging;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.ReferenceCountUtil;
import io.ternmq.http.call.HttpMemory;
import io.ternmq.node.Caller;
import io.ternmq.node.messaging.DirectSender;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.Owner;
import java.util.ArrayDeque;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Handles simple sends directly in the Netty pipeline. Everything else is passed on to Vert.x: other requests, and
 * sends with unusual headers, parameters or sizes. Like Vert.x, it processes one request at a time, so that responses
 * stay in order. Confined to the connection's event loop.
 */
public final class FastPathHandler extends ChannelDuplexHandler {
    private static final String ENCODER = "httpEncoder";
    private static final String IDLE = "idle";

    /** Bodies up to this size are not charged to the memory budget; the connection's own charge covers them. */
    private static final int UNCHARGED_BYTES_MAX = 8 * 1024;

    private final Supplier<@Nullable FastPathContext> sends;
    /**
     * Input that was decoded while a send was in flight. Reading is paused during that time, so this holds at most the
     * rest of one read buffer.
     */
    private final ArrayDeque<Object> held = new ArrayDeque<>();

    private final UnsafeBuffer body = new UnsafeBuffer(0, 0);

    private @Nullable IdleStateHandler idle;
    private @Nullable Caller client;
    private @Nullable DirectSender direct;
    /** The principal of the most recent request. */
    private Principal sender = Principal.UNAUTHENTICATED;

    private @Nullable FastPathTarget lastTarget;
    private @Nullable FastPathSend reading;
    private HttpMemory.@Nullable Reservation memory;
    private boolean isSending;
    /**
     * A close request that is postponed until the send in flight has its response. Vert.x does not know about that
     * send, so it would close the connection too early.
     */
    private @Nullable ChannelPromise deferredClose;
    /**
     * The number of requests that Vert.x has not responded to yet. Starts at 1, because Vert.x always handles a
     * connection's first request.
     */
    private int delegatedRequests = 1;

    private FastPathHandler(Supplier<@Nullable FastPathContext> sends) {
        this.sends = sends;
    }

    /**
     * Adds the handler after the HTTP codec; does nothing for HTTP/2.
     *
     * @param pipeline the pipeline of a connection whose first request is passing through it
     * @param sends returns null until Vert.x has handled its first request
     */
    public static void addTo(ChannelPipeline pipeline, Supplier<@Nullable FastPathContext> sends) {
        if (pipeline.get(ENCODER) != null) {
            pipeline.addAfter(ENCODER, "plainSends", new FastPathHandler(sends));
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        idle = (IdleStateHandler) ctx.pipeline().get(IDLE);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (isSending || !held.isEmpty()) {
            held.add(message);
            ctx.channel().config().setAutoRead(false);
        } else {
            process(ctx, message);
        }
    }

    private void process(ChannelHandlerContext ctx, Object message) {
        if (message instanceof HttpRequest request) {
            reading = delegatedRequests == 0 ? begin(ctx, request) : null;
            delegatedRequests += reading == null ? 1 : 0;
        }
        if (reading == null) {
            ctx.fireChannelRead(message);
        } else if (message instanceof HttpContent content) {
            read(reading, content);
        }
    }

    private @Nullable FastPathSend begin(ChannelHandlerContext ctx, HttpRequest request) {
        FastPathContext fastPath = sends.get();
        if (fastPath == null
                || !request.method().equals(HttpMethod.POST)
                || !request.protocolVersion().equals(HttpVersion.HTTP_1_1)
                || !request.decoderResult().isSuccess()) {
            return null;
        }
        FastPathTarget target = lastTarget != null && lastTarget.uri().equals(request.uri())
                ? lastTarget
                : FastPathTarget.of(request.uri());
        FastPathHeaders headers = target == null ? null : FastPathHeaders.of(request.headers());
        if (target == null || headers == null) {
            return null;
        }
        lastTarget = target;
        if (client == null || direct == null) {
            client = fastPath.client(ctx.channel(), () -> sender);
            direct = fastPath.sender(client);
        }
        Principal principal = fastPath.authenticate(client, headers);
        if (principal == null || !reserve(fastPath, headers.contentBytes())) {
            releaseMemory();
            return null;
        }
        sender = principal;
        return new FastPathSend(this, ctx, fastPath, direct, target, headers.contentBytes());
    }

    private boolean reserve(FastPathContext fastPath, int contentBytes) {
        if (contentBytes <= UNCHARGED_BYTES_MAX) {
            return true;
        }
        memory = fastPath.memory().newReservation(client == null ? Owner.SERVER : Owner.of(client.address()));
        return memory.tryAdd(contentBytes);
    }

    private void releaseMemory() {
        if (memory != null) {
            memory.close();
            memory = null;
        }
    }

    private void read(FastPathSend send, HttpContent content) {
        if (idle != null) {
            // The idle handler is later in the pipeline and never sees this read, so reset its timeout here.
            idle.resetReadTimeout();
        }
        send.read(content);
        if (content instanceof LastHttpContent) {
            reading = null;
            isSending = true;
            send.send(body);
        }
    }

    private void processHeld(ChannelHandlerContext ctx) {
        while (!isSending && !held.isEmpty()) {
            process(ctx, held.remove());
        }
        if (held.isEmpty()) {
            ctx.fireChannelReadComplete();
            ctx.channel().config().setAutoRead(true);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        held.forEach(ReferenceCountUtil::release);
        held.clear();
        releaseMemory();
        if (reading != null) {
            reading.release();
            reading = null;
        }
    }

    /** Writes a complete, already encoded response. */
    void respond(ChannelHandlerContext ctx, ByteBuf response) {
        ChannelHandlerContext encoder = ctx.pipeline().context(ENCODER);
        if (encoder == null) {
            response.release(); // the connection is closed
        } else {
            var _ = encoder.writeAndFlush(response, encoder.voidPromise());
        }
        isSending = false;
        releaseMemory();
        if (deferredClose != null) {
            var _ = ctx.close(deferredClose);
            deferredClose = null;
        } else if (!held.isEmpty()) {
            ctx.executor().execute(() -> processHeld(ctx)); // avoids unbounded recursion
        }
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        if (isSending && deferredClose == null && ctx.channel().isActive()) {
            deferredClose = promise;
        } else {
            var _ = ctx.close(promise);
        }
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        boolean isInterim = message instanceof HttpResponse response
                && response.status().codeClass() == HttpStatusClass.INFORMATIONAL;
        if (message instanceof LastHttpContent && !isInterim) {
            delegatedRequests--;
        }
        var _ = ctx.write(message, promise);
    }
}
