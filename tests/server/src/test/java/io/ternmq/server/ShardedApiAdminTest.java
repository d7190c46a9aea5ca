package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Admin;
import io.ternmq.DeadLetterQueue;
import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.Partition;
import io.ternmq.ResetEffect;
import io.ternmq.Retry;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The public admin API on a server with several shards. */
class ShardedApiAdminTest {

    private static final int COUNT = 330;

    @Test
    void deletesATopicWhileOneOfTheAddressesIsDown(@TempDir Path folder) throws IOException {
        List<Integer> ports = NodePorts.find(2);
        try (var server = ServerFixture.start(
                        folder,
                        "broker.port=" + ports.get(0),
                        "grpc.enabled=false",
                        "mqtt.enabled=false",
                        "http.enabled=false");
                TernMQ mq = PatientClient.open("tern://" + server.address() + ",127.0.0.1:" + ports.get(1))) {
            mq.admin().putTopic("orders", 1);

            assertThat(mq.admin().deleteTopic("orders")).isTrue();

            assertThat(mq.admin().topic("orders")).isEmpty();
        }
    }

    @Test
    void coversAllShards(@TempDir Path folder) throws IOException {
        try (var server = ServerFixture.start(
                        folder,
                        "server.shards=2",
                        "broker.port=" + NodePorts.find(1).get(0),
                        "grpc.enabled=false",
                        "mqtt.enabled=false",
                        "http.enabled=false");
                TernMQ mq = PatientClient.open("tern://" + server.address())) {
            Admin admin = mq.admin();
            admin.putTopic("orders", 1);
            List<SendReceipt> receipts =
                    IntStream.range(0, COUNT)
                            .mapToObj(i -> mq.sendAsync(Message.to("orders").body("m" + i)))
                            .toList()
                            .stream()
                            .map(CompletableFuture::join)
                            .toList();
            assertThat(receipts.stream().map(SendReceipt::partition).distinct()).hasSize(2);
            assertThat(admin.messages("orders").browse(MessageSelection.ALL).map(each -> each.partition() + each.id()))
                    .containsExactlyInAnyOrderElementsOf(receipts.stream()
                            .map(each -> each.partition() + each.id())
                            .toList());

            mq.consumer("billing")
                    .on("orders", order -> {
                        throw new IllegalStateException("no stock");
                    })
                    .retry(Retry.classic().attempts(1))
                    .start();
            DeadLetterQueue dead = admin.deadLetters("billing");
            await().atMost(Duration.ofMinutes(1)).until(() -> dead.unresolved() == COUNT);
            assertThat(dead.retryAll())
                    .as("those that fail again meanwhile are left alone")
                    .isEqualTo(COUNT);
            await().atMost(Duration.ofMinutes(1)).until(() -> dead.unresolved() == COUNT);

            admin.configureGroup("audit", UnaryOperator.identity());
            assertThat(admin.previewReset("audit", "orders", Instant.MAX)).isEqualTo(new ResetEffect(0, COUNT));
            assertThat(admin.reset("audit", receipts.get(0).partition(), 5)).isEqualTo(new ResetEffect(0, 5));

            assertThat(dead.purge()).isEqualTo(2 * COUNT);
            assertThatThrownBy(() -> admin.previewReset("audit", new Partition("orders", "nowhere", 0), 0))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("nowhere");
        }
    }
}
