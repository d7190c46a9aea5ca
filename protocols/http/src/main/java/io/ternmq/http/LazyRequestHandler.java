package io.ternmq.http;

import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates the request handler on the first request, so a server without HTTP traffic never loads it. Thread-safe. */
final class LazyRequestHandler implements Handler<HttpServerRequest> {
    private final Supplier<? extends Handler<HttpServerRequest>> factory;
    private volatile @Nullable Handler<HttpServerRequest> delegate;

    /** @param factory creates the handler; it runs on the event loop of the first request and blocks that loop */
    LazyRequestHandler(Supplier<? extends Handler<HttpServerRequest>> factory) {
        this.factory = factory;
    }

    @Override
    public void handle(HttpServerRequest request) {
        Handler<HttpServerRequest> handler = delegate;
        (handler == null ? initialize() : handler).handle(request);
    }

    private synchronized Handler<HttpServerRequest> initialize() {
        Handler<HttpServerRequest> handler = delegate;
        if (handler == null) {
            handler = factory.get();
            delegate = handler;
        }
        return handler;
    }
}
