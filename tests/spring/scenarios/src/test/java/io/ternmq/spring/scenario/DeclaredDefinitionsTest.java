package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.Admin;
import io.ternmq.Definitions;
import io.ternmq.Message;
import io.ternmq.Schedule;
import io.ternmq.TernMQ;
import io.ternmq.spring.boot.TernMQAutoConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** An application declares its topics and schedules, in code and in a file. */
class DeclaredDefinitionsTest {

    @TempDir
    Path folder;

    @SpringBootConfiguration
    @ImportAutoConfiguration(TernMQAutoConfiguration.class)
    static class Application {
        @Bean
        Definitions definitions(Environment environment) {
            Definitions topics = Definitions.EMPTY.topic("orders", 2).group("billing", "orders");
            return environment.containsProperty("reminders")
                    ? topics.topic("carts", 1)
                            .schedule(Schedule.every(
                                    "reminders",
                                    Duration.ofDays(1),
                                    Message.to("carts").body("remind")))
                    : topics;
        }
    }

    private ConfigurableApplicationContext start(String... arguments) {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties("ternmq.address=file:" + folder.resolve("queue"))
                .run(arguments);
    }

    @Test
    void aScheduleThatLeavesTheCodeIsRemovedAndItsTopicStays() throws IOException {
        Path file = Files.writeString(
                folder.resolve("more.yaml"), "topics: [{name: orders, totalPartitions: '${env:shop.partitions}'}]");
        try (var first = start(
                "--spring.application.name=shop",
                "--reminders=on",
                "--shop.partitions=3",
                "--ternmq.definitions.locations=" + file.toUri())) {
            Admin admin = first.getBean(TernMQ.class).admin();
            assertThat(admin.topic("orders").orElseThrow().partitions()).hasSize(3);
            assertThat(admin.schedules().get("reminders")).isPresent();
        }
        try (var second = start("--spring.application.name=shop")) {
            Admin admin = second.getBean(TernMQ.class).admin();
            assertThat(admin.schedules().list()).isEmpty();
            assertThat(admin.topics()).contains("orders", "carts");
        }
        assertThatThrownBy(() -> start("--spring.application.name=tracking")).hasMessageContaining("owned by shop");
    }
}
