package io.ternmq.engine;

import io.ternmq.Filter;
import io.ternmq.Partition;
import io.ternmq.protocol.receive.DeliveryMode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A member of a consumer group. Leases that the member holds when it is closed remain in force until they expire.
 * Thread-safe.
 */
public interface GroupMember extends AutoCloseable {

    /** Returns this member's name, which is one of {@link #members}. */
    String name();

    /** Returns the last known members of the group, sorted. */
    List<String> members();

    /**
     * Returns the last known filters of the {@link #members}, by member and escaped topic name. It lacks the members
     * about which the engine knows nothing. A change is a change of the membership.
     */
    default Map<String, Map<String, Filter>> subscriptions() {
        return Map.of();
    }

    /** Completes once {@link #subscriptions} has every member that joined before this call. */
    default CompletableFuture<Void> refreshMembers() {
        return CompletableFuture.allOf();
    }

    /**
     * Receives messages; the list is empty if none arrives in time. If the caller completes the future, the receive is
     * cancelled and messages that still arrive are released immediately.
     */
    CompletableFuture<List<LeasedMessage>> receive(LeaseRequest request);

    /**
     * The parameters of a receive.
     *
     * @param topic one of the member's topics
     * @param countMax 1 to {@link #receiveMax}, or the size of a handler's batch; an engine may return fewer
     * @param invisible the lease duration
     * @param waitAtMost how long to wait for the first message
     * @param attemptsMax see {@link #retry}
     * @param perKeyMax for an ordered member: if positive, the result may hold several ordering keys, with up to this
     *     many messages each; if 0, it holds one key, or with {@code Ordering.KEYS} one message of each key
     */
    record LeaseRequest(
            String topic, int countMax, Duration invisible, Duration waitAtMost, int attemptsMax, int perKeyMax) {

        public LeaseRequest(String topic, int countMax, Duration invisible, Duration waitAtMost, int attemptsMax) {
            this(topic, countMax, invisible, waitAtMost, attemptsMax, 0);
        }

        public LeaseRequest(String topic, int countMax, Duration invisible, Duration waitAtMost) {
            this(topic, countMax, invisible, waitAtMost, 0);
        }

        public LeaseRequest waiting(Duration newWait) {
            return new LeaseRequest(topic, countMax, invisible, newWait, attemptsMax, perKeyMax);
        }
    }

    /** The usual number of messages per receive. A batch handler may ask for more. */
    int RECEIVE_MAX = 256;

    default int receiveMax() {
        return RECEIVE_MAX;
    }

    /** Acknowledges a message. Fails with {@link io.ternmq.LeaseLostException} if the lease has expired. */
    CompletableFuture<Void> ack(LeasedMessage lease);

    /** Like {@link #ack(LeasedMessage)}, without the cost of a future for each message. */
    default void ack(LeasedMessage lease, AckListener listener) {
        CompletableFuture<Void> _ = ack(lease).whenComplete((nothing, failure) -> {
            if (failure == null) {
                listener.onAcknowledged();
            } else {
                listener.onAckFailed(failure);
            }
        });
    }

    /** Receives the outcome of an acknowledgement, once and on any thread. Must not block or throw. */
    interface AckListener {
        default void onAcknowledged() {}

        void onAckFailed(Throwable failure);
    }

    /**
     * Extends a lease.
     *
     * @param invisible the new duration, counted from now
     * @return the lease that replaces the given one
     */
    CompletableFuture<LeasedMessage> extend(LeasedMessage lease, Duration invisible);

    /**
     * Schedules a redelivery, unless the message has no attempts left.
     *
     * @param attemptsMax the total number of attempts, used if it exceeds the group's limit; 0 for the group's limit
     * @param reason one line, recorded if the message has no attempts left; empty if unknown
     */
    CompletableFuture<Void> retry(LeasedMessage lease, Duration delay, int attemptsMax, String reason);

    /**
     * Releases a message whose handler never started. Where the server supports it, this does not count as an attempt.
     */
    CompletableFuture<Void> release(LeasedMessage lease);

    /**
     * Prepares for a crash of this process: stores the settlements made so far, and holds no message for a later
     * receive until there is one.
     */
    default CompletableFuture<Void> quiesce() {
        return CompletableFuture.allOf();
    }

    /** Tells the engine that the member receives nothing for now, so that its work goes to other members. */
    default void setPaused(boolean isPaused) {}

    /** Returns whether {@link #release} is known not to count as an attempt. */
    default boolean releasesFreely() {
        return true;
    }

    /**
     * Returns whether order is kept per ordering key, so that the keys of one receive may be handled in parallel.
     * Otherwise, it is kept per partition. Call it after the receive.
     */
    default boolean ordersByKey() {
        return false;
    }

    /**
     * Returns how the messages of the topic's latest receive were delivered. Receives can overlap, so the ordering is
     * the strongest so far.
     */
    default DeliveryMode deliveryMode(String topic) {
        return DeliveryMode.PLAIN;
    }

    /**
     * Dead-letters a message. The caller must extend the lease first, so that the lease does not expire during the
     * move.
     *
     * @param reason one line; empty if unknown
     */
    CompletableFuture<Void> deadLetter(LeasedMessage lease, String reason);

    /**
     * Schedules a redelivery of a message that was read by offset rather than leased.
     *
     * @param delay the approximate delay; negative to dead-letter the message
     * @param attemptsMax see {@link #retry}
     * @param reason one line; empty if unknown
     */
    CompletableFuture<Void> sendBack(StoredMessage message, Duration delay, int attemptsMax, String reason);

    /**
     * Registers a listener for offset resets by an operator, so that a member that reads by offset can seek. The
     * listener is never called by an engine that only leases messages, or that looks up the offsets for each read.
     *
     * @param listener receives the new offsets on an engine thread; must not block
     */
    default void onReset(Consumer<Map<Partition, Long>> listener) {}

    @Override
    void close();
}
