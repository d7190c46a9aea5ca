package io.ternmq.http;

import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates the request handler on the first request, so a server without HTTP traffic never loads it. Thread-safe. */
final class FirstAsked implements Handler<HttpServerRequest> {
    private final Supplier<? extends Handler<HttpServerRequest>> making;
    private volatile @Nullable Handler<HttpServerRequest> made;

    /** @param making blocks the event loop of the first request while it runs */
    FirstAsked(Supplier<? extends Handler<HttpServerRequest>> making) {
        this.making = making;
    }

    @Override
    public void handle(HttpServerRequest request) {
        Handler<HttpServerRequest> handler = made;
        (handler == null ? make() : handler).handle(request);
    }

    private synchronized Handler<HttpServerRequest> make() {
        Handler<HttpServerRequest> handler = made;
        if (handler == null) {
            handler = making.get();
            made = handler;
        }
        return handler;
    }
}
