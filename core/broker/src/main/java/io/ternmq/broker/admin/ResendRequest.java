package io.ternmq.broker.admin;

import io.ternmq.broker.send.ServerOrigin;
import io.ternmq.protocol.message.FieldEdits;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MqttOrigin;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ResentProperties;
import io.ternmq.protocol.message.SysFlag;
import io.ternmq.protocol.send.ProduceRequest;
import io.ternmq.protocol.send.SendOptions;
import io.ternmq.protocol.send.SendTarget;
import io.ternmq.protocol.send.SingleMessage;
import io.ternmq.protocol.send.StoreOptions;
import io.ternmq.shard.catalog.Destination;
import io.ternmq.shard.catalog.Partitioner;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.AppendRule;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A stored message prepared for resending: the same body and properties, without its delivery metadata.
 *
 * @param topic the target topic
 * @param body as stored, possibly compressed
 * @param flag the application-defined flag
 * @param sysFlag the compression flags
 * @param bornMs the original creation time
 * @param alongside what is stored atomically with the message
 * @param queueId {@link SendTarget#ANY_QUEUE} to place it like a new message
 */
@SuppressWarnings("ArrayRecordComponent") // sent, never compared
record ResendRequest(
        String topic,
        Map<String, String> properties,
        byte[] body,
        int flag,
        int sysFlag,
        long bornMs,
        AppendRule alongside,
        int queueId) {

    private static final int FLAGS_OF_ANY_BODY =
            SysFlag.MULTI_TAGS | SysFlag.ORDERED_BY_KEY | SysFlag.COPIED_MQTT_CLIENT;
    private static final int KEPT_FLAGS = SysFlag.COMPRESSED | SysFlag.COMPRESSION_MASK | FLAGS_OF_ANY_BODY;

    ResendRequest(String topic, Map<String, String> properties, byte[] body, int flag, int sysFlag, long bornMs) {
        this(topic, properties, body, flag, sysFlag, bornMs, AppendRule.NONE, SendTarget.ANY_QUEUE);
    }

    static ResendRequest of(MessageRecord record, String topic) {
        Map<String, String> properties = new LinkedHashMap<>();
        record.forEachProperty(properties::put);

        return new ResendRequest(
                topic,
                ResentProperties.kept(properties),
                record.body(),
                record.flag(),
                record.sysFlag() & KEPT_FLAGS,
                record.bornTimestamp());
    }

    /** Like {@link #with}, for an operator's changes. An edited message is no longer what an MQTT client published. */
    ResendRequest edited(byte @Nullable [] newBody, @Nullable Map<String, String> changes) {
        ResendRequest copy = with(newBody, changes);
        copy.properties.remove(PropertyNames.PAYER); // it would charge the message to any user
        if (!copy.hasContentOf(this)) {
            MqttOrigin.removeUser(copy.properties);
        }
        return copy;
    }

    boolean hasContentOf(ResendRequest other) {
        return properties.equals(other.properties) && Arrays.equals(body, other.body);
    }

    /** Returns a copy with changed properties and a new body. A null {@code newBody} keeps the old body. */
    ResendRequest with(byte @Nullable [] newBody, @Nullable Map<String, String> changes) {
        Map<String, String> all = FieldEdits.edited(properties, changes, newBody);
        all.values().removeIf(String::isEmpty); // the log cannot store empty property values

        return newBody == null
                ? new ResendRequest(topic, all, body, flag, sysFlag, bornMs, alongside, queueId)
                : new ResendRequest(topic, all, newBody, flag, sysFlag & FLAGS_OF_ANY_BODY, bornMs, alongside, queueId);
    }

    ResendRequest with(AppendRule rule) {
        return new ResendRequest(topic, properties, body, flag, sysFlag, bornMs, rule, queueId);
    }

    /** Returns a copy for the queue that a timer's producer has chosen. A timer that follows its key is routed again. */
    ResendRequest toQueueOf(MessageRecord timer) {
        String stored = timer.property(PropertyNames.REAL_QUEUE_ID);
        int chosen = Destination.followsKey(stored) || properties.containsKey(PropertyNames.SHARDING_KEY)
                ? SendTarget.ANY_QUEUE
                : (int) MessageProperties.number(stored, SendTarget.ANY_QUEUE);
        return toQueue(chosen);
    }

    ResendRequest toQueue(int chosen) {
        return new ResendRequest(topic, properties, body, flag, sysFlag, bornMs, alongside, chosen);
    }

    /**
     * Returns the queue for this copy of a Kafka record: its original's, unless the key was edited. Only the producer
     * knows how it has hashed the key. Any other copy is placed like a new message.
     *
     * @param origin the topic that has the original's queue; null if the copy goes to another one
     */
    int queueLike(MessageRecord original, long originalQueueId, @Nullable Topic origin) {
        boolean staysThere = (sysFlag & SysFlag.ORDERED_BY_KEY) != 0
                && origin != null
                && originalQueueId >= 0
                && originalQueueId < origin.writeQueues()
                && Objects.equals(Partitioner.key(original::property), Partitioner.key(properties::get));
        return staysThere ? (int) originalQueueId : SendTarget.ANY_QUEUE;
    }

    /** Returns a copy with the expiry time of a timer that is moved. Other resent messages lose theirs. */
    ResendRequest withExpiryOf(MessageRecord timer) {
        String time = timer.property(PropertyNames.EXPIRES_AT_MS);
        return time == null ? this : with(null, Map.of(PropertyNames.EXPIRES_AT_MS, time));
    }

    ProduceRequest toProduceRequest() {
        // No retry limit, so that a message resent to a retry topic is not dead-lettered before it has failed again.
        var options = new StoreOptions(new ServerOrigin(alongside, true), SendOptions.NONE, "", Integer.MAX_VALUE);
        return new ProduceRequest(
                SingleMessage.of(body, properties, flag, sysFlag, bornMs),
                queueId == SendTarget.ANY_QUEUE
                        ? new SendTarget.AnyShard(topic, null)
                        : new SendTarget.OneQueue(topic, null, queueId, 0),
                options);
    }
}
