package io.ternmq.bench.throughput;

import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.TernMQ;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Fills a topic before its consumers start. */
final class TopicFill {
    private static final int SENDS_IN_FLIGHT = 8_192;

    private TopicFill() {}

    static void send(TernMQ mq, int count, Supplier<Message> messages) {
        List<CompletableFuture<?>> sends = new ArrayList<>();
        Producer producer = mq.producer()
                .timeout(Duration.ofSeconds(ThroughputClient.TIMEOUT_S))
                .open();
        for (int sent = 1; sent <= count; sent++) {
            sends.add(producer.sendAsync(messages.get()));
            if (sent % SENDS_IN_FLIGHT == 0 || sent == count) {
                sends.forEach(CompletableFuture::join);
                sends.clear();
            }
        }
    }
}
