package io.ternmq.admin.definition;

import io.ternmq.admin.AdminException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** A message's body in a document: a string, or any other JSON value. As a record, it would be exported with fields. */
public final class BodyValue {

    private final String text;
    private final boolean isJson;

    public enum Encoding {
        TEXT,
        JSON,
        BASE64
    }

    private BodyValue(String text, boolean isJson) {
        this.text = text;
        this.isJson = isJson;
    }

    public static BodyValue ofText(String text) {
        return new BodyValue(text, false);
    }

    /** @param json a value other than a string */
    public static BodyValue ofJson(String json) {
        return new BodyValue(json, true);
    }

    /** Returns {@code TEXT} for UTF-8 without control characters other than line breaks and tabs, or else Base64. */
    static Encoding encodingOf(byte[] body) {
        try {
            boolean isText = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(body))
                    .chars()
                    .allMatch(c -> c >= ' ' || c == '\n' || c == '\r' || c == '\t');
            return isText ? Encoding.TEXT : Encoding.BASE64;
        } catch (CharacterCodingException binary) {
            return Encoding.BASE64;
        }
    }

    static BodyValue of(byte[] body, Encoding encoding) {
        return ofText(
                encoding == Encoding.BASE64
                        ? Base64.getEncoder().encodeToString(body)
                        : new String(body, StandardCharsets.UTF_8));
    }

    byte[] bytes(@Nullable Encoding encoding) {
        if (encoding == Encoding.JSON) {
            return DefinitionValues.json(tree()).getBytes(StandardCharsets.UTF_8);
        } else if (isJson && text.equals("null")) {
            return new byte[0];
        } else if (isJson && encoding != null) {
            throw AdminException.invalidValue("body", "not a string", "a string, or \"encoding\": \"json\"");
        } else if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw AdminException.invalidValue("body", "an unpaired surrogate", "valid Unicode, or bytes in Base64");
        }
        try {
            return encoding == Encoding.BASE64
                    ? Base64.getDecoder().decode(text)
                    : text.getBytes(StandardCharsets.UTF_8);
        } catch (IllegalArgumentException invalid) {
            throw AdminException.invalidValue("body", "invalid Base64", "Base64, as the encoding specifies");
        }
    }

    Object tree() {
        return isJson ? new Literal(text) : text;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof BodyValue body && text.equals(body.text) && isJson == body.isJson;
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }
}
