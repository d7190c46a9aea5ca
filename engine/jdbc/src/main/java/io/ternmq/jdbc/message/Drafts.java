package io.ternmq.jdbc.message;

import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.UnsupportedException;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ReservedProperties;
import java.util.LinkedHashMap;
import java.util.Map;

/** Makes rows of messages. */
public final class Drafts {

    /** As on a server. */
    private static final int BODY_BYTES_MAX = 4 << 20;

    private static final int PROPERTIES_CHARS_MAX = 32_767;

    private Drafts() {}

    /**
     * A message as it is sent.
     *
     * @param outgoing the message
     * @param nowMs    when it is made
     * @return its row
     * @throws InvalidRequestException when it cannot be stored
     * @throws UnsupportedException when it has a priority
     */
    public static NewMessage of(OutgoingMessage outgoing, long nowMs) {
        return of(outgoing, nowMs, Map.of());
    }

    /**
     * A message with properties of the queue's own.
     *
     * @param outgoing the message
     * @param nowMs    when it is made
     * @param own      more properties
     * @return its row
     * @throws InvalidRequestException when it cannot be stored
     * @throws UnsupportedException when it has a priority
     */
    public static NewMessage of(OutgoingMessage outgoing, long nowMs, Map<String, String> own) {
        Message message = outgoing.message();
        Map<String, String> properties = new LinkedHashMap<>();
        if (!message.keys().isEmpty()) {
            properties.put(PropertyNames.KEYS, String.join(" ", message.keys()));
        }
        message.tag().ifPresent(tag -> properties.put(PropertyNames.TAGS, tag));
        message.orderingGroup().ifPresent(group -> properties.put(PropertyNames.SHARDING_KEY, group));
        message.lane().ifPresent(lane -> properties.put(PropertyNames.LANE, lane));
        message.id().ifPresent(id -> {
            throw new UnsupportedException(
                    "id: '" + id + "' (expected: none, a queue in a database names messages itself)");
        });
        if (message.priority() > 0) {
            throw new UnsupportedException(
                    "priority: " + message.priority() + " (expected: 0, queues in a database know no priorities)");
        }
        message.properties().forEach((name, value) -> {
            if (ReservedProperties.contains(name)) {
                throw new InvalidRequestException(
                        "property: '" + name + "' (expected: a name that the queue does not use)");
            }
            properties.put(name, value);
        });
        properties.putAll(own);
        return made(outgoing.id(), nowMs, properties, outgoing.body());
    }

    /**
     * A message that was stored before, on its way to another topic.
     *
     * @param stored the message
     * @param own    properties of the queue's own that are set anew
     * @return its row
     */
    public static NewMessage again(StoredMessage stored, Map<String, String> own) {
        Map<String, String> properties = new LinkedHashMap<>(((Origin) stored.origin()).all());
        properties.remove(PropertyNames.FAILURE); // that of an earlier attempt
        properties.remove(PropertyNames.FAILURE_MS);
        properties.putIfAbsent(PropertyNames.RETRY_TOPIC, stored.partition().topic());
        properties.putAll(own);
        return made(stored.id(), stored.sentAt().toEpochMilli(), properties, stored.body());
    }

    private static NewMessage made(String id, long nowMs, Map<String, String> properties, byte[] body) {
        if (body.length > BODY_BYTES_MAX) {
            throw new InvalidRequestException(
                    "body: " + body.length + " bytes (expected: at most " + BODY_BYTES_MAX + ")");
        }
        String text = PropertiesJson.write(properties);
        if (text.length() > PROPERTIES_CHARS_MAX) {
            throw new InvalidRequestException("properties: " + text.length() + " characters as JSON (expected: at most "
                    + PROPERTIES_CHARS_MAX + ")");
        }
        return new NewMessage(id, nowMs, text, body);
    }
}
