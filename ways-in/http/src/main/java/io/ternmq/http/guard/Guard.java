package io.ternmq.http.guard;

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
 * Keeps web pages of other sites from steering the server through the browser of somebody who may. A page cannot hide where it comes
 * from: browsers say it in {@code Origin} and {@code Sec-Fetch-Site}. A page whose name was made to lead here (DNS rebinding) shows in
 * {@code Host}. Programs such as curl send none of the former, and the address as the latter. Thread-safe.
 */
public final class Guard {
    private static final Set<HttpMethod> READING = Set.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.OPTIONS);
    private static final Set<String> OWN_PAGES = Set.of("same-origin", "none");
    private static final Pattern IP = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-fA-F:.]+(%\\w+)?]");
    private static final Pattern PORT = Pattern.compile(":\\d{1,5}$");

    private final Set<String> names;
    /** Most requests name the same host as the one before. */
    private volatile String lastKnown = "localhost";

    /** @param names host names by which the server may be called, in lower case, besides localhost and addresses */
    public Guard(Set<String> names) {
        this.names = Set.copyOf(names);
    }

    /** @return why the request is refused; null when it may pass */
    public @Nullable Problem check(HttpServerRequest request, RequestOrigin from) {
        String host = host(request);
        if (host != null && !host.equals(lastKnown)) {
            if (isKnown(hostOf(host))) {
                lastKnown = host;
            } else {
                return refused("Host", host, "an IP address, localhost, or a name that http.host-names has");
            }
        }
        boolean upgrades = request.getHeader("Upgrade") != null;
        return upgrades || !READING.contains(request.method())
                ? checkSite(request, Objects.requireNonNullElse(from.forwardedHost(), String.valueOf(host)))
                : null;
    }

    /** @param host of a program, which comes from no page; @return whether it may pass; {@link #check} says why not */
    public boolean admits(String host) {
        return host.equals(lastKnown) || isKnown(hostOf(host));
    }

    /** @return by what the caller reached the server, whatever version of HTTP it speaks */
    private static @Nullable String host(HttpServerRequest request) {
        HostAndPort authority = request.authority();
        if (authority == null) {
            return request.getHeader("Host");
        }
        return authority.port() > 0 ? authority.host() + ":" + authority.port() : authority.host();
    }

    private static @Nullable Problem checkSite(HttpServerRequest request, String host) {
        String site = request.getHeader("Sec-Fetch-Site");
        if (site != null && !OWN_PAGES.contains(site)) {
            return refused("Sec-Fetch-Site", site, "same-origin: pages of other sites may change nothing here");
        }
        if ("same-origin".equals(site)) {
            return null; // the browser has compared the origins itself, and a proxy may have rewritten Host since
        }
        String origin = request.getHeader("Origin");
        int scheme = origin == null ? -1 : origin.indexOf("://");
        if (origin != null && (scheme < 0 || !origin.substring(scheme + 3).equalsIgnoreCase(host))) {
            return refused(
                    "Origin",
                    origin,
                    "that of this server, " + host + "; a reverse proxy must pass on Host, or X-Forwarded-Host");
        }
        return null;
    }

    private boolean isKnown(String host) {
        return host.equals("localhost")
                || host.endsWith(".localhost")
                || IP.matcher(host).matches()
                || names.contains(host);
    }

    private static String hostOf(String header) {
        return PORT.matcher(header).replaceFirst("").toLowerCase(Locale.ROOT);
    }

    private static Problem refused(String header, String value, String expected) {
        return new Problem(
                "urn:ternmq:problem:foreign-page",
                "Refused to protect the server from web pages",
                403,
                header + ": " + value + " (expected: " + expected + ")",
                header,
                value,
                expected);
    }
}
