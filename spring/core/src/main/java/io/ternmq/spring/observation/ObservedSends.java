package io.ternmq.spring.observation;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.ternmq.Message;
import io.ternmq.SendInterceptor;
import io.ternmq.SendReceipt;
import io.ternmq.admin.TraceParent;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Observes sends as {@code ternmq.send} and adds the trace context to messages. This should be the last interceptor.
 * Without a W3C tracer, it finds a send's observation by the identity of the Message object, which a later interceptor
 * could replace. Thread-safe.
 */
public final class ObservedSends implements SendInterceptor {

    private static final String NAME = "ternmq.send";

    private final ObservationRegistry registry;

    /** The in-flight sends, by traceparent or else by message. Keys are weak, as a later interceptor may drop them. */
    private final Map<Object, Observation> running = Collections.synchronizedMap(new WeakHashMap<>());

    /**
     * Creates the interceptor.
     *
     * @param registry receives the observations
     */
    public ObservedSends(ObservationRegistry registry) {
        this.registry = registry;
    }

    @Override
    public Message beforeSend(Message message) {
        if (registry.isNoop()) {
            return message;
        }
        Map<String, String> trace = new LinkedHashMap<>();
        Observation observation = Observation.createNotStarted(
                        NAME, () -> new SendObservationContext(message, trace), registry)
                .contextualName("send " + message.topic())
                .lowCardinalityKeyValues(Tags.of("send", message.topic()))
                .highCardinalityKeyValue(Tags.SEND_TYPE)
                .start();
        Message traced = message;
        for (Map.Entry<String, String> property : trace.entrySet()) {
            traced = traced.property(property.getKey(), property.getValue());
        }
        // The same Message may be sent by several threads at once, so each send needs a distinct instance.
        Message own = traced == message ? message.toTopic(message.topic()) : traced;
        String traceParent = trace.remove(TraceParent.PROPERTY); // the observation must not retain its weak key
        if (traceParent == null || running.putIfAbsent(traceParent, observation) != null) {
            running.put(own, observation);
        }
        return own;
    }

    @Override
    public void afterSend(Message message, @Nullable SendReceipt receipt, @Nullable Throwable failure) {
        Observation observation = running.remove(message);
        if (observation == null && !registry.isNoop()) {
            observation = running.remove(message.properties().get(TraceParent.PROPERTY));
        }
        if (observation == null) {
            return;
        }
        if (receipt != null) {
            observation.highCardinalityKeyValue(Tags.MESSAGE_ID, receipt.id());
        }
        if (failure != null) {
            observation.highCardinalityKeyValue(
                    Tags.ERROR_TYPE, failure.getClass().getName());
            observation.error(failure);
        }
        observation.stop();
    }
}
