package io.ternmq.spring.observation;

import io.micrometer.observation.Observation;
import io.micrometer.tracing.Link;
import io.micrometer.tracing.Span;
import io.micrometer.tracing.TraceContext;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.handler.TracingObservationHandler;
import io.micrometer.tracing.propagation.Propagator;
import io.ternmq.ReceivedMessage;
import io.ternmq.admin.TraceParent;
import java.util.Map;
import java.util.Optional;

/**
 * Creates the spans for which Micrometer's handlers would lose the trace. A batch links to each of its messages. A
 * message that is sent without a current span stays in the trace that it carries.
 *
 * <p>Register it before the other tracing handlers, in the same first-matching group. Requires Micrometer Tracing.
 * Thread-safe.
 */
public final class MessageTracingHandler implements TracingObservationHandler<Observation.Context> {

    /** OpenTelemetry's default limit. Brave has none. */
    private static final int LINK_COUNT_MAX = 128;

    private final Tracer tracer;
    private final Propagator propagator;

    /**
     * Creates the handler.
     *
     * @param tracer creates the spans
     * @param propagator reads and writes the trace context of sent messages
     */
    public MessageTracingHandler(Tracer tracer, Propagator propagator) {
        this.tracer = tracer;
        this.propagator = propagator;
    }

    @Override
    public boolean supportsContext(Observation.Context context) {
        return context instanceof BatchObservationContext
                || (context instanceof SendObservationContext send && send.isForwarded());
    }

    @Override
    public void onStart(Observation.Context context) {
        Span span = context instanceof BatchObservationContext batch
                ? startBatch(batch)
                : startSend((SendObservationContext) context);
        getTracingContext(context).setSpan(span);
    }

    private Span startBatch(BatchObservationContext batch) {
        Span.Builder span = tracer.spanBuilder().kind(Span.Kind.CONSUMER);
        batch.messages().stream()
                .map(this::link)
                .flatMap(Optional::stream)
                .limit(LINK_COUNT_MAX)
                .forEach(span::addLink);
        return span.start();
    }

    /** Parses the property, because the propagator can only start a child of the context that it reads. */
    private Optional<Link> link(ReceivedMessage message) {
        return TraceParent.of(message.properties()).map(parent -> {
            TraceContext sender = tracer.traceContextBuilder()
                    .traceId(parent.traceId())
                    .spanId(parent.spanId())
                    .sampled(parent.isSampled())
                    .build();
            return new Link(sender, Map.of(Tags.MESSAGE_ID, message.id()));
        });
    }

    private Span startSend(SendObservationContext send) {
        Span.Builder builder =
                tracer.currentSpan() == null ? propagator.extract(send.properties(), Map::get) : tracer.spanBuilder();
        Span span = builder.kind(Span.Kind.PRODUCER).start();
        propagator.inject(span.context(), send.getCarrier(), send.getSetter()::set);
        return span;
    }

    @Override
    public void onStop(Observation.Context context) {
        Span span = getRequiredSpan(context).name(getSpanName(context));
        tagSpan(context, span);
        endSpan(context, span);
    }

    @Override
    public Tracer getTracer() {
        return tracer;
    }
}
