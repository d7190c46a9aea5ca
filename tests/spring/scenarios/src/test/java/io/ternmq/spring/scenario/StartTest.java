package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.BodyConverter;
import io.ternmq.spring.TernDeadLetterHandler;
import io.ternmq.spring.TernListener;
import io.ternmq.spring.boot.TernMQAutoConfiguration;
import io.ternmq.spring.boot.json.JsonAutoConfiguration;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;

/** What happens before an application runs. */
@ExtendWith(OutputCaptureExtension.class)
class StartTest {

    record Reminder(String text, @Nullable Instant due) {}

    @SpringBootConfiguration
    @ImportAutoConfiguration({TernMQAutoConfiguration.class, JsonAutoConfiguration.class})
    static class Small {

        @TernListener(topics = "orders", group = "small")
        void hear(String order) {}
    }

    /** One listener, whose attributes are properties with good defaults. */
    @SpringBootConfiguration
    @ImportAutoConfiguration(TernMQAutoConfiguration.class)
    static class Mistaken {

        @TernListener(
                topics = "${topic:orders}",
                group = "${group:small}",
                tags = "${tags:}",
                sql = "${sql:}",
                batch = "${batch:}",
                executor = "${executor:}",
                connection = "${connection:}",
                startAt = "${start:}")
        void hear(List<String> orders) {}

        @TernDeadLetterHandler
        void giveUp(String order) {}
    }

    @SpringBootConfiguration
    @ImportAutoConfiguration(TernMQAutoConfiguration.class)
    static class TwiceGivenUp extends Mistaken {

        @TernDeadLetterHandler(groups = "small")
        void giveUpToo(String order) {}
    }

    @SpringBootConfiguration
    @ImportAutoConfiguration(TernMQAutoConfiguration.class)
    @Import(Mistaken.class)
    static class GivenUpElsewhere {

        @TernDeadLetterHandler(groups = "small")
        void giveUpToo(String order) {}
    }

    private static ConfigurableApplicationContext start(String... settings) {
        return SpringApplication.run(Small.class, settings);
    }

    @Test
    void bodiesAreJsonWithAnUnconfiguredJackson() throws Exception {
        try (ConfigurableApplicationContext application =
                start("--ternmq.address=mem:", "--spring.main.web-application-type=none")) {
            BodyConverter converter = application.getBean(BodyConverter.class);
            byte[] json = converter.write(new Reminder("pay", Instant.EPOCH));
            assertThat(new String(json, StandardCharsets.UTF_8)).contains("\"1970-01-01T00:00:00Z\"");
            assertThat(converter.read("{\"text\":\"pay\",\"new\":1}".getBytes(StandardCharsets.UTF_8), Reminder.class))
                    .isEqualTo(new Reminder("pay", null));
        }
    }

    @Test
    void theEmbeddedEngineIsLoadedBesidesTheStart(CapturedOutput output) {
        try (ConfigurableApplicationContext application = start(
                "--ternmq.address=mem:",
                "--spring.main.web-application-type=none",
                "--logging.level.io.ternmq.spring.boot=debug")) {
            assertThat(application.isRunning()).isTrue();
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(output.toString().lines())
                            .anyMatch(line -> line.contains("ternmq-warm-up") && line.endsWith(" are loaded")));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "queue=kafka://localhost | address: 'kafka://localhost'",
                "queue=jdbc: | address: 'jdbc:' without a DataSource (expected: one, as spring-boot-starter-jdbc makes",
                "queue=jdbc: --ternmq.data-source=shop | data-source: 'shop' (expected: the name of a bean of type",
                "queue=${nowhere} | address: '${nowhere}'",
                "ternmq.settings.flusch=async | setting: 'flusch'",
                "ternmq.transactions=joined | ternmq.transactions: joined with the address 'mem:'",
                "ternmq.consumer.concurrency=0 | group 'small': concurrency: 0 (expected: 1 to 100000)"
            })
    void startupErrorsAreReportedInAFewLines(String settings, String expected, CapturedOutput output) {
        assertThatThrownBy(() ->
                        start(("--spring.main.web-application-type=none --ternmq.address=${queue:mem:} --" + settings)
                                .split(" ", -1)))
                .isInstanceOf(RuntimeException.class);
        assertThat(output.toString().lines().dropWhile(line -> !line.equals("Description:")))
                .anySatisfy(line -> assertThat(line).contains(expected));
    }

    @ParameterizedTest
    @ValueSource(classes = {TwiceGivenUp.class, GivenUpElsewhere.class})
    void deadLettersOfAGroupGoToOneMethod(Class<?> application) {
        assertThatThrownBy(() -> SpringApplication.run(
                        application, "--spring.main.web-application-type=none", "--ternmq.address=mem:"))
                .hasMessageContaining("the dead letters of 'small' already go to " + StartTest.class.getName());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "topic=or ders | topic: 'or ders' (expected: letters",
                "group=#{'g'.repeat(1018)} | group: a name of 1018 characters",
                "tags=paid, refunded | tags: 'paid, refunded' (expected: tags separated by",
                "sql=price >> 5 | filter: SQL92 expression: '>' at 8",
                "batch=5000 | batch: 5000 (expected: 1 to 1000)",
                "executor=pool | executor: 'pool' (expected: the name of a bean of type Executor)",
                "connection=audit | connection: 'audit' (expected: a queue, as ternmq.connections.audit.address makes",
                "start=#{nobody.knows} | EL1008E: Property or field 'nobody' cannot be found"
            })
    void aMistakeInAnAnnotationIsSaidWithItsListener(String setting, String expected, CapturedOutput output) {
        assertThatThrownBy(() -> SpringApplication.run(
                        Mistaken.class,
                        "--spring.main.web-application-type=none",
                        "--ternmq.address=mem:",
                        "--" + setting))
                .isInstanceOf(RuntimeException.class);
        assertThat(output.toString().lines().dropWhile(line -> !line.equals("Description:")))
                .anySatisfy(line -> assertThat(line).contains("hear").contains(expected));
    }
}
