package io.ternmq.http;

import io.ternmq.admin.SettingAdmin.SettingView;
import io.ternmq.http.api.ServerResource;
import io.ternmq.http.auth.TrustedProxies;
import io.ternmq.protocol.net.ProxyProtocol;
import io.ternmq.tls.ServerTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Settings of the HTTP server.
 *
 * @param isProxied whether a local proxy makes the server reachable from other machines even on a loopback address
 * @param ports the ports to listen on; 0 picks a free one
 * @param portFallback whether to fall back to a free port if a port is in use; true when the port was not set explicitly
 * @param hostNames the accepted Host names, in addition to localhost and IP addresses
 * @param tls the server's TLS identity, and whether remote clients must use TLS
 * @param token replaces the token file in the data directory, and is required of local clients too
 */
public record HttpSettings(
        String host,
        boolean isProxied,
        List<Integer> ports,
        boolean portFallback,
        Set<String> hostNames,
        TrustedProxies proxies,
        ProxyProtocol proxyProtocol,
        ServerTls tls,
        Path dataDirectory,
        @Nullable String token,
        Duration sessionTime,

        ServerResource.Identity identity,
        Supplier<List<SettingView>> settings) {
    public static final int PORT = 8080;
    public static final Duration SESSION_TIME = Duration.ofDays(30);

    public HttpSettings {
        ports = List.copyOf(ports);
        hostNames = Set.copyOf(hostNames);
    }
}
