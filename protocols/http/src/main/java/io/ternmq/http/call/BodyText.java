package io.ternmq.http.call;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * A message body represented in JSON, which has no binary type.
 *
 * @param value a string, or any JSON value for {@link Encoding#JSON}
 */
public record BodyText(Encoding encoding, Object value) {

    public enum Encoding {
        TEXT,
        JSON,
        BASE64
    }

    /**
     * Encodes a body, falling back to Base64 if it is not text.
     *
     * @param preferred the preferred encoding, or null for text
     */
    public static BodyText of(byte[] body, @Nullable Encoding preferred) {
        if (preferred == Encoding.BASE64 || !isText(body)) {
            return new BodyText(Encoding.BASE64, Base64.getEncoder().encodeToString(body));
        }
        return preferred == Encoding.JSON && Json.isValid(body)
                ? new BodyText(Encoding.JSON, RawJson.ofDocument(body))
                : new BodyText(Encoding.TEXT, new String(body, StandardCharsets.UTF_8));
    }

    /** Decodes a body from a request; rejects one that does not match its encoding. */
    public static byte[] bytes(@Nullable RawJson body, @Nullable Encoding encoding) {
        if (body == null || (body.isNull() && encoding != Encoding.JSON)) {
            return new byte[0];
        }
        if (encoding == Encoding.JSON || (encoding == null && !body.isString())) {
            return body.bytes();
        }
        if (!body.isString()) {
            throw ProblemException.invalid("body", "not a string", "a string, or \"encoding\": \"json\"");
        }
        byte[] text = body.unescaped();
        try {
            return encoding == Encoding.BASE64 ? Base64.getDecoder().decode(text) : text;
        } catch (IllegalArgumentException e) {
            throw ProblemException.invalid("body", "invalid Base64", "Base64, as the encoding specifies");
        }
    }

    /** Returns whether the bytes are UTF-8 without control characters other than line breaks and tabs. */
    private static boolean isText(byte[] body) {
        for (byte b : body) {
            if (b >= 0 && b < ' ' && b != '\n' && b != '\r' && b != '\t') {
                return false;
            }
        }
        return ByteBufUtil.isText(Unpooled.wrappedBuffer(body), StandardCharsets.UTF_8);
    }
}
