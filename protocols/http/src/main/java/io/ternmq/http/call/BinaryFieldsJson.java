package io.ternmq.http.call;

import io.ternmq.protocol.message.BinaryFields;
import io.ternmq.protocol.message.FieldEdits;
import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.PropertyNames;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The parts of a message that its text keys and properties cannot show, in requests and responses. */
public record BinaryFieldsJson(
        @Nullable String key,
        @Nullable Boolean nullBody,
        @Nullable List<BinaryHeader> headers) {

    private static final int SHOWN_CHARS_MAX = 100;

    /** A header; its name may repeat. */
    public record BinaryHeader(
            @Nullable String name,
            BodyText.@Nullable Encoding encoding,
            @Nullable String value) {

        private BinaryFields.Header decode() {
            if (name == null) {
                throw ProblemException.invalid("binary.headers", "a header without a name", "a name in each");
            }
            if (encoding == BodyText.Encoding.JSON) {
                throw ProblemException.invalid("binary.headers", "the encoding json", "text or base64");
            }
            if (value == null) {
                return new BinaryFields.Header(name, null);
            }
            boolean isBase64 = encoding == BodyText.Encoding.BASE64;
            return new BinaryFields.Header(
                    name, isBase64 ? base64("binary.headers", value) : value.getBytes(StandardCharsets.UTF_8));
        }

        private static BinaryHeader of(BinaryFields.Header header) {
            byte[] value = header.value();
            BodyText text = BodyText.of(value == null ? new byte[0] : value, null);
            return new BinaryHeader(
                    header.name(),
                    text.encoding(),
                    value == null ? null : text.value().toString());
        }
    }

    /** Returns the properties of a message to send with these fields added; rejects those that contradict them. */
    public Map<String, String> addTo(Map<String, String> properties, byte[] body) {
        boolean isBodyNull = Boolean.TRUE.equals(nullBody);
        if (isBodyNull && body.length > 0) {
            throw ProblemException.invalid("body", body.length + " bytes", "none, as nullBody is set");
        }
        String textKeys = properties.getOrDefault(PropertyNames.KEYS, "");
        if (key != null && !textKeys.isEmpty()) {
            throw ProblemException.invalid("key", textKeys, "none, as a binary key is given");
        }
        var fields = new BinaryFields(
                key == null ? null : base64("binary.key", key),
                isBodyNull,
                headers == null
                        ? List.of()
                        : headers.stream().map(BinaryHeader::decode).toList());
        try {
            return FieldEdits.with(properties, fields);
        } catch (MalformedMessageException tooMany) {
            throw ProblemException.invalid(
                    "binary.headers",
                    fields.headers().size() + " headers",
                    "at most " + BinaryFields.HEADERS_MAX + " with the properties");
        }
    }

    private static byte[] base64(String field, String text) {
        byte[] bytes = Parameter.fromBase64(text);
        if (bytes == null) {
            String shown = text.length() > SHOWN_CHARS_MAX ? text.substring(0, SHOWN_CHARS_MAX) + "…" : text;
            throw ProblemException.invalid(field, shown, "Base64");
        }
        return bytes;
    }

    /** Returns null if the message has no such parts. */
    static @Nullable BinaryFieldsJson of(Map<String, String> properties) {
        if (!BinaryFields.arePresentIn(properties)) {
            return null;
        }
        boolean hasKey = BinaryFields.storedKey(properties::get) != null;
        BinaryFields fields = BinaryFields.of(properties);
        byte[] key = fields.key();
        return new BinaryFieldsJson(
                hasKey && key != null ? Base64.getEncoder().encodeToString(key) : null,
                fields.isBodyNull(),
                fields.headers().stream().map(BinaryHeader::of).toList());
    }
}
