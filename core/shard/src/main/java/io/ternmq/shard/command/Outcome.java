package io.ternmq.shard.command;

import io.ternmq.protocol.request.ErrorCode;

/**
 * The callback of a command. Exactly one method is called, once, on the shard thread. It must return quickly and must
 * not throw.
 */
public interface Outcome<T> {
    /** The changes are committed. */
    void onCommitted(T result);

    /**
     * The command was rejected and changed nothing. {@code detail} has the form {@code name: value (expected: ...)}.
     */
    void onRejected(ErrorCode errorCode, String detail);

    /** The command may or may not have taken effect. By default reported as {@link ErrorCode#OUTCOME_UNKNOWN}. */
    default void onUnknown(String detail) {
        onRejected(ErrorCode.OUTCOME_UNKNOWN, detail);
    }

    /** Returns an outcome that does nothing, for fire-and-forget commands. */
    static <T> Outcome<T> ignored() {
        return new Outcome<>() {
            @Override
            public void onCommitted(T result) {}

            @Override
            public void onRejected(ErrorCode errorCode, String detail) {}
        };
    }
}
