package io.ternmq.http.auth;

import io.ternmq.http.call.Problem;
import io.ternmq.http.call.RequestOrigin;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Protects against cross-site request forgery and DNS rebinding. A cross-site request is detected by the
 * {@code Origin} and {@code Sec-Fetch-Site} headers that browsers send. DNS rebinding is detected by the {@code Host}
 * header. Tools such as curl pass both checks, because they send neither browser header and use the server's address
 * as the host. Thread-safe.
 */
public final class CrossSiteFilter {
    private static final Set<HttpMethod> SAFE_METHODS = Set.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.OPTIONS);
    private static final Set<String> SAME_ORIGIN_VALUES = Set.of("same-origin", "none");
    private static final Pattern IP = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-fA-F:.]+(%\\w+)?]");
    private static final Pattern PORT = Pattern.compile(":\\d{1,5}$");

    private final Set<String> names;
    /** Caches the last allowed host, which most requests repeat. */
    private volatile String lastAllowedHost = "localhost";

    /** @param names the allowed host names in lower case, in addition to localhost and IP addresses */
    public CrossSiteFilter(Set<String> names) {
        this.names = Set.copyOf(names);
    }

    /** Returns the reason to reject the request, or null if it is allowed. */
    public @Nullable Problem check(HttpServerRequest request, RequestOrigin from) {
        String host = host(request);
        if (host != null && !host.equals(lastAllowedHost)) {
            if (isAllowed(hostOf(host))) {
                lastAllowedHost = host;
            } else {
                return rejection("Host", host, "an IP address, localhost, or a name listed in http.host-names");
            }
        }
        boolean upgrades = request.getHeader("Upgrade") != null;
        return upgrades || !SAFE_METHODS.contains(request.method())
                ? checkSite(request, Objects.requireNonNullElse(from.forwardedHost(), String.valueOf(host)))
                : null;
    }

    /**
     * Returns whether the host is allowed, for requests without browser headers. {@link #check} gives the reason if it
     * is not.
     */
    public boolean allowsHost(String host) {
        return host.equals(lastAllowedHost) || isAllowed(hostOf(host));
    }

    /** Returns the host that the client called, for any HTTP version. */
    private static @Nullable String host(HttpServerRequest request) {
        HostAndPort authority = request.authority();
        if (authority == null) {
            return request.getHeader("Host");
        }
        return authority.port() > 0 ? authority.host() + ":" + authority.port() : authority.host();
    }

    private static @Nullable Problem checkSite(HttpServerRequest request, String host) {
        String site = request.getHeader("Sec-Fetch-Site");
        if (site != null && !SAME_ORIGIN_VALUES.contains(site)) {
            return rejection("Sec-Fetch-Site", site, "same-origin: cross-site requests may not change anything");
        }
        if ("same-origin".equals(site)) {
            // The browser has already compared the origins. Comparing Origin with Host here could fail, because a
            // proxy may have rewritten Host.
            return null;
        }
        String origin = request.getHeader("Origin");
        int scheme = origin == null ? -1 : origin.indexOf("://");
        if (origin != null && (scheme < 0 || !origin.substring(scheme + 3).equalsIgnoreCase(host))) {
            return rejection(
                    "Origin",
                    origin,
                    "this server's origin, " + host + "; a reverse proxy must forward Host, or X-Forwarded-Host");
        }
        return null;
    }

    private boolean isAllowed(String host) {
        return host.equals("localhost")
                || host.endsWith(".localhost")
                || IP.matcher(host).matches()
                || names.contains(host);
    }

    private static String hostOf(String header) {
        return PORT.matcher(header).replaceFirst("").toLowerCase(Locale.ROOT);
    }

    private static Problem rejection(String header, String value, String expected) {
        return Problem.of(403, "foreign-page", "Cross-site request rejected", header, value, expected);
    }
}
