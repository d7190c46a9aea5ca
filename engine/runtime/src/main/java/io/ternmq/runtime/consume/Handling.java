package io.ternmq.runtime.consume;

import io.ternmq.BatchHandler;
import io.ternmq.ConsumeInterceptor;
import io.ternmq.ReceivedMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.runtime.message.Converters;
import io.ternmq.runtime.message.Inheritance;
import io.ternmq.runtime.message.Received;
import java.util.ArrayList;
import java.util.List;

/**
 * Invokes handlers through the interceptors, and propagates the handled messages' context to messages they send.
 * Thread-safe.
 */
final class Handling {

    private final String group;
    private final List<ConsumeInterceptor> interceptors;
    private final Inheritance inheritance;
    private final Converters converters;

    @SuppressWarnings("ThreadLocalUsage") // per subscription, so that each detects only its own handlers
    private final ThreadLocal<Boolean> running = ThreadLocal.withInitial(() -> false);

    Handling(String group, List<ConsumeInterceptor> interceptors, Inheritance inheritance, Converters converters) {
        this.group = group;
        this.interceptors = interceptors;
        this.inheritance = inheritance;
        this.converters = converters;
    }

    void handle(BatchHandler handler, List<StoredMessage> stored) throws Exception {
        List<ReceivedMessage> messages = new ArrayList<>(stored.size());
        for (StoredMessage each : stored) {
            messages.add(new Received(each, converters));
        }
        inheritance.begin(messages);
        running.set(true);
        try {
            if (handler instanceof Responder responder) {
                responder.around(stored.get(0), () -> proceed(0, handler, messages));
            } else {
                proceed(0, handler, messages);
            }
        } finally {
            running.remove();
            inheritance.end();
        }
    }

    /** Returns whether the calling thread is running one of this subscription's handlers. */
    boolean isOnThisThread() {
        return running.get();
    }

    private void proceed(int next, BatchHandler handler, List<ReceivedMessage> messages) throws Exception {
        if (next == interceptors.size()) {
            handler.handle(messages);
        } else {
            interceptors.get(next).around(group, messages, () -> proceed(next + 1, handler, messages));
        }
    }
}
