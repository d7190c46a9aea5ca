package io.ternmq.http.call;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * A user's JSON value, kept as the bytes it was written in. It is never parsed into a tree: a tree changes numbers and
 * takes up to a hundred times the memory. Immutable.
 */
public final class RawJson implements JsonSerializable {
    private static final int HEX_DIGITS = 4;

    private final byte[] source;
    private final int start;
    private final int end;

    private RawJson(byte[] source, int start, int end) {
        this.source = source;
        this.start = start;
        this.end = end;
    }

    public static RawJson ofText(String text) {
        byte[] json = Json.bytes(text);
        return new RawJson(json, 0, json.length);
    }

    /**
     * Wraps a document, excluding surrounding whitespace.
     *
     * @param document exactly one valid JSON value
     */
    static RawJson ofDocument(byte[] document) {
        int start = 0;
        int end = document.length;
        while (isWhitespace(document[start])) {
            start++;
        }
        while (isWhitespace(document[end - 1])) {
            end--;
        }
        return new RawJson(document, start, end);
    }

    private static boolean isWhitespace(byte b) {
        return b == ' ' || b == '\n' || b == '\r' || b == '\t';
    }

    /**
     * Skips the parser's current value and returns it unparsed.
     *
     * @param source the parser's whole input, which starts at index 0
     * @return a view of the value; a string is validated only when the parser advances
     */
    static RawJson capture(JsonParser in, byte[] source) throws IOException {
        int start = (int) in.currentTokenLocation().getByteOffset();
        if (in.currentToken() == JsonToken.VALUE_STRING) {
            return new RawJson(source, start, stringEnd(source, start));
        }
        in.skipChildren();
        return new RawJson(source, start, (int) in.currentLocation().getByteOffset());
    }

    /**
     * Finds the end of a string without using the parser, because the parser would decode the whole string to UTF-16.
     */
    private static int stringEnd(byte[] source, int start) {
        int at = start + 1;
        while (at < source.length && source[at] != '"') {
            at += source[at] == '\\' ? 2 : 1;
        }
        return Math.min(at + 1, source.length);
    }

    public boolean isString() {
        return source[start] == '"';
    }

    public boolean isNull() {
        return source[start] == 'n';
    }

    public byte[] bytes() {
        return Arrays.copyOfRange(source, start, end);
    }

    /** Returns the content of a string in UTF-8; rejects an unpaired surrogate, which has no UTF-8 form. */
    byte[] unescaped() {
        byte[] text = new byte[end - start - 2];
        int length = 0;
        int at = start + 1;
        while (at < end - 1) {
            if (source[at] != '\\') {
                text[length++] = source[at++];
            } else if (source[at + 1] != 'u') {
                text[length++] = escaped(source[at + 1]);
                at += 2;
            } else {
                int codePoint = codePointAt(at);
                for (byte b : Character.toString(codePoint).getBytes(StandardCharsets.UTF_8)) {
                    text[length++] = b;
                }
                at += Character.charCount(codePoint) * (2 + HEX_DIGITS);
            }
        }
        return length == text.length ? text : Arrays.copyOf(text, length);
    }

    private static byte escaped(byte letter) {
        return switch (letter) {
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            default -> letter;
        };
    }

    private int codePointAt(int escape) {
        char first = unitAt(escape);
        if (!Character.isSurrogate(first)) {
            return first;
        }
        int next = escape + 2 + HEX_DIGITS;
        if (source[next] == '\\' && source[next + 1] == 'u' && Character.isSurrogatePair(first, unitAt(next))) {
            return Character.toCodePoint(first, unitAt(next));
        }
        throw ProblemException.invalid(
                "body",
                "unpaired surrogate " + Integer.toHexString(first),
                "valid Unicode, or bytes with \"encoding\": \"base64\"");
    }

    private char unitAt(int escape) {
        return (char) HexFormat.fromHexDigits(new String(source, escape + 2, HEX_DIGITS, StandardCharsets.US_ASCII));
    }

    @Override
    public void serialize(JsonGenerator out, SerializerProvider provider) throws IOException {
        out.writeRawValue(toString());
    }

    @Override
    public void serializeWithType(JsonGenerator out, SerializerProvider provider, TypeSerializer types)
            throws IOException {
        serialize(out, provider);
    }

    @Override
    public String toString() {
        return new String(source, start, end - start, StandardCharsets.UTF_8);
    }
}
