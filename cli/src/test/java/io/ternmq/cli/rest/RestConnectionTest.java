package io.ternmq.cli.rest;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.UnavailableException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestConnectionTest {

    /** With TLS, the handshake times out; without it, the request does. */
    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void aTimeoutNamesTheOptionThatExtendsIt(String scheme) throws IOException {
        try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String url = scheme + "://127.0.0.1:" + silent.getLocalPort();
            var connection = new RestConnection(url, "", Optional.empty(), Optional.empty(), Duration.ofMillis(200));

            assertThatThrownBy(() -> connection.get("/login"))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContainingAll(url, "within 200 ms", "--timeout")
                    .hasMessageNotContaining("Exception");
        }
    }
}
