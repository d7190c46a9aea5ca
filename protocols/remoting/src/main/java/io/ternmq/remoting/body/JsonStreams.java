package io.ternmq.remoting.body;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads and writes bodies with Jackson's streaming API. */
final class JsonStreams {
    private static final int NESTING_MAX = 16;
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(NESTING_MAX).build())
            .build();

    private JsonStreams() {}

    static byte[] toBytes(JsonBody body) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(512);
        try (JsonGenerator json = FACTORY.createGenerator(bytes)) {
            body.writeTo(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static String toText(JsonBody body) {
        return new String(toBytes(body), StandardCharsets.UTF_8);
    }

    /** Parses one object from the readable bytes and passes its fields to the reader. */
    static void readObject(ByteBuf body, FieldReader reader) {
        try (InputStream bytes = new ByteBufInputStream(body.duplicate());
                JsonParser json = FACTORY.createParser(bytes)) {
            json.nextToken();
            readFields(json, reader);
        } catch (IOException e) {
            throw new BodyFormatException("body: " + firstLine(e) + " (expected: a JSON object)", e);
        }
    }

    /** Parses one JSON object and returns the elements of the array {@code field}; empty if the field is missing. */
    static <T> List<T> readList(ByteBuf body, String field, ElementReader<T> reader) {
        List<T> elements = new ArrayList<>();
        readObject(body, (name, value) -> {
            if (name.equals(field)) {
                elements.addAll(readArray(value, reader));
            }
        });
        return elements;
    }

    /** Reads the object at the parser's position. Fields that the reader does not consume are skipped. */
    static void readFields(JsonParser json, FieldReader reader) throws IOException {
        if (json.currentToken() != JsonToken.START_OBJECT) {
            throw new BodyFormatException("body: " + json.currentToken() + " (expected: a JSON object)");
        }
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            json.nextToken();
            if (json.currentToken() != JsonToken.VALUE_NULL) {
                reader.field(name, json);
            }
            if (json.currentToken() == JsonToken.START_OBJECT || json.currentToken() == JsonToken.START_ARRAY) {
                json.skipChildren();
            }
        }
    }

    /** Reads the array at the parser's position, passing each element to the reader. */
    static <T> List<T> readArray(JsonParser json, ElementReader<T> reader) throws IOException {
        return readArray(json, Integer.MAX_VALUE, reader);
    }

    /** Reads the array at the parser's position; fails if it has more than {@code countMax} elements. */
    static <T> List<T> readArray(JsonParser json, int countMax, ElementReader<T> reader) throws IOException {
        if (json.currentToken() != JsonToken.START_ARRAY) {
            throw new BodyFormatException("body: " + json.currentToken() + " (expected: a JSON array)");
        }
        String name = json.currentName();
        List<T> elements = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            if (elements.size() == countMax) {
                throw new BodyFormatException(name + ": too many elements (expected: at most " + countMax + ")");
            }
            elements.add(reader.element(json));
        }
        return elements;
    }

    static Map<String, String> readStringMap(JsonParser json) throws IOException {
        Map<String, String> texts = new TreeMap<>();
        readFields(json, (name, value) -> texts.put(name, value.getText()));
        return texts;
    }

    private static String firstLine(IOException e) {
        String message = String.valueOf(e.getMessage());
        int end = message.indexOf('\n');
        return end < 0 ? message : message.substring(0, end);
    }

    /** Reads one field. The parser is at the value's first token and must be left there or at its last token. */
    @FunctionalInterface
    interface FieldReader {
        void field(String name, JsonParser value) throws IOException;
    }

    /** Reads one array element. The parser is at its first token and must be left at its last. */
    @FunctionalInterface
    interface ElementReader<T> {
        T element(JsonParser json) throws IOException;
    }
}
