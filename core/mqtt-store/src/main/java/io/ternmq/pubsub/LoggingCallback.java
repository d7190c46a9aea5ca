package io.ternmq.pubsub;

import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A fire-and-forget callback that logs failures. A lost change is redone after the next start.
 *
 * @param description describes the change, for the log
 */
public record LoggingCallback<T>(String description) implements Callback<T> {
    private static final Logger LOG = LoggerFactory.getLogger(LoggingCallback.class);

    @Override
    public void onSuccess(T result) {}

    @Override
    public void onRejected(RejectedException rejection) {
        LOG.warn("Failed to store {}: {}", description, rejection.detail());
    }

    @Override
    public void onUnknown(String detail) {
        LOG.warn("The outcome of storing {} is unknown: {}", description, detail);
    }
}
