package io.ternmq.spring.observation;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.ternmq.ConsumeInterceptor;
import io.ternmq.ReceivedMessage;
import java.util.List;

/**
 * Observes handlers as {@code ternmq.handle}. A single message continues the trace that it carries; a batch starts a
 * new trace, which {@link MessageTracingHandler} links to the messages. Thread-safe.
 */
public final class ObservedListeners implements ConsumeInterceptor {

    private static final String NAME = "ternmq.handle";

    private final ObservationRegistry registry;

    /**
     * Creates the interceptor.
     *
     * @param registry receives the observations
     */
    public ObservedListeners(ObservationRegistry registry) {
        this.registry = registry;
    }

    @Override
    public void around(String group, List<ReceivedMessage> messages, Next next) throws Exception {
        if (registry.isNoop()) {
            next.proceed();
            return;
        }
        ReceivedMessage first = messages.get(0);
        Observation observation = Observation.createNotStarted(NAME, () -> context(messages), registry)
                .contextualName("process " + first.topic())
                .lowCardinalityKeyValues(Tags.of("process", first.topic()))
                .lowCardinalityKeyValue(Tags.group(group))
                .highCardinalityKeyValue(Tags.PROCESS_TYPE);
        if (messages.size() == 1) {
            observation.highCardinalityKeyValue(Tags.MESSAGE_ID, first.id());
        } else {
            observation.highCardinalityKeyValue(Tags.BATCH_COUNT, Integer.toString(messages.size()));
        }
        observation.observeChecked(() -> {
            try {
                next.proceed();
            } catch (Exception | Error e) {
                observation.highCardinalityKeyValue(
                        Tags.ERROR_TYPE, e.getClass().getName());
                throw e;
            }
        });
    }

    private static Observation.Context context(List<ReceivedMessage> messages) {
        if (messages.size() > 1) {
            return new BatchObservationContext(messages);
        }
        ReceiverContext<ReceivedMessage> context =
                new ReceiverContext<>((message, name) -> message.property(name).orElse(null), Kind.CONSUMER);
        context.setCarrier(messages.get(0));
        return context;
    }
}
