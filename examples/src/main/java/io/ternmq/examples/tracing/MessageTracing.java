package io.ternmq.examples.tracing;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import io.ternmq.ConsumeInterceptor;
import io.ternmq.Message;
import io.ternmq.ReceivedMessage;
import io.ternmq.SendInterceptor;
import io.ternmq.SendReceipt;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * Interceptors that follow OpenTelemetry's messaging conventions. Copy this class into your application. It needs the
 * W3C Trace Context propagator. Thread-safe.
 */
public final class MessageTracing {

    private static final String TRACE_PARENT = "traceparent";
    private static final AttributeKey<String> MESSAGE_ID = AttributeKey.stringKey("messaging.message.id");

    private final Tracer tracer;
    private final TextMapPropagator propagator;

    public MessageTracing(OpenTelemetry openTelemetry) {
        this.tracer = openTelemetry.getTracer("io.ternmq");
        this.propagator = openTelemetry.getPropagators().getTextMapPropagator();
    }

    /** Returns an interceptor that creates a span for each sent message, and adds its context to the message. */
    public SendInterceptor sends() {
        return new Sends();
    }

    /** Returns an interceptor that creates a span for each handler call. Add it before other interceptors. */
    public ConsumeInterceptor handlers() {
        return this::process;
    }

    private final class Sends implements SendInterceptor {

        /** By traceparent, because a send can end on another thread, and with a copy of the message. */
        private final Map<String, Span> running = new ConcurrentHashMap<>();

        @Override
        public Message beforeSend(Message message) {
            Context parent = Span.current().getSpanContext().isValid()
                    ? Context.current()
                    : extract(Context.current(), message.properties());
            Span span = span("send", message.topic(), SpanKind.PRODUCER)
                    .setParent(parent)
                    .startSpan();
            Map<String, String> injected = new HashMap<>();
            propagator.inject(parent.with(span), injected, (carrier, name, value) -> injected.put(name, value));
            if (span.isRecording()) {
                String traceParent = injected.get(TRACE_PARENT);
                if (traceParent == null) {
                    throw new IllegalStateException(
                            "propagated fields: " + propagator.fields() + " (expected: traceparent)");
                }
                running.put(traceParent, span);
            }
            return message.withProperties(injected);
        }

        @Override
        public void afterSend(Message message, @Nullable SendReceipt receipt, @Nullable Throwable failure) {
            Span span = running.remove(message.properties().getOrDefault(TRACE_PARENT, ""));
            if (span == null) {
                return;
            }
            if (receipt != null) {
                span.setAttribute(MESSAGE_ID, receipt.id());
            }
            if (failure != null) {
                recordFailure(span, failure);
            }
            span.end();
        }
    }

    @SuppressWarnings("try") // the resources are only opened and closed
    private void process(String group, List<ReceivedMessage> messages, ConsumeInterceptor.Next next) throws Exception {
        Context context = startProcessing(group, messages);
        Span span = Span.fromContext(context);
        try (Scope scope = context.makeCurrent();
                var traceId = MDC.putCloseable("trace_id", span.getSpanContext().getTraceId());
                var spanId = MDC.putCloseable("span_id", span.getSpanContext().getSpanId())) {
            next.proceed();
        } catch (Exception | Error e) {
            recordFailure(span, e);
            throw e;
        } finally {
            span.end();
        }
    }

    private Context startProcessing(String group, List<ReceivedMessage> messages) {
        ReceivedMessage first = messages.get(0);
        SpanBuilder span =
                span("process", first.topic(), SpanKind.CONSUMER).setAttribute("messaging.consumer.group.name", group);
        Context parent = Context.root();
        if (messages.size() == 1) {
            parent = extract(parent, first.properties());
            span.setAttribute(MESSAGE_ID, first.id());
        } else {
            span.setAttribute("messaging.batch.message_count", messages.size());
        }
        for (ReceivedMessage message : messages) {
            SpanContext sender = Span.fromContext(extract(Context.root(), message.properties()))
                    .getSpanContext();
            if (sender.isValid()) {
                span.addLink(sender, Attributes.of(MESSAGE_ID, message.id()));
            }
        }
        return parent.with(span.setParent(parent).startSpan());
    }

    private SpanBuilder span(String operation, String topic, SpanKind kind) {
        return tracer.spanBuilder(operation + " " + topic)
                .setSpanKind(kind)
                .setAttribute("messaging.system", "ternmq")
                .setAttribute("messaging.operation.name", operation)
                .setAttribute("messaging.operation.type", operation)
                .setAttribute("messaging.destination.name", topic);
    }

    private static void recordFailure(Span span, Throwable failure) {
        span.recordException(failure)
                .setStatus(StatusCode.ERROR)
                .setAttribute("error.type", failure.getClass().getName());
    }

    private Context extract(Context context, Map<String, String> properties) {
        return propagator.extract(context, properties, new PropertyGetter());
    }

    private static final class PropertyGetter implements TextMapGetter<Map<String, String>> {

        @Override
        @SuppressWarnings("deprecation") // older versions of OpenTelemetry require it
        public Iterable<String> keys(Map<String, String> properties) {
            return properties.keySet();
        }

        @Override
        public @Nullable String get(@Nullable Map<String, String> properties, String name) {
            return properties == null ? null : properties.get(name);
        }
    }
}
