package io.ternmq.spring.observation;

import io.micrometer.observation.Observation;
import io.ternmq.ReceivedMessage;
import java.util.List;

/** The observation of a handler that is given several messages. */
final class BatchObservationContext extends Observation.Context {

    private final List<ReceivedMessage> messages;

    BatchObservationContext(List<ReceivedMessage> messages) {
        this.messages = messages;
    }

    List<ReceivedMessage> messages() {
        return messages;
    }
}
