package io.ternmq.engine;

import io.ternmq.InvalidRequestException;

/** Thrown for a receive of a group that an operator has paused. A database queue returns no messages instead. */
public final class GroupDisabledException extends InvalidRequestException {

    public GroupDisabledException(String message) {
        super(message);
    }

    /** Returns whether a shard has rejected a receive for this reason, which shares a code with missing rights. */
    public static boolean isMeantBy(String rejection) {
        return rejection.startsWith("the group '") && rejection.endsWith("' may not consume");
    }
}
