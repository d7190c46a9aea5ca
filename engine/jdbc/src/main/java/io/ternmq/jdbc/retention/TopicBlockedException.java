package io.ternmq.jdbc.retention;

import io.ternmq.UnavailableException;

/** Thrown for a send to a topic that feeds too large an overdue backlog. Nothing was stored. */
public final class TopicBlockedException extends UnavailableException {
    TopicBlockedException(String message) {
        super(message);
    }
}
