package io.ternmq.http.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.message.HostAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TrustedProxiesTest {
    private static final HostAddress PEER = HostAddress.of(new byte[] {10, 0, 0, 1}, 4000);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "192.0.2.7 | 192.0.2.7:0",
                "198.51.100.1, 192.0.2.7 | 192.0.2.7:0",
                "192.0.2.7, 10.9.9.9, fd00::1 | 192.0.2.7:0",
                "10.1.1.1, 10.9.9.9 | 10.1.1.1:0",
                "192.0.2.7:51000 | 192.0.2.7:0",
                "[2001:db8::1]:51000 | [2001:db8:0:0:0:0:0:1]:0",
                "192.0.2.7, unknown | 10.0.0.1:4000",
                "'' | 10.0.0.1:4000"
            })
    void theClientIsTheLastUntrustedAddress(String header, String client) {
        assertThat(TrustedProxies.parse("10.0.0.0/8, fd00::/8").client(PEER, List.of(header)))
                .hasToString(client);
    }

    @ParameterizedTest
    @ValueSource(strings = {"proxy.example", "10.0.0.0/33", "10.0.0.1,", "10.0.0", "::1/129", "*"})
    void onlyAddressesAndRangesAreValid(String text) {
        assertThat(TrustedProxies.isValid(text)).isFalse();
    }
}
