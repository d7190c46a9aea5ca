package io.ternmq.web;

import io.ternmq.http.HttpSettings;
import io.ternmq.http.api.ServerResource;
import io.ternmq.http.auth.TrustedProxies;
import io.ternmq.protocol.net.ProxyProtocol;
import io.ternmq.tls.ServerTls;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Where a {@link WebServer} listens.
 *
 * @param host the bind address; unless it is loopback, every request needs a login or the token in the file
 *     {@code http-token}
 * @param port 0 for any free port
 * @param directory holds {@code http-token} and {@code access.key}; created when the first is written
 * @param hostNames the accepted Host names, in addition to localhost and IP addresses
 * @param version the version that the API reports
 * @param token replaces the file {@code http-token}, and is required on loopback too; at least 16 characters
 */
public record WebOptions(
        String host,
        int port,
        Path directory,
        Set<String> hostNames,
        String version,
        @Nullable String token) {

    HttpSettings http(String broker, long startedMs) {

        return new HttpSettings(
                host,
                false,
                List.of(port),
                false,
                hostNames.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toSet()),
                TrustedProxies.parse(""),
                ProxyProtocol.NODES_ONLY,
                new ServerTls(Optional.empty(), false),
                directory,
                token,
                HttpSettings.SESSION_TIME,
                new ServerResource.Identity(
                        "TernMQ", version, "application", broker, host, Instant.ofEpochMilli(startedMs)),
                List::of);
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return host + ":" + port;
    }

    SecretKeyFile keys() {
        return new SecretKeyFile(directory.resolve("access.key"));
    }
}
