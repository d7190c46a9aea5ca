package io.ternmq.client.wire;

import io.ternmq.Credentials;
import io.ternmq.Tls;
import java.util.Optional;

/**
 * The settings of all connections.
 *
 * @param credentials empty to send unsigned requests
 * @param tls empty for plaintext
 */
public record ConnectionSettings(
        int ioThreads, ConnectionLimits limits, Optional<Credentials> credentials, Optional<Tls> tls) {}
