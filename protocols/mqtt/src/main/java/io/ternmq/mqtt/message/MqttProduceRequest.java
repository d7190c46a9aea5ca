package io.ternmq.mqtt.message;

import io.netty.handler.codec.mqtt.MqttProperties;
import io.ternmq.broker.send.AtomicBatch;
import io.ternmq.broker.send.ProduceRequest;
import io.ternmq.mqtt.topic.TopicName;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.CleanupPolicy;
import io.ternmq.shard.catalog.Names;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.EncodedMessage;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a PUBLISH to the broker's {@link ProduceRequest}. All messages of one MQTT topic go to the same queue, which preserves
 * their order.
 */
public final class MqttProduceRequest implements ProduceRequest {
    /** Enough for consumers of other protocols to share the load, yet cheap if every device has its own topic. */
    private static final int QUEUES_OF_NEW_TOPIC = 4;

    private static final TopicConfig RETAINED = new TopicConfig(
            ApplicationMessage.RETAINED_TOPIC,
            1,
            1,
            Permission.READ | Permission.WRITE,
            false,
            Map.of(CleanupPolicy.ATTRIBUTE, CleanupPolicy.COMPACTION.name()));

    private final Catalog catalog;
    private final String name;
    private final TopicName target;
    private final byte[] payload;
    private final Map<String, String> properties = MqttRecordProperties.newMap();
    private final long nowMs;
    private final @Nullable AtomicBatch atomicBatch;
    private final UnsafeBuffer body = new UnsafeBuffer(0, 0);

    /**
     * The content of a PUBLISH.
     *
     * @param topic the MQTT topic name, validated with {@link TopicName#validate}
     * @param payload must not be modified afterwards
     * @param qos 0 to 2
     * @param isRetained the RETAIN flag
     * @param properties the MQTT 5 properties
     */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    public record Content(String topic, byte[] payload, int qos, boolean isRetained, MqttProperties properties) {}

    /**
     * Creates the request.
     *
     * @param clientId the publisher
     * @param nowMs the publish time
     * @param atomicBatch changes to store atomically with the message; null for none
     */
    public MqttProduceRequest(
            Catalog catalog, Content content, String clientId, long nowMs, @Nullable AtomicBatch atomicBatch) {
        this.catalog = catalog;
        this.name = content.topic();
        this.target = TopicName.of(name);
        this.payload = content.payload();
        this.nowMs = nowMs;
        this.atomicBatch = atomicBatch;
        MqttRecordProperties.store(content.properties(), properties);
        if (target.tag() != null) {
            properties.put(PropertyNames.TAGS, target.tag());
        }
        if (!target.toString().equals(name)) {
            properties.put(MqttRecordProperties.TOPIC, name);
        }
        if (content.qos() > 0) {
            properties.put(MqttRecordProperties.QOS, Integer.toString(content.qos()));
        }
        if (content.isRetained()) {
            properties.put(MqttRecordProperties.RETAIN, "true");
        }
        if (!clientId.isEmpty()) {
            properties.put(MqttRecordProperties.CLIENT, clientId);
        }
    }

    /** Adds a retained copy of the message to the batch. The result holds its position once the batch is stored. */
    public EncodedMessage addRetainedCopy(AtomicBatch batch) {
        Map<String, String> copyProperties = new LinkedHashMap<>(properties);
        copyProperties.put(MqttRecordProperties.TOPIC, name);
        AtomicBatch unused = batch.createTopic(RETAINED);
        return batch.add(RETAINED.name(), payload, TopicName.SEPARATOR + name, copyProperties);
    }

    /** Adds an empty record for the MQTT topic, so that compaction removes its retained message from the log. */
    public static void addTombstone(AtomicBatch atomicBatch, String name) {
        EncodedMessage unused = atomicBatch.add(RETAINED.name(), new byte[0], TopicName.SEPARATOR + name, Map.of());
    }

    @Override
    public String topic() {
        return target.topic();
    }

    @Override
    public int queueId() {
        Topic topic = catalog.topic(target.topic());
        return topic == null
                ? ANY_QUEUE
                : Math.floorMod(name.hashCode(), topic.config().writeQueues());
    }

    @Override
    public int count() {
        return 1;
    }

    @Override
    public long contentBytes() {
        return payload.length;
    }

    @Override
    public void next(MessageFields message) {
        Topic topic = catalog.topic(target.topic());
        if (topic != null && topic.isCompacted()) {
            properties.put(PropertyNames.KEYS, name); // Compaction then keeps the latest message of each MQTT topic.
        }
        body.wrap(payload);
        message.bornTimestamp(nowMs).body(body, 0, payload.length).properties(MessageProperties.format(properties));
    }

    @Override
    public String producerGroup() {
        return "";
    }

    @Override
    public String template() {
        return Names.TEMPLATE_TOPIC;
    }

    @Override
    public int templateQueues() {
        return QUEUES_OF_NEW_TOPIC;
    }

    @Override
    public AppendRule alongside() {
        return atomicBatch == null || atomicBatch.isEmpty() ? AppendRule.NONE : atomicBatch;
    }
}
