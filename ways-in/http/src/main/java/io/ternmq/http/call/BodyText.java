package io.ternmq.http.call;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * A message's body in JSON, which knows no bytes.
 *
 * @param encoding what the value is
 * @param value a text, or for {@link Encoding#JSON} any JSON
 */
public record BodyText(Encoding encoding, Object value) {

    /** How bytes become JSON. */
    public enum Encoding {
        /** A text, in UTF-8. */
        TEXT,
        /** JSON as it is. */
        JSON,
        /** Bytes in Base64. */
        BASE64
    }

    /** @param wanted the preferred encoding, or null for text; @return Base64 for a body that is neither */
    public static BodyText of(byte[] body, @Nullable Encoding wanted) {
        if (wanted == Encoding.BASE64 || !isText(body)) {
            return new BodyText(Encoding.BASE64, Base64.getEncoder().encodeToString(body));
        }
        return wanted == Encoding.JSON && Json.isValid(body)
                ? new BodyText(Encoding.JSON, RawJson.ofDocument(body))
                : new BodyText(Encoding.TEXT, new String(body, StandardCharsets.UTF_8));
    }

    /** @return the bytes of a body that a request brought; rejects one that does not fit its encoding */
    public static byte[] bytes(@Nullable RawJson body, @Nullable Encoding encoding) {
        if (body == null || (body.isNull() && encoding != Encoding.JSON)) {
            return new byte[0];
        }
        if (encoding == Encoding.JSON || (encoding == null && !body.isString())) {
            return body.bytes();
        }
        if (!body.isString()) {
            throw new ProblemException(Problem.wrongValue("body", "no text", "a text, or \"encoding\": \"json\""));
        }
        byte[] text = body.unescaped();
        try {
            return encoding == Encoding.BASE64 ? Base64.getDecoder().decode(text) : text;
        } catch (IllegalArgumentException e) {
            throw new ProblemException(Problem.wrongValue("body", "no Base64", "bytes in Base64, as encoding says"));
        }
    }

    /** @return whether the bytes are UTF-8 without control characters other than line breaks and tabs */
    private static boolean isText(byte[] body) {
        for (byte b : body) {
            if (b >= 0 && b < ' ' && b != '\n' && b != '\r' && b != '\t') {
                return false;
            }
        }
        return ByteBufUtil.isText(Unpooled.wrappedBuffer(body), StandardCharsets.UTF_8);
    }
}
