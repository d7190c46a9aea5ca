package io.ternmq;

/** Configures a {@link Receiver}. Not thread-safe. */
public interface ReceiverBuilder {

    /**
     * Sets a message filter.
     *
     * @param filter selects the messages; must be the same for all members of the group
     * @return this builder
     */
    ReceiverBuilder filter(Filter filter);

    /**
     * Delivers the messages of each ordering group sequentially.
     *
     * @return this builder
     */
    ReceiverBuilder ordered();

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
