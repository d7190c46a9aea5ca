package io.ternmq;

/**
 * Configures a {@link Receiver}. Not thread-safe.
 *
 * <p>By default, a message with an {@linkplain Message#orderingGroup ordering group} is received only after the earlier
 * ones of that group have been acknowledged or dead-lettered.
 */
public interface ReceiverBuilder {

    /**
     * Sets a message filter.
     *
     * @param filter selects the messages; must be the same for all members of the group
     * @return this builder
     */
    ReceiverBuilder filter(Filter filter);

    /**
     * Also keeps the order of a partition's messages without an ordering group. Each receive then returns consecutive
     * messages of one group.
     *
     * @return this builder
     */
    ReceiverBuilder ordered();

    /**
     * Ignores ordering groups, so that no message waits for another. The last call of this method or {@link #ordered}
     * counts.
     *
     * @return this builder
     */
    default ReceiverBuilder unordered() {
        throw new UnsupportedException("unordered (expected: an engine of this version of TernMQ)");
    }

    /**
     * Joins a canary lane, so that this receiver gets the messages sent to that lane.
     *
     * @param lane a non-empty lane name
     * @return this builder
     */
    ReceiverBuilder lane(String lane);

    /**
     * Sets where a new group starts consuming.
     *
     * @param start {@link StartAt#EARLIEST} by default
     * @return this builder
     */
    ReceiverBuilder startAt(StartAt start);

    /**
     * Opens the receiver.
     *
     * @return the receiver
     */
    Receiver open();
}
