package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.TernMQ;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Collects the bodies that a consumer of one topic receives. */
final class Delivered {

    static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final List<String> texts = new CopyOnWriteArrayList<>();

    Delivered(TernMQ mq, String topic) {
        mq.consumer("g-" + topic)
                .on(topic, message -> texts.add(message.text()))
                .start();
    }

    void awaitCount(int count) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(10))
                .untilAsserted(() -> assertThat(texts).hasSize(count));
    }

    void awaitAll(String... expected) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(10))
                .untilAsserted(() -> assertThat(texts).contains(expected));
    }

    List<String> texts() {
        return texts;
    }
}
