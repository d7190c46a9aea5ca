package io.ternmq.client.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.ternmq.UnavailableException;
import io.ternmq.registry.JsonTree;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A lenient JSON object: members that are missing or of another type read as empty. Keys may be unquoted words or
 * numbers, as RocketMQ writes them.
 */
public final class JsonObject {

    private static final JsonObject EMPTY = new JsonObject(Map.of());

    private static final JsonFactory FACTORY = newFactory();

    private final Map<String, Object> members;

    private JsonObject(Map<String, Object> members) {
        this.members = members;
    }

    /**
     * Parses a UTF-8 body; an empty body is an empty object.
     *
     * @throws UnavailableException if the body is malformed
     */
    public static JsonObject read(ByteBuf body) {
        if (!body.isReadable()) {
            return EMPTY;
        }
        try (InputStream bytes = new ByteBufInputStream(body.duplicate());
                JsonParser json = FACTORY.createParser(bytes)) {
            return read(json);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /**
     * Like {@link #read(ByteBuf)}, for maps whose keys are objects. Each such key becomes a string that can be parsed
     * separately.
     */
    public static JsonObject readWithObjectKeys(ByteBuf body) {
        return body.isReadable() ? read(ObjectKeys.quoteKeys(body.toString(StandardCharsets.UTF_8))) : EMPTY;
    }

    /**
     * Parses a string.
     *
     * @throws UnavailableException if it is malformed
     */
    public static JsonObject read(String text) {
        try (JsonParser json = FACTORY.createParser(text)) {
            return read(json);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /** The input is in memory already, and the largest body in Base64 exceeds Jackson's default limit for a string. */
    private static JsonFactory newFactory() {
        var builder = JsonFactory.builder().enable(JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES);
        try {
            return builder.streamReadConstraints(StreamReadConstraints.builder()
                            .maxStringLength(Integer.MAX_VALUE)
                            .build())
                    .build();
        } catch (LinkageError olderJackson) { // an application's Jackson before 2.15 has no such limit
            return builder.build();
        }
    }

    private static JsonObject read(JsonParser json) throws IOException {
        return json.nextToken() == JsonToken.START_OBJECT ? of(JsonTree.read(json)) : EMPTY;
    }

    private static UnavailableException unreadable(IOException why) {
        return new UnavailableException("malformed response body (expected: a JSON object)", why);
    }

    @SuppressWarnings("unchecked") // the keys of a JsonTree are strings
    private static JsonObject of(@Nullable Object value) {
        return value instanceof Map<?, ?> members ? new JsonObject((Map<String, Object>) members) : EMPTY;
    }

    public Set<String> names() {
        return members.keySet();
    }

    /** Returns an ordered, mutable and shallow copy, with nested objects as maps. */
    public Map<String, Object> toMap() {
        return new LinkedHashMap<>(members);
    }

    /** Returns a member as a string; numbers are converted. */
    public String text(String name, String defaultValue) {
        Object value = members.get(name);
        return value == null ? defaultValue : value.toString();
    }

    public long number(String name, long defaultValue) {
        return members.get(name) instanceof Long number ? number : defaultValue;
    }

    public JsonObject object(String name) {
        return of(members.get(name));
    }

    public List<String> texts(String name) {
        return members.get(name) instanceof List<?> list
                ? list.stream().map(Object::toString).toList()
                : List.of();
    }

    public List<JsonObject> objects(String name) {
        return members.get(name) instanceof List<?> list
                ? list.stream()
                        .filter(Map.class::isInstance)
                        .map(JsonObject::of)
                        .toList()
                : List.of();
    }
}
