package io.ternmq.spring;

import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports, once for each cause, that a crash can lose a template's messages although the application has not accepted
 * that risk. Only warns, because existing applications rely on these sends. Thread-safe.
 */
final class LossWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(LossWarnings.class);

    private final AtomicBoolean warnsOfDefaultMode;
    private final AtomicBoolean warnsOfCallback;

    private LossWarnings(boolean warnsOfDefaultMode, boolean warnsOfCallback) {
        this.warnsOfDefaultMode = new AtomicBoolean(warnsOfDefaultMode);
        this.warnsOfCallback = new AtomicBoolean(warnsOfCallback);
    }

    static LossWarnings forDefaultMode() {
        return new LossWarnings(true, true);
    }

    static LossWarnings forMode(TransactionMode mode) {
        return new LossWarnings(false, mode == TransactionMode.JOINED || mode == TransactionMode.PREPARED);
    }

    void onSend(String topic) {
        if (warnsOfCallback.get() && TransactionScope.isAfterCommit() && warnsOfCallback.getAndSet(false)) {
            LOG.warn(
                    "A message to '{}' is sent from an after-commit callback, so a crash or a failed send loses it."
                            + " Send it inside the transaction, as with @TransactionalEventListener(phase ="
                            + " BEFORE_COMMIT). To accept the risk, send it with"
                            + " template.inTransactions(TransactionMode.IMMEDIATE)",
                    topic);
        }
    }

    void onDeferredSend(String topic) {
        if (warnsOfDefaultMode.getAndSet(false)) {
            LOG.warn(
                    "No transaction mode is set, so a message to '{}' is sent after the commit, and a crash in between"
                            + " loses it. Set ternmq.transactions to outbox, prepared or joined, or to after-commit to"
                            + " accept the risk. Without Spring Boot, call inTransactions or joining on the TernTemplate",
                    topic);
        }
    }
}
