package io.ternmq.runtime.consume;

import io.ternmq.BatchHandler;
import io.ternmq.ConsumeInterceptor;
import io.ternmq.ReceivedMessage;
import io.ternmq.RequestHandler;
import io.ternmq.RetryLaterException;
import io.ternmq.TernMQException;
import io.ternmq.engine.Engine;
import io.ternmq.engine.RequestState;
import io.ternmq.engine.StoredMessage;
import io.ternmq.runtime.message.Awaiting;
import io.ternmq.runtime.message.Converters;
import io.ternmq.runtime.message.EngineReceivedMessage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link RequestHandler} and returns its result or its failure to the caller. Thread-safe. */
record Responder(Engine engine, Converters converters, String group, RequestHandler handler) implements BatchHandler {

    private static final Logger LOG = LoggerFactory.getLogger(Responder.class);

    /**
     * Runs the interceptor chain for a request and returns any failure to the caller. This method wraps the
     * interceptors. They therefore see a handler's failure, and their own failures also reach the caller.
     *
     * @param chain the interceptors, ending in {@link #handle}
     */
    void around(StoredMessage message, FailureMdc failureMdc, FailureLog failureLog, ConsumeInterceptor.Next chain)
            throws Exception {
        RequestState state = engine.requestState(message);
        if (state == RequestState.EXPIRED) {
            LOG.warn(
                    "Group '{}' dropped request {}: sent at {}, its timeout has passed",
                    group,
                    message,
                    message.sentAt());
            return;
        }
        try {
            chain.proceed();
        } catch (RetryLaterException | InterruptedException e) {
            throw e;
        } catch (Exception | Error e) {
            if (state != RequestState.PENDING) {
                throw e;
            }
            failureMdc.run(() -> failureLog.warn(
                    e,
                    "Handler of group '{}' failed for request {}; returning the failure to the caller",
                    group,
                    message));
            await(message, engine.replyFailure(message, FailureText.of("group '" + group + "'", e)));
        }
    }

    @Override
    public void handle(List<ReceivedMessage> messages) throws Exception {
        EngineReceivedMessage request = (EngineReceivedMessage) messages.get(0);
        Object response = handler.answer(request);
        if (engine.requestState(request.stored()) != RequestState.NOT_A_REQUEST) {
            await(request.stored(), engine.reply(request.stored(), converters.write(response)));
        }
    }

    /**
     * Waits until the response is sent. A failed delivery is only logged: the handler's work is done, so the handler
     * must not run again.
     */
    private static void await(StoredMessage request, CompletableFuture<Void> response) {
        try {
            Awaiting.get(response);
        } catch (TernMQException e) {
            LOG.warn("The response to request {} was not delivered: {}", request, e.getMessage());
        }
    }
}
