package io.ternmq.protocol.receive;

/** Whether a delivery follows an attempt whose lease expired, as it does when a message kills its consumer. */
public enum LeaseExpiry {
    NONE,
    EXPIRED,
    /** As {@link #EXPIRED}, and the group allows no attempt after this one. */
    EXPIRED_BEFORE_LAST_ATTEMPT;

    /** The reason in the dead letter of such a message. */
    public static final String FAILURE =
            "the lease of the last attempt expired: the consumer died, or did not respond in time";

    public static LeaseExpiry of(boolean hasExpired, int attempt, long groupAttemptsMax) {
        if (!hasExpired) {
            return NONE;
        }
        return attempt >= groupAttemptsMax ? EXPIRED_BEFORE_LAST_ATTEMPT : EXPIRED;
    }
}
