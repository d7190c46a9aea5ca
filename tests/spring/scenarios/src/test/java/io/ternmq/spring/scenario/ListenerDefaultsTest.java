package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.spring.TernListener;
import io.ternmq.spring.boot.TernMQAutoConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** The settings in {@code ternmq.consumer} apply to every listener, whatever its kind. */
class ListenerDefaultsTest {

    @ImportAutoConfiguration(TernMQAutoConfiguration.class)
    static class Shop {
        private final List<String> prices = new CopyOnWriteArrayList<>();

        @TernListener(topics = "prices", group = "cache", broadcast = true, startAt = "earliest")
        void price(String price) {
            prices.add(price);
        }

        @TernListener(topics = "orders", id = "bill")
        void bill(String order) {}

        @TernListener(topics = "${shipped:parcels}, returns", id = "ship")
        void ship(String order) {}

        @TernListener(topics = "mails")
        void mail(String mail) {}

        @TernListener(topics = "jobs", group = "workers")
        void work(String job) {}

        @TernListener(topics = "jobs", group = "workers")
        void workToo(String job) {}
    }

    @Test
    void aBroadcastListenerOfACanaryReceivesEveryLane() {
        try (var application = start("--ternmq.consumer.lane=v2")) {
            TernMQ queue = application.getBean(TernMQ.class);
            queue.send(Message.to("prices").body("stable"));
            queue.send(Message.to("prices").lane("v2").body("canary"));

            await().atMost(Duration.ofSeconds(25))
                    .untilAsserted(() -> assertThat(application.getBean(Shop.class).prices)
                            .containsExactlyInAnyOrder("stable", "canary"));
        }
    }

    @Test
    void twoListenersOfOneTopicInTheDefaultGroupFailTheStart() {
        assertThatThrownBy(() -> start("--shipped=orders").close())
                .hasMessageContainingAll("bill", "ship", "'shop'", "a group of its own");
    }

    private static ConfigurableApplicationContext start(String setting) {
        return new SpringApplicationBuilder(Shop.class)
                .web(WebApplicationType.NONE)
                .run(
                        "--ternmq.address=mem:",
                        "--ternmq.producer.timeout=20s",
                        "--spring.application.name=shop",
                        setting);
    }
}
