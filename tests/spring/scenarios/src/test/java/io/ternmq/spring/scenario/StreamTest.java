package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.ReceivedMessage;
import io.ternmq.TernMQ;
import io.ternmq.TransactionChecker;
import io.ternmq.spring.Acknowledgement;
import io.ternmq.spring.TernHeaders;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.cloud.stream.function.StreamBridge;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Flux;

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

    @SpringBootConfiguration
    @WithoutDatabase
    static class Reactive {
        private final List<org.springframework.messaging.Message<String>> received = new CopyOnWriteArrayList<>();

        @Bean
        Consumer<Flux<org.springframework.messaging.Message<String>>> collectAll() {
            return messages -> messages.subscribe(received::add);
        }
    }

    @SpringBootConfiguration
    @WithoutDatabase
    static class Codes {
        @Bean
        Supplier<org.springframework.messaging.Message<String>> code() {
            return () -> MessageBuilder.withPayload("482913")
                    .setHeader("ternmq_expire_after", 600_000)
                    .build();
        }
    }

    @Test
    void aHeaderSetsTheTimeToLive() {
        try (ConfigurableApplicationContext application = SpringApplication.run(
                Codes.class,
                "--ternmq.address=mem:",
                "--spring.main.web-application-type=none",
                "--spring.cloud.function.definition=code",
                "--spring.cloud.stream.bindings.code-out-0.destination=codes")) {
            List<ReceivedMessage> codes = new CopyOnWriteArrayList<>();
            application
                    .getBean(TernMQ.class)
                    .consumer("sms")
                    .on("codes", codes::add)
                    .start();
            await().atMost(Duration.ofSeconds(25)).until(() -> !codes.isEmpty());
            assertThat(codes.get(0).expiresAt()).isPresent();
        }
    }

    private static ConfigurableApplicationContext startReactive(String ackMode) {
        return SpringApplication.run(
                Reactive.class,
                "--ternmq.address=mem:",
                "--spring.main.web-application-type=none",
                "--spring.cloud.function.definition=collectAll",
                "--spring.cloud.stream.bindings.collectAll-in-0.destination=orders",
                "--spring.cloud.stream.bindings.collectAll-in-0.group=collecting",
                "--spring.cloud.stream.bindings.collectAll-in-0.consumer.back-off-initial-interval=10",
                "--spring.cloud.stream.ternmq.bindings.collectAll-in-0.consumer.ack-mode=" + ackMode);
    }

    @Test
    void aReactiveFunctionDoesNotStartWithoutAnAckMode() {
        startReactive("auto").close();

        assertThatThrownBy(() -> startReactive("").close())
                .hasStackTraceContaining("collectAll-in-0.consumer.ack-mode: ''");
    }

    @SpringBootConfiguration
    @WithoutDatabase
    static class Bridging {
        @Bean
        TransactionChecker checker() {
            return message -> TransactionChecker.Decision.UNKNOWN;
        }
    }

    @Test
    void aRollbackDropsWhatTheBridgeHasSent() {
        try (var application = SpringApplication.run(
                Bridging.class, "--ternmq.address=mem:", "--spring.main.web-application-type=none")) {
            StreamBridge bridge = application.getBean(StreamBridge.class);
            TernMQ queue = application.getBean(TernMQ.class);
            queue.admin().putTopic("orders", 1);
            var transactions = new TransactionTemplate(
                    new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));

            transactions.executeWithoutResult(status -> {
                bridge.send("orders", "rolled back");
                status.setRollbackOnly();
            });
            transactions.executeWithoutResult(status -> bridge.send("orders", "placed"));

            try (var reader = queue.reader("orders").open()) {
                assertThat(reader.read(10, Duration.ofSeconds(25)))
                        .extracting(ReceivedMessage::text)
                        .containsExactly("placed");
            }
        }
    }

    @Test
    void anUnknownAckModeIsRejected() {
        assertThatThrownBy(() -> startReactive("batch").close())
                .hasStackTraceContaining("collectAll-in-0.consumer.ack-mode: 'batch'");
    }

    @Test
    void aReactiveFunctionDecidesEachMessagesOutcome() {
        try (ConfigurableApplicationContext application = startReactive("manual")) {
            TernMQ queue = application.getBean(TernMQ.class);
            var received = application.getBean(Reactive.class).received;
            queue.send(Message.to("orders").body("good"));
            next(received, "good").nack(Duration.ZERO);
            next(received, "good").ack();
            queue.send(Message.to("orders").body("bad"));
            next(received, "bad").deadLetter();

            await().atMost(Duration.ofSeconds(25))
                    .until(() -> queue.admin().deadLetters("collecting").unresolved() == 1);
        }
    }

    private static Acknowledgement next(List<org.springframework.messaging.Message<String>> received, String body) {
        await().atMost(Duration.ofSeconds(25)).until(() -> !received.isEmpty());
        var message = received.remove(0);
        assertThat(message.getPayload()).isEqualTo(body);
        return Objects.requireNonNull(message.getHeaders().get(TernHeaders.ACKNOWLEDGEMENT, Acknowledgement.class));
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
