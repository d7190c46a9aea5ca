package io.ternmq.spring.observation;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.SenderContext;
import io.ternmq.Message;
import io.ternmq.SendInterceptor;
import io.ternmq.SendReceipt;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Observes sends as {@code ternmq.send} and adds the trace context to messages. This must be the last interceptor. It
 * finds a send's observation by the identity of the Message object, which a later interceptor could replace.
 * Thread-safe.
 */
public final class ObservedSends implements SendInterceptor {

    private static final String NAME = "ternmq.send";

    private final ObservationRegistry registry;

    /** The in-flight sends. Keys are weak, in case a later interceptor replaces a message. */
    private final Map<Message, Observation> running = Collections.synchronizedMap(new WeakHashMap<>());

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
        SenderContext<Map<String, String>> context =
                new SenderContext<>((carrier, name, value) -> trace.put(name, value), Kind.PRODUCER);
        context.setCarrier(trace);
        Observation observation = Observation.createNotStarted(NAME, () -> context, registry)
                .contextualName("send " + message.topic())
                .lowCardinalityKeyValues(Tags.of("send", message.topic()))
                .start();
        Message traced = message;
        for (Map.Entry<String, String> property : trace.entrySet()) {
            traced = traced.property(property.getKey(), property.getValue());
        }
        // The same Message may be sent by several threads at once, so each send needs a distinct instance.
        Message own = traced == message ? message.toTopic(message.topic()) : traced;
        running.put(own, observation);
        return own;
    }

    @Override
    public void afterSend(Message message, @Nullable SendReceipt receipt, @Nullable Throwable failure) {
        Observation observation = running.remove(message);
        if (observation == null) {
            return;
        }
        if (receipt != null) {
            observation.highCardinalityKeyValue(Tags.MESSAGE_ID, receipt.id());
        }
        if (failure != null) {
            observation.error(failure);
        }
        observation.stop();
    }
}
