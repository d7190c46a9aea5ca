package io.ternmq.mqtt.message;

import io.ternmq.protocol.message.BodyDecompression;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.pubsub.PubSub;
import io.ternmq.pubsub.TailedMessage;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * A stored message as MQTT subscribers receive it, regardless of the protocol that produced it. Shared by all
 * subscribers and must not be modified.
 */
public final class ApplicationMessage implements TailedMessage {
    /** The heap overhead of an instance, excluding its payload. */
    private static final int OBJECT_BYTES = 384;

    private static final long SECOND_MS = 1_000;

    private final MessageEnvelope envelope;
    private final byte[] payload;
    private final long location;
    private final long queueOffset;
    private final long storedMs;
    private final long expiresMs;

    ApplicationMessage(MessageRecord record, long location, MessageEnvelope envelope, PubSub pubSub) {
        this.envelope = envelope;
        this.payload = envelope.clearsRetained
                ? new byte[0]
                : BodyDecompression.decompress(record.sysFlag(), record.body(), MessageRecordLayout.BODY_BYTES_MAX);
        this.location = location;
        this.queueOffset = record.queueOffset();
        this.storedMs = record.storeTimestamp();
        this.expiresMs = envelope.expiryS == PublishProperties.ABSENT
                ? Long.MAX_VALUE
                : pubSub.expiresMs(record.storeTimestamp(), record.storeTimestamp() + SECOND_MS * envelope.expiryS);
    }

    /**
     * Creates a message from a copy of the record. The message keeps the given location, by which the record was
     * looked up, even if compaction has since relocated the record.
     */
    public static ApplicationMessage at(MessageRecord record, long location, PubSub pubSub) {
        return new ApplicationMessage(record, location, new MessageEnvelope(record, pubSub.mapping()), pubSub);
    }

    /**
     * Returns true only if this message and {@code other} have the same topics, publisher, QoS, RETAIN flag and
     * properties.
     */
    public boolean sharesEnvelopeWith(ApplicationMessage other) {
        return envelope == other.envelope;
    }

    public String topic() {
        return envelope.topic;
    }

    /** Returns the payload, which must not be modified. */
    public byte[] payload() {
        return payload;
    }

    /** Returns the publish QoS. Messages from other protocols report 2, so that each subscription's QoS applies. */
    public int qos() {
        return envelope.qos;
    }

    public boolean isRetained() {
        return envelope.isRetained;
    }

    /** Returns whether a sender of another protocol asks to make this the retained message of its topic. */
    public boolean isRetainRequest() {
        return envelope.toRetain != null;
    }

    /** Returns the record properties for the retained copy of a {@linkplain #isRetainRequest request}. */
    public Map<String, String> retainedProperties() {
        Map<String, String> stored = new LinkedHashMap<>();
        MqttRecordProperties.store(Objects.requireNonNull(envelope.toRetain), stored);
        stored.put(MqttRecordProperties.RETAIN, "true");
        return stored;
    }

    /** Returns the publisher's client id; empty for other protocols. */
    public String publisher() {
        return envelope.publisher == null ? "" : envelope.publisher;
    }

    public boolean isPublishedBy(String clientId) {
        return clientId.equals(envelope.publisher);
    }

    /** Returns the broker topic that holds the record, or from which it was copied for a retry. */
    public String storedTopic() {
        return envelope.storedTopic;
    }

    /**
     * Returns the broker topic that the first level of the MQTT topic name maps to. Permissions are checked against
     * this topic, even if the message is stored in a different one.
     */
    public String brokerTopic() {
        return envelope.brokerTopic;
    }

    @Override
    public long location() {
        return location;
    }

    @Override
    public long queueOffset() {
        return queueOffset;
    }

    public long storedMs() {
        return storedMs;
    }

    /** Returns the seconds until expiry, at least 0, or {@link Long#MAX_VALUE} if it never expires. */
    public long secondsLeft(long nowMs) {
        return expiresMs == Long.MAX_VALUE
                ? Long.MAX_VALUE
                : Math.min(envelope.expiryS, Math.max(0, (expiresMs - nowMs + SECOND_MS - 1) / SECOND_MS));
    }

    /** Returns the encoded MQTT 5 properties common to all subscribers, which must not be modified. */
    public byte[] properties() {
        return envelope.properties;
    }

    @Override
    public int heldBytes() {
        return OBJECT_BYTES
                + payload.length
                + properties().length
                + Character.BYTES * (topic().length() + publisher().length());
    }
}
