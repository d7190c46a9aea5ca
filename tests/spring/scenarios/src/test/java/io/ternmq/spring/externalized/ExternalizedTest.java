package io.ternmq.spring.externalized;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.Reader;
import io.ternmq.ReceivedMessage;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.modulith.events.Externalized;
import org.springframework.transaction.support.TransactionTemplate;

/** The forms of Spring Modulith's {@code @Externalized}. Outside the other scenarios' package, which they scan for events. */
class ExternalizedTest {

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Application {}

    @Externalized
    public record Bare(String id) {}

    @Externalized("${topics.paid}::#{id()}")
    public record Paid(String id) {}

    @Externalized("#{'region-' + id()}")
    public record Routed(String id) {}

    private static DatabaseServer database;

    /** Runs outside the assertions, which would turn a missing PostgreSQL from a skip into a failure. */
    @BeforeAll
    static void startDatabase() {
        database = DatabaseServer.shared(DatabaseKind.POSTGRESQL);
    }

    private static ConfigurableApplicationContext start(String setting) {
        return SpringApplication.run(
                Application.class,
                "--spring.main.web-application-type=none",
                "--spring.datasource.url=" + database.url(),
                "--spring.modulith.events.jdbc.schema-initialization.enabled=true",
                "--ternmq.address=mem:",
                "--" + setting);
    }

    private static ReceivedMessage first(TernMQ queue, String topic) {
        queue.admin().putTopic(topic, 8);
        try (Reader reader = queue.reader(topic).open()) {
            return reader.read(1, Duration.ofSeconds(20)).get(0);
        }
    }

    @Test
    void eventsReachTheirTopicsBareWithPlaceholdersAndByExpression() {
        try (ConfigurableApplicationContext application = start("topics.paid=payments")) {
            application
                    .getBean(TransactionTemplate.class)
                    .executeWithoutResult(status -> Stream.of(new Bare("1"), new Paid("2"), new Routed("eu"))
                            .forEach(application::publishEvent));
            TernMQ queue = application.getBean(TernMQ.class);

            assertThat(first(queue, "ExternalizedTest-Bare").as(Bare.class)).isEqualTo(new Bare("1"));
            assertThat(first(queue, "payments").key()).hasValue("2");
            assertThat(first(queue, "region-eu").key()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"topics.other=x, topics.paid", "topics.paid=pay ments, topic: 'pay ments'"})
    void aTargetThatCannotWorkFailsAtStartup(String setting, String expected) {
        assertThatThrownBy(() -> start(setting)).hasMessageContainingAll("ExternalizedTest$Paid", expected);
    }
}
