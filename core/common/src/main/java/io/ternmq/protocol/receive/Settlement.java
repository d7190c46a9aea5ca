package io.ternmq.protocol.receive;

import io.ternmq.protocol.request.RejectedException;
import org.jspecify.annotations.Nullable;

/** A consumer's disposition of a leased message. */
public sealed interface Settlement {
    Settlement ACKNOWLEDGED = new Acknowledged();

    Settlement DEAD_LETTERED = new DeadLettered("");

    /**
     * The result for one lease of a batch.
     *
     * @param status meaningless if there is a rejection
     * @param rejection has the code {@code OUTCOME_UNKNOWN} if the settlement may have taken effect
     */
    record Result(LeaseStatus status, @Nullable RejectedException rejection) {}

    record Acknowledged() implements Settlement {}

    /** @param failure a single line; may be empty */
    record DeadLettered(String failure) implements Settlement {}

    /**
     * @param invisibleMs the new duration from now; at least 1
     * @param keepsHandle whether the lease's handle stays valid. Otherwise a new one replaces it, as in RocketMQ
     */
    record Extended(long invisibleMs, boolean keepsHandle) implements Settlement {
        public Extended(long invisibleMs) {
            this(invisibleMs, false);
        }
    }

    /**
     * Reports a failure, so that the message is redelivered.
     *
     * @param delayMs at least 1, or {@link #GROUP_DELAY}
     * @param retryMax a retry limit that applies only if it is higher than the group's limit
     * @param attempt the number of the failed attempt, from 1. If it was the last one, the message is dead-lettered
     *     at once instead of after the delay. 0 if the consumer does not report it
     * @param failure the reason to record if the message is dead-lettered; may be empty
     */
    record Retried(long delayMs, int retryMax, int attempt, String failure) implements Settlement {

        /** As the attempt: the queue looks it up, for a consumer that keeps no state. */
        public static final int COUNTED_BY_QUEUE = -1;

        /** As the delay, together with {@link #COUNTED_BY_QUEUE}: the group's delay after that attempt. */
        public static final long GROUP_DELAY = 0;

        public Retried(long delayMs, int retryMax) {
            this(delayMs, retryMax, 0, "");
        }
    }

    /**
     * Reports a failure, so that the message is redelivered after its group's retry delay, or dead-lettered after its
     * last attempt. However long it waits, it keeps its partition and offset, and counts as in flight.
     */
    record RetriedInPlace() implements Settlement {}

    /** Releases an unprocessed message for redelivery without counting an attempt. */
    record Released(long delayMs) implements Settlement {}
}
