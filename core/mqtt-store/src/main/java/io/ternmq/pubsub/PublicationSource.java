package io.ternmq.pubsub;

import io.ternmq.broker.send.ServerOrigin;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.UniqueKeys;
import io.ternmq.protocol.send.AutoCreation;
import io.ternmq.protocol.send.MessageSource;
import io.ternmq.protocol.send.ProduceRequest;
import io.ternmq.protocol.send.SendTarget;
import io.ternmq.protocol.send.StoreOptions;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Partitioner;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.AppendRule;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** The messages of one publication, or of several that differ only in their payloads. */
final class PublicationSource implements MessageSource {
    /**
     * The queue count of an auto-created topic. Enough for consumers of other protocols to share the load, yet cheap
     * if every device has its own topic.
     */
    static final int QUEUES_OF_NEW_TOPIC = 4;

    private static final AutoCreation NEW_TOPIC = AutoCreation.of(QUEUES_OF_NEW_TOPIC);
    private static final StoreOptions ALONE = StoreOptions.of(new ServerOrigin(AppendRule.NONE, true));
    private static final String KEY_PLACEHOLDER = "0".repeat(UniqueKeys.LENGTH);
    private static final ThreadLocal<UniqueKeys> UNIQUE_KEYS = ThreadLocal.withInitial(UniqueKeys::new);

    private final Catalog catalog;
    private final Publication publication;
    private final List<byte[]> payloads;
    private final UnsafeBuffer body = new UnsafeBuffer(0, 0);

    /** The encoded properties, which end with the unique key and one separator. */
    private byte @Nullable [] encoded;

    private int nextIndex;

    private PublicationSource(Catalog catalog, Publication publication, List<byte[]> payloads) {
        this.catalog = catalog;
        this.publication = publication;
        this.payloads = payloads;
    }

    /** All messages with the same key, or without one the same MQTT topic name, go to one queue, in order. */
    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    static ProduceRequest request(
            Catalog catalog, Publication publication, List<byte[]> payloads, AppendRule alongside) {
        String key = Partitioner.key(publication.properties()::get);
        return new ProduceRequest(
                new PublicationSource(catalog, publication, payloads),
                new SendTarget.QueueOfName(publication.topic(), NEW_TOPIC, publication.name(), key),
                alongside == AppendRule.NONE && !publication.isDue()
                        ? ALONE
                        : StoreOptions.of(new ServerOrigin(alongside, true, publication.isDue())));
    }

    @Override
    public int count() {
        return payloads.size();
    }

    @Override
    public long contentBytes() {
        long bytes = (long) payloads.size() * encodedProperties().length;
        for (byte[] payload : payloads) {
            bytes += payload.length;
        }
        return bytes;
    }

    @Override
    public void next(MessageFields message) {
        byte[] properties = encodedProperties();
        // Set the unique key here. Otherwise the send would parse and format the properties again to add one.
        UNIQUE_KEYS.get().next(publication.bornMs(), properties, properties.length - 1 - UniqueKeys.LENGTH);
        body.wrap(payloads.get(nextIndex++));
        message.bornTimestamp(publication.bornMs())
                .body(body, 0, body.capacity())
                .properties(properties);
    }

    private byte[] encodedProperties() {
        if (encoded == null) {
            Map<String, String> properties = publication.properties();
            Topic topic = catalog.topic(publication.topic());
            // Use the MQTT topic name as the key, so that compaction keeps the latest message of each name.
            if (topic != null && topic.isCompacted()) {
                properties = new LinkedHashMap<>(properties);
                properties.put(PropertyNames.KEYS, publication.name());
            }
            encoded = MessageProperties.format(properties, KEY_PLACEHOLDER);
        }
        return encoded;
    }

    @Override
    public MessageSource retain() {
        return new PublicationSource(catalog, publication, payloads);
    }
}
