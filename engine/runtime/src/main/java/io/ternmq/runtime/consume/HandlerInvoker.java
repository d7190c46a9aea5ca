package io.ternmq.runtime.consume;

import io.ternmq.BatchHandler;
import io.ternmq.ConsumeInterceptor;
import io.ternmq.PartlyHandledException;
import io.ternmq.ReceivedMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.runtime.message.ContextPropagation;
import io.ternmq.runtime.message.Converters;
import io.ternmq.runtime.message.EngineReceivedMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * Invokes handlers through the interceptors, and propagates the handled messages' context to messages they send.
 * Thread-safe.
 */
final class HandlerInvoker {

    private final String group;
    private final List<ConsumeInterceptor> interceptors;
    private final ContextPropagation contextPropagation;
    private final Converters converters;
    private final @Nullable HandlerTimeout timeout;
    private final FailureLog failureLog;
    private final Executor executor;
    private final FailureMdc failureMdc = new FailureMdc();

    @SuppressWarnings("ThreadLocalUsage") // per subscription, so that each detects only its own handlers
    private final ThreadLocal<boolean[]> running = ThreadLocal.withInitial(() -> new boolean[1]);

    HandlerInvoker(
            String group,
            List<ConsumeInterceptor> interceptors,
            ContextPropagation contextPropagation,
            Converters converters,
            @Nullable HandlerTimeout timeout,
            FailureLog failureLog,
            Executor executor) {
        this.executor = executor;
        this.failureLog = failureLog;
        this.timeout = timeout;
        this.group = group;
        this.interceptors = interceptors;
        this.contextPropagation = contextPropagation;
        this.converters = converters;
    }

    /** @param onTimeout see {@link HandlerTimeout#run} */
    void handle(BatchHandler handler, List<StoredMessage> stored, Runnable onTimeout) throws Exception {
        if (timeout == null) {
            invoke(handler, stored);
        } else {
            timeout.run(() -> invoke(handler, stored), onTimeout);
        }
    }

    private void invoke(BatchHandler handler, List<StoredMessage> stored) throws Exception {
        List<ReceivedMessage> messages = new ArrayList<>(stored.size());
        for (int i = 0; i < stored.size(); i++) {
            messages.add(new EngineReceivedMessage(stored.get(i), converters, group));
        }
        if (!interceptors.isEmpty()) {
            failureMdc.reset();
        }
        ContextPropagation.Handling handling = contextPropagation.begin(messages);
        // a mutable holder, because ThreadLocal.set() costs more than a fast handler
        boolean[] isRunning = running.get();
        isRunning[0] = true;
        try {
            if (handler instanceof Responder responder) {
                responder.around(stored.get(0), failureMdc, failureLog, () -> proceed(0, handler, messages));
            } else {
                proceed(0, handler, messages);
            }
        } catch (PartlyHandledException e) {
            if (stored.stream().noneMatch(message -> e.failureOf(message.id()).isPresent())) {
                throw new IllegalStateException("the failure names none of the handler's messages", e);
            }
            throw e;
        } finally {
            isRunning[0] = false;
            handling.end();
        }
    }

    /**
     * Clears the interrupt that a failed call has left, so that this thread can make another. Returns false instead if the
     * interrupt may come from the executor's shutdown.
     */
    boolean tryClearInterrupt() {
        if (executor instanceof ExecutorService service && service.isShutdown()) {
            return false;
        }
        var _ = Thread.interrupted();
        return true;
    }

    FailureLog failureLog() {
        return failureLog;
    }

    /** Runs an action with the MDC in which this thread's last call of {@link #handle} failed. */
    void withFailureMdc(Runnable action) {
        failureMdc.run(action);
    }

    /** Returns whether the calling thread is running one of this subscription's handlers. */
    boolean isInHandler() {
        return running.get()[0];
    }

    private void proceed(int next, BatchHandler handler, List<ReceivedMessage> messages) throws Exception {
        if (next == interceptors.size()) {
            handler.handle(messages);
        } else {
            interceptors.get(next).around(group, messages, () -> {
                try {
                    proceed(next + 1, handler, messages);
                } catch (Throwable failure) {
                    failureMdc.capture();
                    throw failure;
                }
            });
        }
    }
}
