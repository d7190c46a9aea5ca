package io.ternmq.http.call;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.net.UnreadResponses;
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

    private final RoutingContext context;
    private final MemoryLimit.Share memory;
    private final Consumer<LimitKind> onLimit;
    private @Nullable UnreadResponses unread;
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
            var _ = response.reset();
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
        if (unread == null) {
            var connection = (HttpServerConnection) context.request().connection();
            unread = UnreadResponses.of(connection.channelHandlerContext().channel());
        }
        if (unread == null) {
            return true; // the connection is closed, so the write holds nothing
        }
        if (isForced) {
            unread.hold(memory, bytes);
        } else if (!unread.tryHold(memory, bytes)) {
            onLimit.accept(LimitKind.RESPONSE_MEMORY);
            return false;
        }
        flushing++;
        return true;
    }

    private void releaseAfter(Future<Void> flushed, int bytes) {
        UnreadResponses holder = unread;
        if (bytes == 0 || holder == null) {
            return;
        }
        flushed.onComplete(done -> {
            holder.release(memory, bytes);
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
