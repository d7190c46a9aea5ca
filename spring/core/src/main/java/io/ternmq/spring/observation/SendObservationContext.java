package io.ternmq.spring.observation;

import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.SenderContext;
import io.ternmq.Message;
import io.ternmq.admin.TraceParent;
import java.util.Map;

/** The observation of a send. */
final class SendObservationContext extends SenderContext<Map<String, String>> {

    private final Map<String, String> properties;

    /** @param injected receives the properties that the tracer adds to the message */
    SendObservationContext(Message message, Map<String, String> injected) {
        super((carrier, name, value) -> injected.put(name, value), Kind.PRODUCER);
        setCarrier(injected);
        this.properties = message.properties();
    }

    /** Returns the message's properties from before the send. */
    Map<String, String> properties() {
        return properties;
    }

    /** Returns whether the message already has a trace context, and is sent outside any observation. */
    boolean isForwarded() {
        return getParentObservation() == null && properties.containsKey(TraceParent.PROPERTY);
    }
}
