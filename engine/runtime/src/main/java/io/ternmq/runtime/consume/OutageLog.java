package io.ternmq.runtime.consume;

import io.ternmq.TernMQException;
import io.ternmq.runtime.message.Awaiting;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Logs the failures of an operation that is retried repeatedly, for example during a server restart. Logs only the
 * first failure, each change of cause and the recovery, not every attempt. Thread-safe.
 */
final class OutageLog {

    private final Logger log;
    private final String operation;
    private volatile @Nullable Class<?> reason;

    /** @param operation the operation, as the start of a sentence: "Reading orders/broker-a/0" */
    OutageLog(Logger log, String operation) {
        this.log = log;
        this.operation = operation;
    }

    void failed(Throwable failure, Duration retryDelay) {
        Throwable cause = Awaiting.cause(failure);
        if (cause.getClass() == reason) {
            return;
        }
        reason = cause.getClass();
        if (cause instanceof TernMQException) { // the message suffices, no stack trace needed
            log.warn("{} failed, retrying every {}: {}", operation, retryDelay, cause.getMessage());
        } else {
            log.warn("{} failed, retrying every {}", operation, retryDelay, cause);
        }
    }

    void recovered() {
        if (reason != null) {
            reason = null;
            log.info("{} has recovered", operation);
        }
    }
}
