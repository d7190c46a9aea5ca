package io.ternmq;

/**
 * Resolves a pending transaction by looking up the outcome of the local work. Called on an engine thread; may block.
 */
@FunctionalInterface
public interface TransactionChecker {

    /** The resolution of a prepared message. */
    enum Decision {
        /** Deliver the message. */
        COMMIT,
        /** Discard the message. */
        ROLLBACK,
        /** The outcome is not known yet; check again later. */
        UNKNOWN
    }

    /**
     * Checks the local transaction of a prepared message.
     *
     * @param prepared the prepared message
     * @return the resolution
     * @throws Exception if the outcome cannot be determined now; treated as {@link Decision#UNKNOWN}
     */
    Decision check(ReceivedMessage prepared) throws Exception;
}
