package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.Reader;
import io.ternmq.SendReceipt;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Direct pulls get record batches. The gateway of an external address needs full ones, which it rewrites. */
class ExternalReadTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int COUNT = 200;

    @Test
    void batchedSendsAreReadAlikeDirectlyAndThroughOneAddress(@TempDir Path data) throws Exception {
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
                TernMQ outside = open(external);
                TernMQ inside = open(server.address())) {
            outside.admin().putTopic("events", 1);
            var producer = outside.producer().timeout(PATIENCE).open();
            List<CompletableFuture<SendReceipt>> sent = IntStream.range(0, COUNT)
                    .mapToObj(i -> producer.sendAsync(Message.to("events").body("m" + i)))
                    .toList();
            List<SendReceipt> receipts =
                    sent.stream().map(CompletableFuture::join).toList();

            assertThat(readAll(outside)).containsExactlyInAnyOrderElementsOf(receipts);
            assertThat(readAll(inside)).containsExactlyInAnyOrderElementsOf(receipts);
        }
    }

    private static TernMQ open(String address) {
        return PatientClient.open("tern://" + address);
    }

    private static List<SendReceipt> readAll(TernMQ mq) {
        List<SendReceipt> read = new ArrayList<>();
        try (Reader reader = mq.reader("events").startAt(StartAt.EARLIEST).open()) {
            await().atMost(PATIENCE).pollInSameThread().until(() -> {
                reader.read(COUNT, Duration.ofSeconds(1))
                        .forEach(each -> read.add(
                                new SendReceipt(each.id(), each.partition(), each.offset(), Optional.empty())));
                return read.size() >= COUNT;
            });
        }
        return read;
    }
}
