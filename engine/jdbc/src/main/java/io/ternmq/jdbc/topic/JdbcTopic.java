package io.ternmq.jdbc.topic;

import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.QueueSelector;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.MessageKeys;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.SentId;
import io.ternmq.protocol.attribute.Deduplication;
import io.ternmq.protocol.attribute.Priority;
import io.ternmq.protocol.message.BinaryFields;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.send.SendIdentity;
import io.ternmq.protocol.send.SendOptions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of a topic's metadata.
 *
 * @param id its database id; never reused
 * @param writable the number of leading partitions that accept sends
 * @param parts all partitions, in order
 */
public record JdbcTopic(int id, String name, int writable, List<JdbcPartition> parts, Map<String, String> attributes) {

    /** The attribute that stores a topic's permission. It is not shown as an attribute. */
    public static final String READ_ONLY = "read-only";

    public JdbcTopic {
        parts = List.copyOf(parts);
        attributes = Map.copyOf(attributes);
    }

    public boolean isReadOnly() {
        return attributes.containsKey(READ_ONLY);
    }

    /** @throws InvalidRequestException if the topic is read-only */
    public void requireWritable() {
        if (isReadOnly()) {
            throw new InvalidRequestException(notWritable());
        }
    }

    /** Like {@link #requireWritable}, for a send that an operator or a schedule has asked for. */
    public void requireWritableForAdmin() {
        if (isReadOnly()) {
            throw new AdminException(AdminException.Kind.FORBIDDEN, "not-permitted", notWritable());
        }
    }

    private String notWritable() {
        return "the topic '" + name + "' is not writable";
    }

    public List<Partition> partitions() {
        return parts.stream().map(JdbcPartition::partition).toList();
    }

    List<Partition> writablePartitions() {
        return List.copyOf(partitions().subList(0, Math.min(writable, parts.size())));
    }

    /** Selects the partition for a message that the engine itself sends. */
    public JdbcPartition route(QueueSelector selector, Map<String, String> properties) {
        Message message = Message.to(name);
        String key = selectingKey(properties);
        if (!key.isEmpty()) {
            message = message.orderingGroup(key);
        } else if (isPrioritized()) {
            return ofPriority(properties.getOrDefault(PropertyNames.PRIORITY, ""));
        }
        return parts.get(selector.select(message, writablePartitions()).id());
    }

    /** Returns the number of partitions among which {@link #route} chooses by key; 0 if no key selects the partition. */
    public int routeSize(Map<String, String> properties) {
        return selectingKey(properties).isEmpty() ? 0 : writablePartitions().size();
    }

    private String selectingKey(Map<String, String> properties) {
        return isPrioritized() ? properties.getOrDefault(PropertyNames.SHARDING_KEY, "") : routingKey(properties);
    }

    /** Like {@link io.ternmq.engine.OutgoingMessage#routingKey}, for a stored message. */
    public static String routingKey(Map<String, String> properties) {
        List<String> keys = MessageKeys.split(properties.get(PropertyNames.KEYS));
        return properties.getOrDefault(
                PropertyNames.SHARDING_KEY,
                keys.isEmpty() ? Objects.requireNonNullElse(BinaryFields.storedKey(properties::get), "") : keys.get(0));
    }

    /** Returns whether this is a priority topic, in which each partition holds the messages of one priority. */
    public boolean isPrioritized() {
        return Priority.isDeclared(attributes);
    }

    /** Returns the partition for the given priority. Applies only to priority topics. */
    public JdbcPartition ofPriority(String priority) {
        return parts.get(Priority.queueId(priority, Math.min(writable, parts.size())));
    }

    /** Returns the deduplication window in milliseconds, or 0 if there is none. */
    public long deduplicationMs() {
        return Deduplication.windowMs(attributes);
    }

    /** Returns null if the call is never retried. */
    public @Nullable SentId requestId(SendOptions options, SendOptions.Call call) {
        SendIdentity identity = options.identity(withIdColumn(call), deduplicationMs());
        String name = identity.request();
        return name == null ? null : SentId.of(id, name, options.requestKeptMs(call, identity));
    }

    public List<SentId> abandonedIds(SendOptions options) {
        return options.abandoned().stream()
                .flatMap(call -> Stream.ofNullable(requestId(options, call)))
                .toList();
    }

    private static SendOptions.Call withIdColumn(SendOptions.Call call) {
        return new SendOptions.Call(call.action(), call.requestId(), NewMessage.idColumn(call.messageId()));
    }

    /** @param idColumn see {@link io.ternmq.jdbc.sql.NewMessage#idColumn} */
    public SentId sentId(String idColumn) {
        return SentId.of(id, idColumn, deduplicationMs());
    }
}
