package io.ternmq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.BackOff;
import org.springframework.kafka.annotation.DltHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.core.KafkaTemplate;

/** Spring Boot applications that know only Kafka. */
class SpringKafkaTest {
    static {
        System.setProperty("org.springframework.boot.logging.LoggingSystem", "none");
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Payments {
        final Queue<String> seen = new ConcurrentLinkedQueue<>();

        @RetryableTopic(attempts = "3", backOff = @BackOff(delay = 100, multiplier = 2))
        @KafkaListener(topics = "payments", groupId = "payments")
        public void charge(ConsumerRecord<String, String> payment) {
            seen.add(payment.topic() + " " + payment.value());
            if (payment.value().equals("declined")) {
                throw new IllegalStateException(payment.value());
            }
        }

        @DltHandler
        public void giveUp(ConsumerRecord<String, String> payment) {
            seen.add(payment.topic() + " " + payment.value());
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Orders {
        final Queue<ConsumerRecord<String, String>> received = new ConcurrentLinkedQueue<>();

        @Bean
        NewTopic orders() {
            return TopicBuilder.name("orders").partitions(6).replicas(3).build();
        }

        @KafkaListener(topics = "orders", groupId = "shipping")
        public void ship(ConsumerRecord<String, String> order) {
            received.add(order);
        }
    }

    @Test
    void aFailingRecordPassesThroughTheRetryTopicsToTheDeadLetterTopic() {
        try (var application = start(Payments.class, KafkaServers.address())) {
            template(application).send("payments", "declined").join();
            template(application).send("payments", "accepted").join();

            Waiting.soon()
                    .untilAsserted(() -> assertThat(application.getBean(Payments.class).seen)
                            .containsExactlyInAnyOrder(
                                    "payments declined",
                                    "payments accepted",
                                    "payments-retry-100 declined",
                                    "payments-retry-200 declined",
                                    "payments-dlt declined"));
        }
    }

    @Test
    @Tag("soak")
    void noRecordIsLostOrDuplicatedWhenTheLeaderIsKilled() throws Exception {
        List<ServerProcess> nodes = ServerProcess.startCluster(3, Map.of());
        String address = nodes.stream().map(ServerProcess::kafkaAddress).collect(Collectors.joining(","));
        try (var application = start(Orders.class, address)) {
            Queue<ConsumerRecord<String, String>> received = application.getBean(Orders.class).received;
            List<CompletableFuture<?>> sends = new ArrayList<>();
            sendUntil(application, sends, () -> received.size() >= 500);

            ServerProcess leader = nodes.get(Leadership.leader(nodes));
            CompletableFuture<Void> killed = CompletableFuture.runAsync(leader::kill);
            sendUntil(application, sends, killed::isDone);
            int sentBeforeFailover = sends.size();
            sendUntil(application, sends, () -> received.size() >= sentBeforeFailover + 500);
            sends.forEach(CompletableFuture::join);

            List<String> all =
                    IntStream.range(0, sends.size()).mapToObj(Integer::toString).toList();
            List<ConsumerRecord<String, String>> stored = new KafkaClients(address).readAll("orders");
            assertThat(stored.stream()
                            .map(ConsumerRecord::value)
                            .sorted(Comparator.comparing(Integer::valueOf))
                            .toList())
                    .isEqualTo(all);
            stored.stream()
                    .collect(Collectors.groupingBy(
                            ConsumerRecord::key,
                            Collectors.mapping(order -> Integer.valueOf(order.value()), Collectors.toList())))
                    .values()
                    .forEach(ofOneKey -> assertThat(ofOneKey).isSorted());
            Waiting.soon()
                    .until(() -> received.stream()
                                    .map(ConsumerRecord::value)
                                    .distinct()
                                    .count()
                            == all.size());
            assertThat(received.size()).as("deliveries").isEqualTo(all.size());
        } finally {
            nodes.forEach(ServerProcess::close);
        }
    }

    /** Does not wait for acknowledgements, so that batches are in flight at the kill. */
    private static void sendUntil(
            ConfigurableApplicationContext application, List<CompletableFuture<?>> sends, BooleanSupplier isDone) {
        Waiting.within(Duration.ofMinutes(2))
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(5))
                .until(() -> {
                    for (int i = 0; i < 3; i++) {
                        sends.add(template(application)
                                .send("orders", "customer-" + sends.size() % 20, Integer.toString(sends.size())));
                    }
                    return isDone.getAsBoolean();
                });
    }

    private static ConfigurableApplicationContext start(Class<?> application, String address) {
        return new SpringApplicationBuilder(application)
                .properties(
                        "spring.kafka.bootstrap-servers=" + address,
                        "spring.kafka.consumer.auto-offset-reset=earliest",
                        "spring.main.banner-mode=off")
                .run();
    }

    @SuppressWarnings("unchecked")
    private static KafkaTemplate<String, String> template(ConfigurableApplicationContext application) {
        return application.getBean(KafkaTemplate.class);
    }
}
