package io.ternmq.cli.message;

import io.netty.buffer.Unpooled;
import io.ternmq.Partition;
import io.ternmq.UnavailableException;
import io.ternmq.admin.MessageKeys;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.NameEscaping;
import io.ternmq.cli.command.MessageFormat;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.json.JsonText;
import io.ternmq.engine.BinaryProperties;
import io.ternmq.protocol.message.BinaryFields;
import io.ternmq.protocol.message.FieldEdits;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ReservedProperties;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A line of {@code tern sub --json}, {@code tern list --json} or a JSON Lines export, as a message to send again. */
@SuppressWarnings("ArrayRecordComponent") // messages are never compared
public record ExportedMessage(Map<String, String> properties, byte[] body) {
    /** The maximum line length: twice the largest body, in case every byte is escaped, plus room for the properties. */
    static final int LINE_BYTES_MAX = 2 * BodyOptions.SIZE_MAX + (256 << 10);

    static final String NO_MESSAGE =
            "no message (expected: JSON with topic, offsetId and body; without --json, each line is a body)";

    /** The system properties that a sender sets. Other system properties describe an earlier delivery. */
    private static final Set<String> OF_SENDER = Set.of(
            PropertyNames.KEYS,
            PropertyNames.TAGS,
            PropertyNames.SHARDING_KEY,
            PropertyNames.LANE,
            PropertyNames.PRIORITY);

    /** Returns the line's fields; empty unless they include the topic and the id of an exported message. */
    public static Optional<JsonObject> fields(byte[] line) {
        try {
            JsonObject fields = JsonObject.read(Unpooled.wrappedBuffer(line));
            return fields.names().containsAll(List.of("topic", "offsetId")) ? Optional.of(fields) : Optional.empty();
        } catch (UnavailableException notJson) {
            return Optional.empty();
        }
    }

    /** @throws IllegalArgumentException if the line is no exported message */
    static JsonObject requireFields(byte[] line) {
        return fields(line)
                .filter(found -> found.names().contains("body") || found.names().contains("bodyBase64"))
                .orElseThrow(() -> new IllegalArgumentException(NO_MESSAGE));
    }

    /** Returns what an unchanged export of the message is read as, apart from the body. */
    public static ExportedMessage of(MessageView message) {
        return read(JsonText.line(MessageFormat.fields(message.truncatedTo(0))).getBytes(StandardCharsets.UTF_8));
    }

    /** @throws IllegalArgumentException if the line is not a whole exported message */
    public static ExportedMessage read(byte[] line) {
        return read(requireFields(line), Map.of(), new BinaryFields(null, false, List.of()));
    }

    /**
     * @param overrides properties that replace the message's own
     * @throws IllegalArgumentException if the line is not a whole exported message
     */
    static ExportedMessage read(JsonObject fields, Map<String, String> overrides, BinaryFields added) {
        if (fields.text("truncated", "").equals("true")) {
            throw new IllegalArgumentException("truncated: true (expected: a whole body)");
        }
        Map<String, String> properties = new LinkedHashMap<>();
        JsonObject exported = fields.object("properties");
        for (String name : exported.names()) {
            if (OF_SENDER.contains(name)
                    || BinaryProperties.NAMES.contains(name)
                    || !ReservedProperties.contains(name)) {
                properties.put(name, exported.text(name, ""));
            }
        }
        putIfSet(properties, PropertyNames.UNIQUE_KEY, fields.text("id", ""));
        putIfSet(properties, PropertyNames.TAGS, fields.text("tag", ""));
        putIfSet(
                properties,
                PropertyNames.KEYS,
                MessageKeys.join(fields.texts(fields.names().contains("keyList") ? "keyList" : "keys")));
        properties.forEach((name, value) -> {
            if (name.isEmpty() || value.isEmpty() || name.indexOf('\1') >= 0 || (name + value).indexOf('\2') >= 0) {
                throw new IllegalArgumentException(
                        "property: '" + name + "=" + value + "' (expected: neither empty nor with control characters)");
            }
        });
        return new ExportedMessage(
                FieldEdits.with(FieldEdits.edited(properties, overrides, null), added), body(fields));
    }

    /**
     * Prepares a dead letter as a redrive does: without its failure, and marked so that deduplication lets it pass.
     *
     * @param fields of the line that this message was read from
     */
    ExportedMessage redrivenIfDead(JsonObject fields) {
        Set<String> names = Set.copyOf(fields.object("properties").names());
        if (!names.contains(PropertyNames.DEAD_LETTER_ORIGIN_TOPIC)
                && !names.contains(PropertyNames.DEAD_LETTER_RETRIES)) {
            return this;
        }
        Map<String, String> kept = new LinkedHashMap<>(properties);
        kept.keySet().removeAll(Set.of(PropertyNames.FAILURE, PropertyNames.FAILURE_MS));
        kept.put(PropertyNames.REDRIVEN_FROM, fields.text("offsetId", "?"));
        return new ExportedMessage(kept, body);
    }

    /** Returns the partition that a Kafka producer has chosen, if this is its dead letter with the same key and topic. */
    @Nullable
    Partition originalPartition(JsonObject fields, String topic) {
        JsonObject stored = fields.object("properties");
        long queueId = MessageProperties.number(stored.text(PropertyNames.ORIGIN_QUEUE_ID, ""), -1);
        boolean returns = queueId >= 0
                && stored.text(PropertyNames.DEAD_LETTER_ORIGIN_TOPIC, "").equals(NameEscaping.escape(topic))
                && stored.text(PropertyNames.KEYS, "").equals(properties.getOrDefault(PropertyNames.KEYS, ""))
                && Objects.equals(
                        BinaryFields.storedKey(name -> stored.text(name, "")),
                        BinaryFields.storedKey(name -> properties.getOrDefault(name, "")));
        return returns ? new Partition(topic, fields.text("broker", ""), (int) queueId) : null;
    }

    private static void putIfSet(Map<String, String> properties, String name, String value) {
        if (!value.isEmpty()) {
            properties.put(name, value);
        }
    }

    private static byte[] body(JsonObject fields) {
        boolean isBinary = fields.names().contains("bodyBase64");
        String encoding = isBinary ? "base64" : fields.text("encoding", "text");
        if (!(fields.toMap().get(isBinary ? "bodyBase64" : "body") instanceof String body)
                || !List.of("text", "base64").contains(encoding)) {
            throw new IllegalArgumentException(
                    "body: encoded as " + encoding + " (expected: a string of text or base64)");
        }
        try {
            return encoding.equals("text")
                    ? body.getBytes(StandardCharsets.UTF_8)
                    : Base64.getDecoder().decode(body);
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException("body: " + invalid.getMessage() + " (expected: Base64)", invalid);
        }
    }
}
