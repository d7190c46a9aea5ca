package io.ternmq.examples.tracing;

import static io.opentelemetry.api.common.AttributeKey.longKey;
import static io.opentelemetry.api.common.AttributeKey.stringKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.ternmq.ConsumerBuilder;
import io.ternmq.Filter;
import io.ternmq.Message;
import io.ternmq.PartlyHandledException;
import io.ternmq.Producer;
import io.ternmq.ReceivedMessage;
import io.ternmq.Retry;
import io.ternmq.SendReceipt;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/** The OpenTelemetry interceptors of docs/operate/tracing.md, and the trace ids in TernMQ's logs. */
class MessageTracingTest {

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
    private final InMemorySpanExporter exporter = InMemorySpanExporter.create();
    private final OpenTelemetrySdk sdk = OpenTelemetrySdk.builder()
            .setTracerProvider(SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(exporter))
                    .build())
            .setPropagators(ContextPropagators.create(W3CTraceContextPropagator.getInstance()))
            .build();
    private final TernMQ queue = open("mem:", sdk);
    private final Producer producer = queue.producer().timeout(TIMEOUT).open();

    private static TernMQ open(String address, OpenTelemetry openTelemetry) {
        MessageTracing tracing = new MessageTracing(openTelemetry);
        TernMQ mq = TernMQ.at(address)
                .intercept(tracing.sends())
                .intercept(tracing.handlers())
                .open();
        mq.admin().putTopic("orders", 1);
        return mq;
    }

    @BeforeEach
    void captureLogs() {
        appender.start();
        logger.addAppender(appender);
    }

    @AfterEach
    void close() {
        logger.detachAppender(appender);
        queue.close();
        sdk.close();
    }

    private static Message order() {
        return Message.to("orders").body("42").property("traceparent", TRACE_PARENT);
    }

    private static String reject(ReceivedMessage order) {
        throw new IllegalStateException("no stock for " + order.text());
    }

    @Test
    void aTraceContinuesThroughAHandlerToItsSends() {
        queue.consumer("packing")
                .on("orders", order -> producer.send(Message.to("parcels").body("42")))
                .start();
        SendReceipt receipt = producer.sendAsync(order()).join();

        SpanData process = span("process orders");
        assertThat(process.getTraceId()).isEqualTo(TRACE);
        assertThat(process.getKind()).isEqualTo(SpanKind.CONSUMER);
        assertThat(process.getParentSpanId()).isEqualTo(span("send orders").getSpanId());
        assertThat(process.getAttributes().get(stringKey("messaging.message.id")))
                .isEqualTo(receipt.id());
        assertThat(span("send parcels").getParentSpanId()).isEqualTo(process.getSpanId());
    }

    @Test
    void aBatchLinksToTheSendOfEachMessage() throws Exception {
        Span checkout = sdk.getTracer("shop").spanBuilder("checkout").startSpan();
        Message order = order();
        List<SendReceipt> receipts = Context.root()
                .with(checkout)
                .wrap(() -> producer.send(List.of(order, order, order)))
                .call();
        queue.consumer("packing")
                .concurrency(1)
                .onBatch("orders", Filter.all(), 3, orders -> {})
                .start();

        List<SpanData> sends = spans("send orders", 3);
        assertThat(sends).extracting(SpanData::getParentSpanContext).containsOnly(checkout.getSpanContext());
        SpanData batch = span("process orders");
        assertThat(batch.getAttributes().get(longKey("messaging.batch.message_count")))
                .isEqualTo(3);
        assertThat(batch.getLinks())
                .map(link -> link.getSpanContext().getSpanId())
                .isEqualTo(sends.stream().map(SpanData::getSpanId).toList());
        assertThat(batch.getLinks())
                .map(link -> link.getAttributes().get(stringKey("messaging.message.id")))
                .isEqualTo(receipts.stream().map(SendReceipt::id).toList());
    }

    @Test
    void aFailedSendEndsItsSpanWithAnError() {
        assertThatThrownBy(() -> producer.send(order().property("KEYS", "reserved")))
                .isInstanceOf(TernMQException.class);

        assertThat(span("send orders").getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
    }

    @Test
    void aMissingPropagatorIsReported() {
        try (OpenTelemetrySdk bare = OpenTelemetrySdk.builder()
                .setTracerProvider(sdk.getSdkTracerProvider())
                .setPropagators(ContextPropagators.noop())
                .build()) {
            assertThatThrownBy(() -> new MessageTracing(bare).sends().beforeSend(order()))
                    .hasMessage("propagated fields: [] (expected: traceparent)");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"shared", "ordered", "broadcast"})
    void aFailureIsLoggedWithItsSpan(String mode) {
        ConsumerBuilder consumer =
                queue.consumer("packing").startAt(StartAt.EARLIEST).on("orders", MessageTracingTest::reject);
        switch (mode) {
            case "ordered" -> consumer.ordered();
            case "broadcast" -> consumer.broadcast();
            default -> {}
        }
        producer.send(order());
        consumer.start();

        assertLoggedIn(span("process orders"), "Handler of group 'packing' failed");
    }

    @Test
    void aFailedRequestIsLoggedWithItsSpan() {
        queue.consumer("packing").answer("orders", MessageTracingTest::reject).start();

        assertThatThrownBy(() -> queue.request(order(), TIMEOUT)).hasMessageContaining("no stock");

        assertLoggedIn(span("process orders"), "Handler of group 'packing' failed for request");
    }

    @Test
    void aDeadLetterIsLoggedWithTheSpanOfItsLastAttempt() throws Exception {
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try {
            var subscription = queue.consumer("packing")
                    .executor(thread)
                    .retry(Retry.every(Duration.ofMillis(10)).attempts(2))
                    .on("orders", MessageTracingTest::reject)
                    .start();
            producer.send(order());

            assertLoggedIn(spans("process orders", 2).get(1), "Dead-lettering");
            subscription.close();
            assertThat(thread.submit(MDC::getCopyOfContextMap).get()).isNullOrEmpty();
        } finally {
            thread.shutdown();
        }
    }

    @Test
    void aBatchFailureNamesTheTraceOfTheFailedMessage() {
        producer.send(Message.to("orders").body("of another trace"));
        String id = producer.send(order()).id();
        queue.consumer("packing")
                .concurrency(1)
                .onBatch("orders", Filter.all(), 2, orders -> {
                    throw new PartlyHandledException(Map.of(id, new IllegalStateException("no stock")));
                })
                .start();

        assertLoggedIn(span("process orders"), "Handler of group 'packing' failed for message " + id);
    }

    @Test
    void aConsumerWithoutATracerLogsTheSendersTrace() {
        try (TernMQ untraced = TernMQ.open("mem:")) {
            untraced.producer().timeout(TIMEOUT).open().send(order());
            untraced.consumer("packing")
                    .on("orders", MessageTracingTest::reject)
                    .start();

            assertThat(logLine("Handler of group 'packing' failed").getFormattedMessage())
                    .contains(", trace " + TRACE);
        }
    }

    private void assertLoggedIn(SpanData span, String start) {
        ILoggingEvent line = logLine(start);
        assertThat(line.getFormattedMessage()).contains(", trace " + TRACE);
        assertThat(line.getMDCPropertyMap())
                .isEqualTo(Map.of("trace_id", span.getTraceId(), "span_id", span.getSpanId()));
        assertThat(span.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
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
