package io.ternmq.http.auth;

import io.ternmq.http.call.Problem;
import io.ternmq.protocol.access.Authenticator;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Guards a server that trusts its clients only because they are on its machine. A request that a reverse proxy has
 * forwarded may come from anywhere.
 */
public final class ForwardedRequests {

    private static final List<String> HEADERS =
            List.of("Forwarded", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-IP", "Via");

    private ForwardedRequests() {}

    /** Returns the rejection of a forwarded request while nobody can log in, or else null. */
    public static @Nullable Problem check(HttpServerRequest request, Authenticator authentication) {
        for (String header : HEADERS) {
            if (request.headers().contains(header) && !authentication.isOff() && !authentication.isRequired()) {
                return Problem.of(
                        403,
                        "not-permitted",
                        "Forwarded request rejected",
                        header
                                + ": set by a proxy (expected: a direct request, because nobody can log in yet). Create a"
                                + " user on the server's machine, or name the proxy in http.trusted-proxies, or give an"
                                + " application's console a token");
            }
        }
        return null;
    }
}
