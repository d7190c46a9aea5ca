package io.ternmq.mqtt.session;

import io.ternmq.mqtt.message.ApplicationMessage;
import io.ternmq.pubsub.RetainedRef;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A reference to a message being delivered to one subscriber. The payload is in the cache or the log. Format in a
 * persistent session's queue, with sizes in bytes:
 * <pre>
 *   message location 8 | QoS and flags 1 | topic id 4 | subscription identifiers 4 each
 * </pre>
 * Earlier versions stored no topic id; a flag marks its presence.
 */
public final class MqttDelivery {
    /** The offset of a delivery that is not in a session's queue. */
    static final long NO_OFFSET = -1;

    /** The heap estimate of a queued or unacknowledged delivery, without subscription identifiers. */
    static final int HEAP_BYTES = 128;

    private static final long NO_LOCATION = -1;
    private static final int QOS_BITS = 3;
    private static final int RETAINED = 4;
    private static final int HAS_TOPIC_ID = 8;
    private static final int[] NO_IDENTIFIERS = {};

    private final long location;
    private final int topicId;
    private final int qos;
    private final boolean retained;
    private final int[] identifiers;
    private final long offset;
    private @Nullable SharedLease lease;
    private @Nullable RetainedMatches matches;
    private long sinceMs;

    /** The lease of a message that a member of a shared subscription holds. */
    interface SharedLease {
        String group();

        /**
         * Ends the lease.
         *
         * @param isAcknowledged true to acknowledge the message, false to return it to the group
         */
        void settle(boolean isAcknowledged);

        /** Returns the message to the group as a failed attempt, so that it is dead-lettered if all attempts fail. */
        void fail();
    }

    private MqttDelivery(long location, int topicId, int qos, boolean retained, int[] identifiers, long offset) {
        this.location = location;
        this.topicId = topicId;
        this.qos = qos;
        this.retained = retained;
        this.identifiers = identifiers.length == 0 ? NO_IDENTIFIERS : identifiers;
        this.offset = offset;
    }

    /**
     * @param topicId see {@link TopicIds}
     * @param qos 0 to 2
     * @param retained the RETAIN flag that the client sees
     * @param identifiers the matching subscriptions' identifiers; must not be modified afterwards
     */
    static MqttDelivery of(long location, int topicId, int qos, boolean retained, int... identifiers) {
        return new MqttDelivery(location, topicId, qos, retained, identifiers, NO_OFFSET);
    }

    /** Creates the delivery of a retained message for a new subscription. */
    static MqttDelivery ofRetained(RetainedRef entry, SubscriptionOptions options) {
        return of(entry.location(), entry.topicId(), options.qos(), true, identifiers(options));
    }

    /**
     * Creates a placeholder for the retained messages of a new subscription. It holds their position in the client's
     * outbound queue. The placeholder itself is never sent.
     */
    static MqttDelivery placeholder(RetainedMatches matches) {
        MqttDelivery placeholder = of(NO_LOCATION, 0, matches.qos(), true);
        placeholder.matches = matches;
        return placeholder;
    }

    /** Returns the retained messages that a {@link #placeholder} stands for, or null for other deliveries. */
    @Nullable
    RetainedMatches matches() {
        return matches;
    }

    /** Creates a delivery for one member of a shared subscription. */
    static MqttDelivery ofShared(
            ApplicationMessage message, int topicId, SubscriptionOptions options, SharedLease lease) {
        MqttDelivery shared = of(
                message.location(),
                topicId,
                Math.min(Math.min(1, options.qos()), message.qos()),
                false,
                identifiers(options));
        shared.lease = lease;
        return shared;
    }

    private static int[] identifiers(SubscriptionOptions options) {
        return options.identifier() == 0 ? NO_IDENTIFIERS : new int[] {options.identifier()};
    }

    /** Returns the shared subscription's group, or null if the delivery is not shared or already settled. */
    @Nullable
    String group() {
        return lease == null ? null : lease.group();
    }

    /** Acknowledges a shared subscription's message or returns it to its group. Does nothing without a lease. */
    void settle(boolean isAcknowledged) {
        SharedLease held = lease;
        lease = null;
        if (held != null) {
            held.settle(isAcknowledged);
        }
    }

    /** Returns a shared subscription's message to its group as a failed attempt. Does nothing without a lease. */
    void fail() {
        SharedLease held = lease;
        lease = null;
        if (held != null) {
            held.fail();
        }
    }

    /** Returns a copy with its offset in the session's queue. */
    MqttDelivery at(long newOffset) {
        return new MqttDelivery(location, topicId, qos, retained, identifiers, newOffset);
    }

    byte[] encode() {
        ByteBuffer encoded = ByteBuffer.allocate(Long.BYTES + 1 + Integer.BYTES * (1 + identifiers.length));
        encoded.putLong(location)
                .put((byte) (qos | (retained ? RETAINED : 0) | HAS_TOPIC_ID))
                .putInt(topicId);
        for (int identifier : identifiers) {
            encoded.putInt(identifier);
        }
        return encoded.array();
    }

    static MqttDelivery decode(byte[] encoded, long offset) {
        ByteBuffer fields = ByteBuffer.wrap(encoded);
        long location = fields.getLong();
        int flags = fields.get();
        int topicId = (flags & HAS_TOPIC_ID) == 0 ? RetainedRef.LEGACY_ID : fields.getInt();
        int[] identifiers = new int[fields.remaining() / Integer.BYTES];
        for (int i = 0; i < identifiers.length; i++) {
            identifiers[i] = fields.getInt();
        }
        return new MqttDelivery(location, topicId, flags & QOS_BITS, (flags & RETAINED) != 0, identifiers, offset);
    }

    /** Returns the message's location, encoded by {@link io.ternmq.pubsub.MessageLocation}. */
    long location() {
        return location;
    }

    int topicId() {
        return topicId;
    }

    /** Returns the maximum QoS. The message is sent with the lower of this and its publish QoS. */
    public int qos() {
        return qos;
    }

    public boolean isRetained() {
        return retained;
    }

    /** Returns the matching subscriptions' identifiers, which must not be modified. */
    public int[] identifiers() {
        return identifiers;
    }

    /** Returns the offset in the session's queue, or {@link #NO_OFFSET} for an in-memory delivery. */
    long offset() {
        return offset;
    }

    int heapBytes() {
        return HEAP_BYTES + Integer.BYTES * identifiers.length + (matches == null ? 0 : matches.heapBytes());
    }

    /**
     * Returns when the delivery was sent, or when it was queued if it has not been sent yet, in epoch milliseconds.
     */
    long sinceMs() {
        return sinceMs;
    }

    void sinceMs(long nowMs) {
        sinceMs = nowMs;
    }
}
