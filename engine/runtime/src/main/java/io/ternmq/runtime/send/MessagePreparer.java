package io.ternmq.runtime.send;

import io.ternmq.Message;
import io.ternmq.SendInterceptor;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.runtime.message.ContextPropagation;
import io.ternmq.runtime.message.Converters;
import io.ternmq.runtime.message.MessageIds;
import org.jspecify.annotations.Nullable;

/** Prepares messages for sending: propagates context, runs interceptors, serialises the body and assigns an id. */
public final class MessagePreparer {

    private final ContextPropagation contextPropagation;
    private final Converters converters;
    private final MessageIds ids;

    public MessagePreparer(ContextPropagation contextPropagation, Converters converters, MessageIds ids) {
        this.contextPropagation = contextPropagation;
        this.converters = converters;
        this.ids = ids;
    }

    /**
     * Prepares a message. If an interceptor or converter throws, the interceptors that already saw the message are
     * notified.
     */
    public OutgoingMessage of(Message message, SendPlan plan) {
        return of(message, plan, null);
    }

    String nextId() {
        return ids.next();
    }

    /** @param reservedId used unless the message has an explicit id; null to generate one */
    OutgoingMessage of(Message message, SendPlan plan, @Nullable String reservedId) {
        Message ready = contextPropagation.propagate(message);
        if (plan.lane().isPresent() && ready.lane().isEmpty()) {
            ready = ready.lane(plan.lane().get());
        }
        int seen = 0;
        try {
            for (SendInterceptor interceptor : plan.interceptors()) {
                ready = interceptor.beforeSend(ready);
                seen++;
            }
            String id = ready.id().orElse(reservedId);
            return new OutgoingMessage(id != null ? id : ids.next(), ready, converters.write(ready.body()));
        } catch (RuntimeException e) { // from an interceptor or a converter
            new SendInterceptorChain(plan.interceptors().subList(0, seen)).afterSend(ready, null, e);
            throw e;
        }
    }
}
