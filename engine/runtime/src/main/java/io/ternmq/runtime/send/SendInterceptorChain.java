package io.ternmq.runtime.send;

import io.ternmq.Message;
import io.ternmq.SendInterceptor;
import io.ternmq.SendReceipt;
import io.ternmq.engine.OutgoingMessage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the outcome of every kind of send to the interceptors. Thread-safe. */
final class SendInterceptorChain {

    private static final Logger LOG = LoggerFactory.getLogger(SendInterceptorChain.class);

    private final List<SendInterceptor> interceptors;

    SendInterceptorChain(List<SendInterceptor> interceptors) {
        this.interceptors = interceptors;
    }

    @FunctionalInterface
    interface Receipts<T> {

        /** Returns the receipt of the n-th message, or null if this kind of send has none. */
        @Nullable
        SendReceipt of(T result, int index);
    }

    /** Runs a blocking send on the caller's thread. */
    <T> T await(Supplier<T> send, List<OutgoingMessage> messages, Receipts<T> receipts) {
        T result;
        try {
            result = send.get();
        } catch (RuntimeException e) {
            afterSend(messages, e);
            throw e;
        }
        afterSend(messages, result, receipts);
        return result;
    }

    /** Returns a future that completes like the send, after the interceptors have run. */
    <T> CompletableFuture<T> observe(CompletableFuture<T> sent, List<OutgoingMessage> messages, Receipts<T> receipts) {
        return interceptors.isEmpty()
                ? sent
                : sent.whenComplete((result, failure) -> onComplete(messages, result, failure, receipts));
    }

    CompletableFuture<SendReceipt> observe(CompletableFuture<SendReceipt> sent, OutgoingMessage message) {
        return interceptors.isEmpty() ? sent : observe(sent, List.of(message), (receipt, index) -> receipt);
    }

    /** Reports a one-way send: inline if it is already complete, otherwise on the executor. */
    <T> void observe(
            CompletableFuture<T> sent, List<OutgoingMessage> messages, Receipts<T> receipts, Executor executor) {
        if (!interceptors.isEmpty()) {
            Executor target = sent.isDone() ? Runnable::run : executor;
            CompletableFuture<T> _ = sent.whenCompleteAsync(
                    (result, failure) -> onComplete(messages, result, failure, receipts), target);
        }
    }

    private <T> void onComplete(
            List<OutgoingMessage> messages, @Nullable T result, @Nullable Throwable failure, Receipts<T> receipts) {
        if (result == null) {
            afterSend(messages, failure);
        } else {
            afterSend(messages, result, receipts);
        }
    }

    private <T> void afterSend(List<OutgoingMessage> messages, T result, Receipts<T> receipts) {
        if (!interceptors.isEmpty()) {
            for (int i = 0; i < messages.size(); i++) {
                afterSend(messages.get(i).message(), receipts.of(result, i), null);
            }
        }
    }

    /** Reports that the messages failed or that their outcome is unknown. */
    void afterSend(List<OutgoingMessage> messages, @Nullable Throwable failure) {
        messages.forEach(message -> afterSend(message.message(), null, failure));
    }

    void afterSend(Message message, @Nullable SendReceipt receipt, @Nullable Throwable failure) {
        for (SendInterceptor interceptor : interceptors) {
            try {
                interceptor.afterSend(message, receipt, failure);
            } catch (RuntimeException e) {
                LOG.warn(
                        "An interceptor threw when given the result of a send to '{}'; the send is unaffected",
                        message.topic(),
                        e);
            }
        }
    }
}
