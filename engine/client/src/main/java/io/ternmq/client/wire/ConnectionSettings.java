package io.ternmq.client.wire;

import io.ternmq.Credentials;
import io.ternmq.Tls;
import io.ternmq.client.oauth.BearerToken;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings of all connections.
 *
 * @param credentials empty to send unsigned requests
 * @param tls empty for plaintext
 * @param requestTimeout the configured request timeout, which also sets how long a server may stay silent
 * @param tokens if present, requests carry a bearer token, and the credentials are not used
 */
public record ConnectionSettings(
        int ioThreads,
        ConnectionLimits limits,
        Optional<Credentials> credentials,
        Optional<Tls> tls,
        Duration requestTimeout,
        Optional<BearerToken.Source> tokens) {

    public static final Duration REQUEST_TIMEOUT_DEFAULT = Duration.ofSeconds(3);

    public ConnectionSettings(
            int ioThreads, ConnectionLimits limits, Optional<Credentials> credentials, Optional<Tls> tls) {
        this(ioThreads, limits, credentials, tls, REQUEST_TIMEOUT_DEFAULT);
    }

    public ConnectionSettings(
            int ioThreads,
            ConnectionLimits limits,
            Optional<Credentials> credentials,
            Optional<Tls> tls,
            Duration requestTimeout) {
        this(ioThreads, limits, credentials, tls, requestTimeout, Optional.empty());
    }
}
