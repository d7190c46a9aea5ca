package io.ternmq.jdbc;

import io.ternmq.engine.NotRetryableException;
import io.ternmq.engine.StoredMessage;
import io.ternmq.jdbc.message.RowOrigin;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a handler whose record of {@code once} was committed although its attempt failed. That is harmless if the
 * work was committed too, but a library can also commit the record alone, by restoring auto-commit. The database does
 * not tell the two apart. Thread-safe.
 */
final class CommittedFailures {

    private static final Logger LOG = LoggerFactory.getLogger(CommittedFailures.class);
    private static final int REMEMBERED_MAX = 4_096;

    /** The attempts in which recent messages were recorded, oldest first. */
    private final Map<String, Attempt> attempts = new LinkedHashMap<>();

    private record Attempt(int number, boolean hasFailed) {}

    /**
     * @param mayCommitAlone tells whether the caller uses a library that is known to commit the record alone
     * @throws NotRetryableException if that may have happened, because both skipping and repeating could be wrong
     */
    synchronized void onOnce(StoredMessage message, boolean isFirst, BooleanSupplier mayCommitAlone) {
        Attempt recorded = attempts.remove(key(message));
        if (isFirst) {
            remember(message);
        } else if (recorded != null && recorded.number() < message.attempt()) {
            if (recorded.hasFailed() && mayCommitAlone.getAsBoolean()) {
                remember(message); // for the next attempt, if the handler wraps the exception
                throw new NotRetryableException("A failed attempt committed once(), as MyBatis does when it closes"
                        + " an unchanged session. If the work is missing, retry this dead letter. Use handleOnce()");
            }
            LOG.warn(
                    "Message {} is skipped, because attempt {} committed once() and was then not acknowledged. That"
                            + " is correct if its work was in that commit, as in a Spring transaction. Otherwise the work is lost: plain MyBatis, for example,"
                            + " commits when it closes an unchanged session. There, use handleOnce(), which rolls back",
                    message,
                    recorded.number());
        }
    }

    /** Call when a handler has failed, before the message can be redelivered. */
    synchronized void onFailure(StoredMessage message) {
        var recorded = new Attempt(message.attempt(), false);
        var _ = attempts.replace(key(message), recorded, new Attempt(message.attempt(), true));
    }

    private void remember(StoredMessage message) {
        attempts.put(key(message), new Attempt(message.attempt(), false));
        if (attempts.size() > REMEMBERED_MAX) {
            attempts.remove(attempts.keySet().iterator().next());
        }
    }

    private static String key(StoredMessage message) {
        RowOrigin origin = RowOrigin.of(message);
        return origin.group() + " " + origin.first();
    }
}
