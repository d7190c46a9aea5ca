package io.ternmq.node.pubsub;

import io.ternmq.broker.send.ProduceRequest;
import io.ternmq.broker.send.UniqueKeys;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Names;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.AppendRule;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;

/** A publication as a send to one shard. All messages of one name go to the same queue, which keeps their order. */
record PublicationRequest(Catalog catalog, Publication publication, AppendRule alongside) implements ProduceRequest {
    /**
     * The queue count of an auto-created topic. Enough for consumers of other protocols to share the load, yet cheap
     * if every device has its own topic.
     */
    static final int QUEUES_OF_NEW_TOPIC = 4;

    private static final ThreadLocal<UniqueKeys> UNIQUE_KEYS = ThreadLocal.withInitial(UniqueKeys::new);

    @Override
    public String topic() {
        return publication.topic();
    }

    /**
     * Chooses the queue by the MQTT topic name. While the topic does not exist, any queue will do, because this method
     * is called again after the topic has been created.
     */
    @Override
    public int queueId() {
        Topic topic = catalog.topic(topic());
        return topic == null
                ? ANY_QUEUE
                : Math.floorMod(publication.name().hashCode(), topic.config().writeQueues());
    }

    @Override
    public int count() {
        return 1;
    }

    @Override
    public long contentBytes() {
        return publication.payload().length;
    }

    @Override
    public void next(MessageFields message) {
        Map<String, String> properties = publication.properties();
        Topic topic = catalog.topic(topic());
        if (topic != null && topic.isCompacted()) { // Compaction then keeps the latest message of each name.
            properties = new LinkedHashMap<>(properties);
            properties.put(PropertyNames.KEYS, publication.name());
        }
        // Without a key, the send would parse and format the properties a second time.
        byte[] all = MessageProperties.format(properties, UNIQUE_KEYS.get().next(publication.bornMs()));
        message.bornTimestamp(publication.bornMs())
                .body(new UnsafeBuffer(publication.payload()), 0, publication.payload().length)
                .properties(all);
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
}
