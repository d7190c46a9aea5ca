package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.spring.Acknowledgement;
import io.ternmq.spring.TernListener;
import io.ternmq.spring.boot.TernMQAutoConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** A listener declares its group's fair keys. */
class FairListenerTest {
    @ImportAutoConfiguration(TernMQAutoConfiguration.class)
    static class Renderer {
        private final Map<String, Acknowledgement> running = new ConcurrentHashMap<>();

        @TernListener(topics = "pages", group = "render", fairBy = "${header:tenant}", concurrencyPerKey = "${limit:1}")
        void render(String page, Acknowledgement acknowledgement) {
            running.put(page, acknowledgement);
        }

        @TernListener(topics = "pages", group = "render", fairBy = "${other:}", autoStartup = "false")
        void renderToo(String page) {}
    }

    @Test
    void aKeyAtItsLimitWaitsWhileAnotherIsHandled() {
        try (var application = start("--ternmq.settings.partitions=1")) {
            Map<String, Acknowledgement> running = application.getBean(Renderer.class).running;
            for (String page : List.of("a1", "a2", "b1")) {
                application
                        .getBean(TernMQ.class)
                        .send(Message.to("pages")
                                .property("tenant", page.substring(0, 1))
                                .body(page));
            }
            await().atMost(Duration.ofSeconds(25))
                    .untilAsserted(() -> assertThat(running).containsOnlyKeys("a1", "b1"));
            running.remove("a1").ack();
            await().atMost(Duration.ofSeconds(25))
                    .untilAsserted(() -> assertThat(running).containsOnlyKeys("a2", "b1"));
            running.values().forEach(Acknowledgement::ack);
        }
    }

    @ParameterizedTest
    @CsvSource({"--header=, without fairBy", "--limit=-1, fair.concurrency", "--other=region, fair keys that differ"})
    void aWrongDeclarationFailsTheStart(String setting, String error) {
        assertThatThrownBy(() -> start(setting).close()).hasStackTraceContaining(error);
    }

    private static ConfigurableApplicationContext start(String setting) {
        return new SpringApplicationBuilder(Renderer.class)
                .web(WebApplicationType.NONE)
                .run("--ternmq.address=mem:", setting);
    }
}
