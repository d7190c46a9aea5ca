package io.ternmq.spring.scenario;

import static io.opentelemetry.api.common.AttributeKey.stringKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.SendInterceptor;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.spring.TernDeadLetterHandler;
import io.ternmq.spring.TernListener;
import io.ternmq.spring.TernRetry;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** The spans that OpenTelemetry's SDK exports for listeners and bindings. Each test has its own topics. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TracingTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String TRACE = "0123456789abcdef0123456789abcdef";
    private static final String TRACE_PARENT = "00-" + TRACE + "-00000000000000a1-01";

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.ternmq.runtime.consume");
    private final List<ILoggingEvent> logged = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            event.prepareForDeferredProcessing();
            logged.add(event);
        }
    };
    private ConfigurableApplicationContext application;
    private InMemorySpanExporter exporter;
    private Producer producer;

    @SpringBootConfiguration
    @WithoutDatabase
    static class Traced {

        private final InMemorySpanExporter exporter = InMemorySpanExporter.create();

        @Bean
        SpanProcessor inMemory() {
            return SimpleSpanProcessor.create(exporter);
        }

        /** Sends the batches before their consumers start, so that each arrives whole. */
        @Bean
        InitializingBean backlog(TernMQ queue, ObservationRegistry observations) {
            return () -> {
                Producer producer = queue.producer().timeout(TIMEOUT).open();
                for (String topic : List.of("listener-batches", "binding-batches")) {
                    queue.admin().putTopic(topic, 1);
                    List<Message> batch =
                            Collections.nCopies(3, Message.to(topic).body("42"));
                    Observation.createNotStarted(topic, observations).observe(() -> producer.send(batch));
                }
            };
        }

        @TernListener(topics = "listener-batches", group = "packing", batch = "3", concurrency = "1")
        void pack(List<String> orders) {}

        @TernListener(topics = "payments", group = "billing", retry = @TernRetry(attempts = "2", delay = "10ms"))
        void charge(String payment) {
            throw new IllegalStateException("declined");
        }

        @TernDeadLetterHandler(groups = "billing")
        void refund(String payment) {}

        @Bean
        Consumer<List<byte[]>> collect() {
            return orders -> {};
        }

        @Bean
        Consumer<String> reject() {
            return order -> {
                throw new IllegalStateException("no stock");
            };
        }

        @Bean
        Function<String, String> imperative() {
            return order -> order + " packed";
        }

        @Bean
        Function<
                        Flux<org.springframework.messaging.Message<String>>,
                        Flux<org.springframework.messaging.Message<String>>>
                reactive() {
            return orders -> orders.publishOn(Schedulers.boundedElastic());
        }
    }

    @BeforeAll
    void start() {
        application = SpringApplication.run(
                Traced.class,
                "--ternmq.address=mem:",
                "--scenario.opentelemetry=true",
                "--management.tracing.sampling.probability=1",
                "--spring.main.web-application-type=none",
                "--spring.cloud.function.definition=collect;reject;imperative;reactive",
                "--spring.cloud.stream.ternmq.default.consumer.ack-mode=auto",
                "--spring.cloud.stream.bindings.collect-in-0.destination=binding-batches",
                "--spring.cloud.stream.bindings.collect-in-0.consumer.batch-mode=true",
                "--spring.cloud.stream.bindings.collect-in-0.group=collect",
                "--spring.cloud.stream.bindings.reject-in-0.group=reject",
                "--spring.cloud.stream.bindings.imperative-in-0.group=imperative",
                "--spring.cloud.stream.bindings.reactive-in-0.group=reactive");
        exporter = application.getBean(Traced.class).exporter;
        producer = application.getBean(TernMQ.class).producer().timeout(TIMEOUT).open();
        appender.start();
        logger.addAppender(appender);
    }

    @AfterAll
    void stop() {
        logger.detachAppender(appender);
        application.close();
    }

    private SendReceipt sendTraced(String topic) {
        return producer.send(Message.to(topic).body("42").property("traceparent", TRACE_PARENT));
    }

    @ParameterizedTest
    @ValueSource(strings = {"listener-batches", "binding-batches"})
    void aBatchLinksToTheSendOfEachMessage(String topic) {
        List<SpanData> sends = spans("send " + topic, 3);
        SpanData batch = span("process " + topic);

        assertThat(sends)
                .extracting(SpanData::getParentSpanId)
                .containsOnly(span(topic).getSpanId());
        assertThat(batch.getLinks()).zipSatisfy(sends, (link, send) -> {
            assertThat(link.getSpanContext().getTraceId()).isEqualTo(send.getTraceId());
            assertThat(link.getSpanContext().getSpanId()).isEqualTo(send.getSpanId());
            assertThat(link.getAttributes().get(stringKey("messaging.message.id")))
                    .isEqualTo(send.getAttributes().get(stringKey("messaging.message.id")));
        });
        assertThat(batch.getKind()).isEqualTo(SpanKind.CONSUMER);
        assertThat(batch.getAttributes().asMap())
                .containsEntry(stringKey("messaging.operation.type"), "process")
                .containsEntry(stringKey("messaging.batch.message_count"), "3");
    }

    @Test
    void retriesAndTheDeadLetterStayInTheTrace() {
        String id = sendTraced("payments").id();

        List<SpanData> calls = spans("process payments", 3);
        assertThat(calls)
                .extracting(SpanData::getParentSpanId)
                .containsOnly(span("send payments").getSpanId());
        assertThat(calls.get(0).getAttributes().get(stringKey("error.type")))
                .isEqualTo(IllegalStateException.class.getName());
        assertLoggedIn(calls.get(0), "Handler of group 'billing' failed");
        assertLoggedIn(calls.get(1), "Dead-lettering message " + id);
    }

    @Test
    void aFailedFunctionIsLoggedWithItsSpan() {
        sendTraced("reject-in-0");

        assertLoggedIn(span("process reject-in-0"), "Handler of group 'reject' failed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"imperative", "reactive"})
    void aFunctionsOutputStaysInTheTrace(String function) {
        sendTraced(function + "-in-0");

        assertThat(span("send " + function + "-out-0").getTraceId()).isEqualTo(TRACE);
    }

    @Test
    void aSendIsExportedAlthoughALaterInterceptorChangesItsMessage() {
        SendInterceptor tagging = new SendInterceptor() {
            @Override
            public Message beforeSend(Message message) {
                return message.tag("express");
            }
        };
        Producer tagged = application
                .getBean(TernMQ.class)
                .producer()
                .timeout(TIMEOUT)
                .intercept(tagging)
                .open();

        String id = tagged.send(Message.to("tagged").body("42")).id();

        assertThat(span("send tagged").getAttributes().get(stringKey("messaging.message.id")))
                .isEqualTo(id);
    }

    private void assertLoggedIn(SpanData span, String start) {
        ILoggingEvent line = logLine(start);
        assertThat(line.getFormattedMessage()).contains(", trace " + TRACE);
        assertThat(line.getMDCPropertyMap()).containsEntry("traceId", TRACE).containsEntry("spanId", span.getSpanId());
    }

    private List<SpanData> spans(String name, int count) {
        return await().atMost(TIMEOUT)
                .until(
                        () -> exporter.getFinishedSpanItems().stream()
                                .filter(span -> span.getName().equals(name))
                                .toList(),
                        spans -> spans.size() >= count);
    }

    private SpanData span(String name) {
        return spans(name, 1).get(0);
    }

    private ILoggingEvent logLine(String start) {
        return await().atMost(TIMEOUT)
                .until(
                        () -> logged.stream()
                                .filter(line -> line.getFormattedMessage().startsWith(start))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }
}
