package io.ternmq.spring.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.ReceivedMessage;
import io.ternmq.spring.TernListener;
import io.ternmq.spring.TernTemplate;
import io.ternmq.spring.listener.TernListenerRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;

/** An application without Spring Boot. */
class EnableTernMQTest {

    record Order(String id, int books) {}

    @Configuration
    @EnableTernMQ(address = "mem:", group = "shop")
    static class Shop {
        final List<Order> charged = new CopyOnWriteArrayList<>();

        @TernListener(topics = "orders")
        void charge(Order order) {
            charged.add(order);
        }

        @TernListener(topics = "prices", group = "pricing")
        int price(Order order) {
            return order.books() * 10;
        }
    }

    @Configuration
    @EnableTernMQ(address = "mem:", group = "shop")
    static class TwoTopicsInOneGroup {
        final List<String> handled = new CopyOnWriteArrayList<>();

        @TernListener(topics = "orders")
        void charge(String id) {
            handled.add("charged " + id);
        }

        @TernListener(topics = "payments")
        void book(String id) {
            handled.add("booked " + id);
        }
    }

    @Configuration
    @EnableTernMQ(address = "mem:", group = "shop.billing")
    static class DottedNames {
        final List<String> handled = new CopyOnWriteArrayList<>();

        @TernListener(topics = {"order.created", "order%2Epaid"})
        void book(ReceivedMessage order) {
            handled.add(order.topic() + " " + order.keys());
        }
    }

    @Test
    void namesMayHaveDotsAndKeysSpaces() {
        try (var context = new AnnotationConfigApplicationContext(DottedNames.class)) {
            context.getBean(TernTemplate.class).send("order.created", "order 42", "x");
            context.getBean(TernTemplate.class).send("order.paid", "order 43", "x");
            await().atMost(Duration.ofSeconds(25))
                    .untilAsserted(() -> assertThat(context.getBean(DottedNames.class).handled)
                            .containsExactlyInAnyOrder("order.created [order 42]", "order%2Epaid [order 43]"));
        }
    }

    @Test
    void anAnnotationBringsTheQueueATemplateAndListeners() {
        try (var context = new AnnotationConfigApplicationContext(Shop.class)) {
            TernTemplate template = context.getBean(TernTemplate.class);
            template.send("orders", new Order("42", 2));
            await().atMost(Duration.ofSeconds(25))
                    .untilAsserted(() ->
                            assertThat(context.getBean(Shop.class).charged).containsExactly(new Order("42", 2)));
            assertThat(template.request("prices", new Order("43", 3), Integer.class))
                    .isEqualTo(30);
            assertThat(context.getBean(TernListenerRegistry.class).listeners()).hasSize(2);
        }
    }

    @Test
    void listenersOnDifferentTopicsShareTheDefaultGroup() {
        try (var context = new AnnotationConfigApplicationContext(TwoTopicsInOneGroup.class)) {
            context.getBean(TernTemplate.class).send("orders", "1");
            context.getBean(TernTemplate.class).send("payments", "2");

            await().atMost(Duration.ofSeconds(25))
                    .untilAsserted(() -> assertThat(context.getBean(TwoTopicsInOneGroup.class).handled)
                            .containsExactlyInAnyOrder("charged 1", "booked 2"));
        }
    }
}
