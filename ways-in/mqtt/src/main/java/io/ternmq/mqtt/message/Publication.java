package io.ternmq.mqtt.message;

import io.ternmq.broker.catalog.Names;
import io.ternmq.mqtt.topic.TopicName;
import io.ternmq.protocol.message.BodyDecompression;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.PropertyNames;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A stored message as subscribers get it, whoever sent it and by whichever protocol. One for all of its subscribers; not to be changed. */
public final class Publication {
    /** Has the newest retained message of each MQTT topic. Only the server writes there. */
    public static final String RETAINED_TOPIC = "TERN_MQTT_RETAINED";

    /** What is kept in memory for one besides its payload. */
    private static final int OBJECT_BYTES = 384;

    private static final long SECOND_MS = 1_000;
    private static final int QOS_MAX = 2;

    private final String queueTopic;
    private final String topic;
    private final byte[] payload;
    private final int qos;
    private final boolean retained;
    private final @Nullable String publisher;
    private final long place;
    private final long queueOffset;
    private final long expiresMs;
    private final byte[] properties;

    private Publication(MessageRecord record, long place, Map<String, String> kept) {
        byte[] stored = record.body();
        this.payload = BodyDecompression.decompress(record.sysFlag(), stored, MessageRecordLayout.BODY_BYTES_MAX);
        String home = homeOf(record);
        this.topic = topicOf(record, home);
        this.queueTopic = home.equals(RETAINED_TOPIC) ? TopicName.of(topic).topic() : home;
        this.publisher = kept.get(KeptProperties.CLIENT);
        this.qos = publisher == null ? QOS_MAX : (int) number(kept.get(KeptProperties.QOS), QOS_MAX);
        this.retained = kept.containsKey(KeptProperties.RETAIN);
        this.place = place;
        this.queueOffset = record.queueOffset();
        String expiry = kept.get(KeptProperties.EXPIRY);
        this.expiresMs = expiry == null
                ? Long.MAX_VALUE
                : record.storeTimestamp() + SECOND_MS * number(expiry, Integer.toUnsignedLong(-1));
        this.properties = PropertyEncoder.encode(KeptProperties.restore(kept));
    }

    /** @return the MQTT topic of a record's message */
    public static String topicOf(MessageRecord record) {
        return topicOf(record, homeOf(record));
    }

    /** What a group gets through its retry topic is of another one. */
    private static String homeOf(MessageRecord record) {
        String topic = record.topic();
        String home = Names.isRetryTopic(topic) ? record.property(PropertyNames.RETRY_TOPIC) : null;
        return home == null ? topic : home;
    }

    private static String topicOf(MessageRecord record, String topic) {
        String name = record.property(KeptProperties.TOPIC);
        return name != null && isNameOf(name, topic) ? name : TopicName.of(topic, record.property(PropertyNames.TAGS));
    }

    /** Any client can write the property: it must not lead into a topic that its writer may not send to. */
    private static boolean isNameOf(String name, String topic) {
        return TopicName.problem(name) == null
                && (topic.equals(RETAINED_TOPIC) || TopicName.of(name).topic().equals(topic));
    }

    /** @return the message of a record of the first shard; the record may be used again */
    public static Publication of(MessageRecord record) {
        return of(record, 0);
    }

    /** @return the message of a record in that shard's log; the record may be used again */
    public static Publication of(MessageRecord record, int shard) {
        return at(record, Place.of(shard, record.position()));
    }

    /** @return the message of a record that was looked up by that place, even if compaction has moved it since */
    public static Publication at(MessageRecord record, long place) {
        return new Publication(
                record,
                place,
                MessageProperties.parse(record.buffer(), record.propertiesIndex(), record.propertiesLength()));
    }

    /** Any client may have written it. */
    private static long number(@Nullable String text, long max) {
        try {
            return text == null ? 0 : Math.max(0, Math.min(max, Long.parseLong(text)));
        } catch (NumberFormatException notOurs) {
            return max;
        }
    }

    /** @return the topic as MQTT names it */
    public String topic() {
        return topic;
    }

    /** @return the message itself; not to be changed */
    public byte[] payload() {
        return payload;
    }

    /** @return how it was published: 0 to 2. A message of another protocol was acknowledged, and goes to each subscriber as that one wishes */
    public int qos() {
        return qos;
    }

    /** @return whether it was published to be kept for those who come later */
    public boolean isRetained() {
        return retained;
    }

    /** @return whether that client has published it */
    public boolean isOf(String clientId) {
        return clientId.equals(publisher);
    }

    /** @return the broker topic that it was sent to, and for which a subscriber needs the right; also of a retained copy */
    public String queueTopic() {
        return queueTopic;
    }

    /** @return where it is found again, see {@link Place} */
    public long place() {
        return place;
    }

    /** @return its number in its queue */
    public long queueOffset() {
        return queueOffset;
    }

    /** @return for how many seconds more it is worth something, at least 0; {@link Long#MAX_VALUE} for ever */
    public long secondsLeft(long nowMs) {
        return expiresMs == Long.MAX_VALUE
                ? Long.MAX_VALUE
                : Math.max(0, (expiresMs - nowMs + SECOND_MS - 1) / SECOND_MS);
    }

    /** @return the encoded MQTT 5 properties that all subscribers get; not to be changed */
    public byte[] properties() {
        return properties;
    }

    /** @return what it takes in memory, about */
    public int heldBytes() {
        return OBJECT_BYTES
                + payload.length
                + properties.length
                + Character.BYTES * (topic.length() + (publisher == null ? 0 : publisher.length()));
    }
}
