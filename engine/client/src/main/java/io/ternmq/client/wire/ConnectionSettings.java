package io.ternmq.client.wire;

import io.ternmq.Credentials;
import io.ternmq.Tls;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings of all connections.
 *
 * @param credentials empty to send unsigned requests
 * @param tls empty for plaintext
 * @param requestTimeout the configured request timeout, which also sets how long a server may stay silent
 */
public record ConnectionSettings(
        int ioThreads,
        ConnectionLimits limits,
        Optional<Credentials> credentials,
        Optional<Tls> tls,
        Duration requestTimeout) {

    public static final Duration REQUEST_TIMEOUT_DEFAULT = Duration.ofSeconds(3);

    public ConnectionSettings(
            int ioThreads, ConnectionLimits limits, Optional<Credentials> credentials, Optional<Tls> tls) {
        this(ioThreads, limits, credentials, tls, REQUEST_TIMEOUT_DEFAULT);
    }
}
