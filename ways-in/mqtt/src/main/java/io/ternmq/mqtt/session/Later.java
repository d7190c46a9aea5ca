package io.ternmq.mqtt.session;

import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.request.Answer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A fire-and-forget callback that logs failures. A lost change is redone after the next start.
 *
 * @param what describes the change, for the log
 */
record Later<T>(String what) implements Answer<T> {
    private static final Logger LOG = LoggerFactory.getLogger(Later.class);

    @Override
    public void done(T result) {}

    @Override
    public void refused(RefusedException why) {
        LOG.warn("Failed to store {}: {}", what, why.detail());
    }

    @Override
    public void unknown(String detail) {
        LOG.warn("The outcome of storing {} is unknown: {}", what, detail);
    }
}
