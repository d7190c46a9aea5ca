package io.ternmq.runtime.message;

import io.ternmq.Message;
import io.ternmq.ReceivedMessage;
import io.ternmq.admin.TraceParent;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Propagates the canary lane and the trace context from the messages being handled to messages sent on the handler's
 * thread. A value is propagated only if all handled messages have the same value and the new message does not set its
 * own.
 */
public final class ContextPropagation {

    static final String TRACE_PARENT = TraceParent.PROPERTY;

    private static final String TRACE_STATE = "tracestate";

    // Not static, so that context neither leaks between TernMQ instances nor outlives its instance. The holder is
    // reused, because setting a thread-local costs more than a fast handler.
    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<Handling> handled = ThreadLocal.withInitial(Handling::new);

    /** What one thread is handling. */
    public static final class Handling {
        private @Nullable List<ReceivedMessage> messages;

        private Handling() {}

        public void end() {
            messages = null;
        }
    }

    /** Spares a pure producer the thread-local. Not volatile: a thread needs to see only its own write. */
    private boolean isUsed;

    /** Sets the messages (at least one) that the current thread is handling. */
    public Handling begin(List<ReceivedMessage> messages) {
        if (!isUsed) {
            isUsed = true;
        }
        Handling handling = handled.get();
        handling.messages = messages;
        return handling;
    }

    public Message propagate(Message message) {
        List<ReceivedMessage> parents = isUsed ? handled.get().messages : null;
        if (parents == null) {
            return message;
        }
        Message child = message;
        if (message.lane().isEmpty()) {
            Optional<String> lane = common(parents, ReceivedMessage::lane);
            child = lane.isPresent() ? child.lane(lane.get()) : child;
        }
        if (!message.properties().containsKey(TRACE_PARENT)) {
            Optional<String> parent = common(parents, each -> each.property(TRACE_PARENT));
            child = parent.isPresent() ? traced(child, parents, parent.get()) : child;
        }
        return child;
    }

    private static Message traced(Message message, List<ReceivedMessage> parents, String traceParent) {
        Message traced = message.property(TRACE_PARENT, traceParent);
        Optional<String> state = common(parents, each -> each.property(TRACE_STATE));
        return state.isPresent() && !message.properties().containsKey(TRACE_STATE)
                ? traced.property(TRACE_STATE, state.get())
                : traced;
    }

    private static Optional<String> common(
            List<ReceivedMessage> messages, Function<ReceivedMessage, Optional<String>> getter) {
        Optional<String> first = getter.apply(messages.get(0)).filter(text -> !text.isEmpty());
        return first.isPresent()
                        && messages.stream().allMatch(each -> getter.apply(each).equals(first))
                ? first
                : Optional.empty();
    }
}
