package io.ternmq.cluster.runtime;

import static org.awaitility.Awaitility.await;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.protocol.net.HostResolver;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AddressMonitorTest {
    private static final NodeAddress MEMBER = new NodeAddress("mq-1", 10_911);

    private volatile String address = "127.0.0.2";
    private final HostResolver names = new HostResolver(host -> InetAddress.getAllByName(address), 60_000);
    private final AddressMonitor monitor = new AddressMonitor(names);

    @AfterEach
    void close() {
        names.close();
    }

    @Test
    void aFollowerKeepsUpWithTheAddressOfAMemberThatItNeverCalls() {
        monitor.check(List.of(MEMBER));
        awaitAddress();

        address = "127.0.0.3";
        for (int i = 0; i < AddressMonitor.ROUNDS_PER_LOOKUP; i++) {
            monitor.check(List.of(MEMBER));
        }

        awaitAddress();
    }

    private void awaitAddress() {
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(1))
                .until(() -> names.known(MEMBER.host()).equals(List.of(InetAddress.getByName(address))));
    }
}
