package io.ternmq.http.call;

import io.netty.channel.Channel;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.net.WriteProgress;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.impl.HttpServerConnection;
import io.vertx.ext.web.RoutingContext;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes one response. Large bodies are charged to the client's memory until the socket has taken them, so clients that
 * do not read cannot exhaust the server. Runs in the event loop of the connection.
 */
final class ResponseWriter {
    /** Bodies up to this size are not charged to the client's memory, because they fit into the socket's buffer. */
    private static final int UNCHARGED_BYTES_MAX = 16 * 1024;

    /** How long a client may read nothing of a body before it is disconnected. While memory is scarce, reading slowly does not help. */
    private static final long FLUSH_MS_MAX = 120_000;

    private static final long CHECK_MS = 10_000;

    private final RoutingContext context;
    private final MemoryLimit.Share memory;
    private final Consumer<LimitKind> onLimit;
    private int flushing;
    private boolean hasEnded;

    /** @param memory closed once the response is flushed or the connection is lost */
    ResponseWriter(RoutingContext context, MemoryLimit.Share memory, Consumer<LimitKind> onLimit) {
        this.onLimit = onLimit;
        this.context = context;
        this.memory = memory;
        context.addEndHandler(ended -> {
            hasEnded = true;
            closeIfDone();
        });
    }

    /**
     * @return false if nothing was written for lack of memory; this only happens for GET requests, which can be
     *     retried
     */
    boolean end(int status, @Nullable String type, Buffer body) {
        HttpServerResponse response = context.response();
        if (response.ended() || response.closed()) {
            return true;
        }
        if (response.headWritten()) { // a failed stream must not look complete
            var unused = response.reset();
            return true;
        }
        HttpMethod method = context.request().method();
        boolean isHead = method.equals(HttpMethod.HEAD);
        int charged = isHead ? 0 : chargeOf(body);
        if (!hold(charged, !method.equals(HttpMethod.GET))) {
            return false;
        }
        response.setStatusCode(status);
        if (type != null) {
            response.putHeader("Content-Type", type);
        }
        releaseAfter(isHead ? response.end() : response.end(body), charged);
        return true;
    }

    /** @return a future that completes when the part is flushed; null if no memory is available now */
    @Nullable
    Future<Void> write(Buffer part) {
        int charged = chargeOf(part);
        if (!hold(charged, false)) {
            return null;
        }
        Future<Void> flushed = context.response().write(part);
        releaseAfter(flushed, charged);
        return flushed;
    }

    private static int chargeOf(Buffer body) {
        return body.length() <= UNCHARGED_BYTES_MAX ? 0 : body.length();
    }

    private boolean hold(int bytes, boolean isForced) {
        if (bytes == 0) {
            return true;
        }
        if (isForced) {
            memory.hold(bytes);
        } else if (!memory.tryHold(bytes)) {
            onLimit.accept(LimitKind.RESPONSE_MEMORY);
            return false;
        }
        flushing++;
        return true;
    }

    private void releaseAfter(Future<Void> flushed, int bytes) {
        if (bytes == 0) {
            return;
        }
        HttpServerConnection connection =
                (HttpServerConnection) context.request().connection();
        Channel channel = connection.channelHandlerContext().channel();
        var progress = new WriteProgress();
        long[] stalledMs = {0};
        long timer = context.vertx().setPeriodic(CHECK_MS, fired -> {
            boolean mayGoOn =
                    progress.hasAdvanced(channel, CHECK_MS) && memory.stallTimeoutMs(FLUSH_MS_MAX) == FLUSH_MS_MAX;
            stalledMs[0] = mayGoOn ? 0 : stalledMs[0] + CHECK_MS;
            // Closes the Netty channel directly, because HttpConnection.close would wait for the flush.
            if (stalledMs[0] >= FLUSH_MS_MAX && channel.isOpen()) {
                onLimit.accept(LimitKind.CONNECTION_STALL);
                var unused = channel.pipeline().firstContext().close();
            }
        });
        flushed.onComplete(done -> {
            boolean unused = context.vertx().cancelTimer(timer);
            memory.release(bytes);
            flushing--;
            closeIfDone();
        });
    }

    private void closeIfDone() {
        if (hasEnded && flushing == 0) {
            memory.close();
        }
    }
}
