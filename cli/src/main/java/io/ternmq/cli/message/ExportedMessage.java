package io.ternmq.cli.message;

import io.netty.buffer.Unpooled;
import io.ternmq.UnavailableException;
import io.ternmq.admin.MessageKeys;
import io.ternmq.client.json.JsonObject;
import io.ternmq.engine.BinaryProperties;
import io.ternmq.protocol.message.BinaryFields;
import io.ternmq.protocol.message.FieldEdits;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ReservedProperties;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A line of {@code tern sub --json}, {@code tern list --json} or a JSON Lines export, as a message to send again. */
@SuppressWarnings("ArrayRecordComponent") // messages are never compared
record ExportedMessage(Map<String, String> properties, byte[] body) {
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
    static Optional<JsonObject> fields(byte[] line) {
        try {
            JsonObject fields = JsonObject.read(Unpooled.wrappedBuffer(line));
            return fields.names().containsAll(List.of("topic", "offsetId")) ? Optional.of(fields) : Optional.empty();
        } catch (UnavailableException notJson) {
            return Optional.empty();
        }
    }

    /**
     * @param overrides properties that replace the message's own
     * @throws IllegalArgumentException if the line is not a whole exported message
     */
    static ExportedMessage read(byte[] line, Map<String, String> overrides, BinaryFields added) {
        JsonObject fields = fields(line)
                .filter(found -> found.names().contains("body") || found.names().contains("bodyBase64"))
                .orElseThrow(() -> new IllegalArgumentException(NO_MESSAGE));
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
