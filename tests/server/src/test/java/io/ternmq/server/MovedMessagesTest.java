package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.Transaction;
import io.ternmq.TransactionChecker.Decision;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Freeing a segment moves its live messages to the end of the log. */
@Tag("slow")
@SuppressWarnings("try") // the server is only held
class MovedMessagesTest {
    private final AtomicLong aheadMs = new AtomicLong();
    private int port;
    private HttpApi api;

    @TempDir
    private Path data;

    @Test
    void plainAndTransactionalMessagesKeepTheirOffsetIds() throws Exception {
        try (TernServer server = start()) {
            api.text("PUT", "topics/orders", "{\"partitions\": 1}");
            try (TernMQ mq = TernMQ.at("tern://127.0.0.1:" + port)
                            .transactions("shop", prepared -> Decision.UNKNOWN)
                            .open();
                    Transaction paid = mq.prepare(Message.to("orders").body("paid"))) {
                mq.send(Message.to("orders").body("placed"));
                paid.commit();
            }
            List<String> ids = await().until(this::listedIds, listed -> listed.size() == 2);

            freeFirstSegment();

            assertThat(listedIds()).isEqualTo(ids);
            assertThat(api.json("POST", "groups/billing/take?topic=orders&count=2&wait=30s", "")
                            .findValuesAsText("offsetId"))
                    .containsExactlyInAnyOrderElementsOf(ids);
            for (String id : ids) {
                assertThat(api.get("topics/orders/messages/" + id).findValuesAsText("offsetId"))
                        .containsExactly(id);
            }
        }
    }

    private List<String> listedIds() throws Exception {
        return api.get("topics/orders/messages").findValuesAsText("offsetId");
    }

    private void freeFirstSegment() throws Exception {
        Path first = data.resolve("shard-0/log/%020d.log".formatted(0));
        assertThat(first).exists();
        api.text("PUT", "topics/clicks", "{\"partitions\": 1, \"attributes\": {\"retention.time\": \"1s\"}}");
        await().atMost(Duration.ofMinutes(3)).pollInSameThread().until(() -> {
            aheadMs.addAndGet(5_000);
            api.text("POST", "topics/clicks/messages", "{\"body\": \"" + "x".repeat(30_000) + "\"}");
            return !Files.exists(first);
        });
    }

    private TernServer start() throws IOException {
        port = NodePorts.find(1).get(0);
        api = new HttpApi(port - 3, "");
        return TernServer.start(
                ServerFixture.settings(
                        data,
                        "broker.port=" + port,
                        "http.port=" + (port - 3),
                        "mqtt.enabled=false",
                        "grpc.enabled=false",
                        "kafka.enabled=false",
                        "backup.grace=0s",
                        "log.segment-size=64KiB"),
                () -> SystemEpochClock.INSTANCE.time() + aheadMs.get(),
                () -> SystemNanoClock.INSTANCE.nanoTime() + TimeUnit.MILLISECONDS.toNanos(aheadMs.get()));
    }
}
