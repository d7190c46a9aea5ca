package io.ternmq.runtime.consume;

import io.ternmq.engine.StoredMessage;
import java.util.concurrent.CompletableFuture;

/** The failures of a broadcast consumer, which logs a failed message and continues. Thread-safe. */
record BroadcastFailures(String group, FailureLog log) implements ReadFailurePolicy {

    @Override
    public Verdict failed(StoredMessage message, Throwable failure, boolean isOrdered) {
        if (!(failure instanceof MessageExpiredException)) {
            log.warn(
                    failure,
                    "Handler of group '{}' failed for message {}; broadcast messages are not retried",
                    group,
                    message);
        }
        return new SendBack(CompletableFuture::allOf);
    }

    @Override
    public boolean mayGiveUp(StoredMessage message, Throwable failure) {
        return true;
    }
}
