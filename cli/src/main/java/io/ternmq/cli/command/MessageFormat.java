package io.ternmq.cli.command;

import io.ternmq.admin.MessageKeys;
import io.ternmq.admin.NameEscaping;
import io.ternmq.cli.client.MessageDetails;
import io.ternmq.cli.mqtt.CliMqttClient;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.client.json.JsonText;
import io.ternmq.engine.BinaryProperties;
import io.ternmq.protocol.message.BinaryFields;
import io.ternmq.protocol.message.PropertyNames;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Formats messages for output, as text or JSON. */
public final class MessageFormat {

    private MessageFormat() {}

    public static String json(MessageDetails message) {
        return JsonText.line(fields(message));
    }

    public static Map<String, Object> fields(MessageDetails message) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("topic", NameEscaping.unescape(message.topic()));
        fields.put("queue", message.queueId());
        fields.put("offset", message.queueOffset());
        fields.put("id", message.id());
        fields.put("offsetId", message.offsetId());
        fields.put("tag", message.tag());
        fields.put("keys", MessageKeys.unescape(message.keys()));
        fields.put("keyList", MessageKeys.split(message.keys()));
        fields.put("bornMs", message.bornMs());
        fields.put("storedMs", message.storedMs());
        fields.put("reconsumeTimes", message.reconsumeTimes());
        fields.put("partition", message.partition());
        fields.put("properties", message.properties());
        if (Stream.of(PropertyNames.BINARY_KEY, PropertyNames.BINARY_HEADERS, PropertyNames.NULL_BODY)
                .anyMatch(message.properties()::containsKey)) {
            fields.put("binary", binary(message));
        }
        putBody(fields, message.body());
        return fields;
    }

    /** Has the same form as in the REST API. */
    private static Map<String, Object> binary(MessageDetails message) {
        Map<String, Object> fields = new LinkedHashMap<>();
        BinaryProperties.key(message.properties())
                .ifPresent(key -> fields.put("key", Base64.getEncoder().encodeToString(key)));
        fields.put("nullBody", isBodyNull(message));
        fields.put(
                "headers",
                BinaryFields.of(message.properties()).headers().stream()
                        .map(MessageFormat::header)
                        .toList());
        return fields;
    }

    private static Map<String, Object> header(BinaryFields.Header header) {
        byte[] value = header.value();
        if (value == null) {
            return Fields.of("name", header.name(), "encoding", "text");
        }
        Optional<String> text = text(value).filter(MessageFormat::isPrintable);
        String shown = text.orElseGet(() -> Base64.getEncoder().encodeToString(value));
        return Fields.of("name", header.name(), "encoding", text.isPresent() ? "text" : "base64", "value", shown);
    }

    private static boolean isBodyNull(MessageDetails message) {
        return BinaryProperties.isBodyNull(message.body(), message.properties());
    }

    public static void putBody(Map<String, Object> fields, byte[] bytes) {
        text(bytes)
                .ifPresentOrElse(
                        body -> fields.put("body", body),
                        () -> fields.put("bodyBase64", Base64.getEncoder().encodeToString(bytes)));
    }

    public static String json(CliMqttClient.Incoming message) {
        Map<String, Object> fields =
                Fields.of("topic", message.topic(), "qos", message.qos(), "retained", message.isRetained());
        fields.put("properties", message.properties());
        putBody(fields, message.body());
        return JsonText.line(fields);
    }

    public static String line(MessageDetails message, boolean hex) {
        var line = new StringBuilder();
        line.append(message.partition() < 0 ? message.queueId() : message.partition())
                .append('/')
                .append(message.queueOffset());
        line.append("  ").append(Instant.ofEpochMilli(message.storedMs()));
        line.append("  ").append(message.id());
        if (!message.tag().isEmpty()) {
            line.append("  tag=").append(field(message.tag()));
        }
        if (!message.keys().isEmpty()) {
            line.append("  keys=").append(field(MessageKeys.unescape(message.keys())));
        } else if (message.properties().containsKey(PropertyNames.BINARY_KEY)) {
            Optional.ofNullable(BinaryFields.of(message.properties()).key())
                    .ifPresent(key -> line.append("  keys=").append(body(key, true)));
        }
        if (message.reconsumeTimes() > 0) {
            line.append("  retries=").append(message.reconsumeTimes());
        }
        return line.append("  ")
                .append(isBodyNull(message) ? "(null)" : body(message.body(), hex))
                .toString();
    }

    /** Unlike a body, a key or a tag must not break its line. */
    private static String field(String text) {
        return body(text.getBytes(StandardCharsets.UTF_8), text.chars().anyMatch(Character::isISOControl));
    }

    /** Returns a body as text if it is printable, and otherwise in hex. */
    public static String body(byte[] bytes, boolean hex) {
        Optional<String> body = hex ? Optional.empty() : text(bytes).filter(MessageFormat::isPrintable);
        return body.orElseGet(() -> "0x" + HexFormat.of().formatHex(bytes));
    }

    private static Optional<String> text(byte[] body) {
        try {
            return Optional.of(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(body))
                    .toString());
        } catch (CharacterCodingException binary) {
            return Optional.empty();
        }
    }

    private static boolean isPrintable(String text) {
        return text.codePoints().noneMatch(c -> Character.isISOControl(c) && c != '\t' && c != '\n' && c != '\r');
    }
}
