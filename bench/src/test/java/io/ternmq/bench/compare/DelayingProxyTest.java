package io.ternmq.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

final class DelayingProxyTest {
    @Test
    void delaysBothDirectionsAndPassesOnTheEndOfTheStream() throws IOException {
        long delayNs = 50_000_000;
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (var listener = new ServerSocket(0, 0, loopback);
                var proxy = new DelayingProxy(0, listener.getLocalPort(), () -> delayNs);
                var client = new Socket(loopback, proxy.port());
                Socket server = listener.accept()) {
            long startNs = System.nanoTime();
            client.getOutputStream().write(new byte[] {1, 2, 3});
            client.shutdownOutput();
            server.getOutputStream().write(server.getInputStream().readAllBytes());
            server.shutdownOutput();

            assertThat(client.getInputStream().readAllBytes()).containsExactly(1, 2, 3);
            assertThat(System.nanoTime() - startNs).isGreaterThanOrEqualTo(2 * delayNs);
        }
    }
}
