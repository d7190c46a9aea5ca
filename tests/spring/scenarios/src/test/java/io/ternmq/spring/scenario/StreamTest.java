package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.ReceivedMessage;
import io.ternmq.TernMQ;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** A function of Spring Cloud Stream between two topics. */
class StreamTest {

    @SpringBootConfiguration
    @WithoutDatabase
    static class Doubling {

        private final List<String> failed = new CopyOnWriteArrayList<>();

        @Bean
        Function<Order, Order> twice() {
            return order -> {
                if (order.id().equals("bad") && failed.size() < 2) {
                    failed.add(order.id());
                    throw new IllegalStateException("not yet");
                }
                return new Order(order.id(), order.books() * 2);
            };
        }
    }

    @Test
    void aFunctionIsBoundToTopics() {
        try (ConfigurableApplicationContext application = SpringApplication.run(
                Doubling.class,
                "--ternmq.address=mem:",
                "--spring.main.web-application-type=none",
                "--spring.cloud.function.definition=twice",
                "--spring.cloud.stream.bindings.twice-in-0.destination=orders",
                "--spring.cloud.stream.bindings.twice-in-0.group=doubling",
                "--spring.cloud.stream.bindings.twice-in-0.consumer.back-off-initial-interval=10",
                "--spring.cloud.stream.bindings.twice-out-0.destination=doubled")) {
            TernMQ queue = application.getBean(TernMQ.class);
            queue.send(Message.to("orders").key("k").body(new Order("1", 2)));
            queue.send(Message.to("orders").body(new Order("bad", 3)));
            List<Order> doubled = new CopyOnWriteArrayList<>();
            try (var reader = queue.reader("doubled").open()) {
                await().atMost(Duration.ofSeconds(25)).untilAsserted(() -> {
                    for (ReceivedMessage message : reader.read(10, Duration.ofMillis(100))) {
                        doubled.add(message.as(Order.class));
                    }
                    assertThat(doubled).containsExactlyInAnyOrder(new Order("1", 4), new Order("bad", 6));
                });
            }
        }
    }
}
