package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.Receiver;
import io.ternmq.TernMQ;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExternalLeaseTest {
    private static final Duration LEASE = Duration.ofMinutes(1);

    @Test
    void leasesOfEveryShardAreExtendedAndNackedThroughOneAddress(@TempDir Path data) throws Exception {
        int port = NodePorts.find(1).get(0);
        String external = "127.0.0.1:" + (port + 2);
        try (var server = ServerFixture.start(
                        data,
                        "server.shards=2",
                        "broker.port=" + port,
                        "grpc.enabled=false",
                        "mqtt.enabled=false",
                        "access=off",
                        "external.address=" + external);
                TernMQ mq = PatientClient.open("tern://" + external)) {
            assertThat(server.address()).isNotEqualTo(external);
            mq.admin().putTopic("jobs", 1);
            var producer = mq.producer().timeout(LEASE).open();
            producer.send(Message.to("jobs").body("a"));
            producer.send(Message.to("jobs").body("b"));
            try (Receiver receiver = mq.receiver("workers", "jobs").open()) {
                List<Lease> first = receiveTwo(receiver);
                assertThat(first)
                        .extracting(lease -> lease.message().partition().broker())
                        .doesNotHaveDuplicates();
                for (Lease lease : first) {
                    lease.extend(LEASE.multipliedBy(2));
                    lease.nack(Duration.ZERO);
                }

                assertThat(receiveTwo(receiver))
                        .allMatch(lease -> lease.message().attempt() == 2);
            }
        }
    }

    private static List<Lease> receiveTwo(Receiver receiver) {
        List<Lease> leases = new ArrayList<>();
        await().atMost(LEASE).until(() -> {
            leases.addAll(receiver.receive(2, LEASE, Duration.ofSeconds(1)));
            return leases.size() == 2;
        });
        return leases;
    }
}
