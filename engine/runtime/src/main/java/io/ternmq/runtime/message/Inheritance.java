package io.ternmq.runtime.message;

import io.ternmq.Message;
import io.ternmq.ReceivedMessage;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Propagates the lane and the trace context from the messages being handled to messages sent on the handler's thread.
 * A value is propagated only if all handled messages share it and the new message has none.
 */
public final class Inheritance {

    /** The W3C Trace Context header. */
    static final String TRACE_PARENT = "traceparent";

    private static final String TRACE_STATE = "tracestate";

    // per instance, so that context neither leaks between instances nor outlives one
    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<@Nullable List<ReceivedMessage>> handled = new ThreadLocal<>();

    /** Sets the messages (at least one) that the current thread is handling. */
    public void begin(List<ReceivedMessage> messages) {
        handled.set(messages);
    }

    public void end() {
        handled.remove();
    }

    public Message inherited(Message message) {
        List<ReceivedMessage> parents = handled.get();
        if (parents == null) {
            return message;
        }
        Message heir = message;
        if (message.lane().isEmpty()) {
            Optional<String> lane = common(parents, ReceivedMessage::lane);
            heir = lane.isPresent() ? heir.lane(lane.get()) : heir;
        }
        if (!message.properties().containsKey(TRACE_PARENT)) {
            Optional<String> parent = common(parents, each -> each.property(TRACE_PARENT));
            heir = parent.isPresent() ? traced(heir, parents, parent.get()) : heir;
        }
        return heir;
    }

    private static Message traced(Message message, List<ReceivedMessage> parents, String traceParent) {
        Message traced = message.property(TRACE_PARENT, traceParent);
        Optional<String> state = common(parents, each -> each.property(TRACE_STATE));
        return state.isPresent() && !message.properties().containsKey(TRACE_STATE)
                ? traced.property(TRACE_STATE, state.get())
                : traced;
    }

    private static Optional<String> common(
            List<ReceivedMessage> messages, Function<ReceivedMessage, Optional<String>> mark) {
        Optional<String> first = mark.apply(messages.get(0)).filter(text -> !text.isEmpty());
        return first.isPresent()
                        && messages.stream().allMatch(each -> mark.apply(each).equals(first))
                ? first
                : Optional.empty();
    }
}
