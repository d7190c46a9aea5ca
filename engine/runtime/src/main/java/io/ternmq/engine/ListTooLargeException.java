package io.ternmq.engine;

import io.ternmq.InvalidRequestException;

/** Thrown for a list of messages that is too large for one request. Nothing was stored, and its parts may fit. */
public final class ListTooLargeException extends InvalidRequestException {

    public ListTooLargeException(String message) {
        super(message);
    }

    /** Returns whether a shard has rejected a send for its total size or count, which share a code with other limits. */
    public static boolean isMeantBy(String rejection) {
        return rejection.startsWith("request: ") || rejection.startsWith("messages: ");
    }
}
