package io.ternmq.http.page;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.util.ServiceLoader;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Serves the files of {@link Pages} with caching headers, so that browsers reload only what has changed. Thread-safe.
 */
public final class PageRoute {
    private static final String CACHE_FOR_A_YEAR = "public, max-age=31536000, immutable";

    private static final Set<HttpMethod> READ_METHODS = Set.of(HttpMethod.GET, HttpMethod.HEAD);

    private final @Nullable Pages pages;

    /** @param pages null if there are none */
    public PageRoute(@Nullable Pages pages) {
        this.pages = pages;
    }

    public static PageRoute ofClassPath() {
        return new PageRoute(ServiceLoader.load(Pages.class, PageRoute.class.getClassLoader())
                .findFirst()
                .orElse(null));
    }

    public boolean has(String path) {
        return pages != null && pages.find(path) != null;
    }

    /** Responds with the file at the request's path, or passes the request on if there is none. */
    public void handle(RoutingContext context) {
        HttpServerRequest request = context.request();
        Pages.File file = pages == null ? null : pages.find(request.path());
        if (file == null || !READ_METHODS.contains(request.method())) {
            context.next();
            return;
        }
        String tag = '"' + file.tag() + '"';
        HttpServerResponse response = context.response()
                .putHeader(HttpHeaders.ETAG, tag)
                .putHeader(HttpHeaders.CACHE_CONTROL, file.permanent() ? CACHE_FOR_A_YEAR : "no-cache");
        String cachedTags = request.getHeader(HttpHeaders.IF_NONE_MATCH);
        if (cachedTags != null && cachedTags.contains(tag)) {
            response.setStatusCode(304).end();
            return;
        }
        response.putHeader(HttpHeaders.CONTENT_TYPE, file.type());
        var _ = request.method().equals(HttpMethod.HEAD) ? response.end() : response.end(Buffer.buffer(file.bytes()));
    }
}
