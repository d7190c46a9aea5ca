package io.ternmq.http.call;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.StdDeserializer;
import com.fasterxml.jackson.databind.exc.InvalidFormatException;
import com.fasterxml.jackson.databind.exc.InvalidNullException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.StdSerializer;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import io.ternmq.admin.text.TextFile;
import io.ternmq.protocol.request.ParserMessages;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.internal.buffer.BufferInternal;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Maps records to and from JSON: times as ISO 8601, enum constants in lower case with hyphens, null properties
 * omitted. Initialized on first use.
 */
public final class Json {
    private static final int TEXT_CHARS_MAX = 16 * 1024 * 1024;

    /** Applies to every string in a request except message bodies, which the parser does not decode. */
    private static final int REQUEST_TEXT_CHARS_MAX = 1024 * 1024;

    private static final int DEPTH_MAX = 500;

    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .defaultSetterInfo(JsonSetter.Value.forContentNulls(Nulls.FAIL))
            .addModule(module())
            .defaultPropertyInclusion(
                    JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .build();

    /** Marks a document that people edit, in which a repeated key is rejected. Message bodies are kept as they are. */
    public interface UniqueKeys {}

    private Json() {}

    public static byte[] bytes(Object value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException("Failed to serialize a value as JSON", e);
        }
    }

    /** Serializes a value as UTF-8 plus a line break, into a buffer that grows without copying. */
    public static Buffer line(Object value) {
        ByteBuf json = Unpooled.compositeBuffer(Integer.MAX_VALUE);
        try (OutputStream out = new ByteBufOutputStream(json)) {
            MAPPER.writeValue(out, value);
        } catch (IOException e) {
            throw new UncheckedIOException("Failed to serialize the response as JSON", e);
        }
        return BufferInternal.buffer(json.writeByte('\n'));
    }

    /**
     * Adds a "missing" property to the object's JSON, listing the shards whose data the object lacks. Returns the
     * object unchanged if no shard is missing.
     */
    public static Object withMissing(Object object, List<String> shards) {
        if (shards.isEmpty()) {
            return object;
        }
        String json = new String(bytes(object), StandardCharsets.UTF_8);
        String missing = ",\"missing\":" + new String(bytes(shards), StandardCharsets.UTF_8) + "}";
        return RawJson.ofDocument((json.substring(0, json.length() - 1) + missing).getBytes(StandardCharsets.UTF_8));
    }

    /** Ends a request with a small JSON body that is not charged to the client's memory. */
    public static void respond(HttpServerRequest request, int status, String type, Object value) {
        HttpServerResponse response = request.response().setStatusCode(status).putHeader("Content-Type", type);
        // Only HTTP/1 omits the body of a HEAD response automatically.
        var _ = request.method().equals(HttpMethod.HEAD) ? response.end() : response.end(line(value));
    }

    /** Returns the mapper for building trees. It must not be used to parse client input. */
    public static ObjectMapper mapper() {
        return MAPPER;
    }

    /**
     * Creates a parser with its own factory, because a shared factory would retain the JSON property names of all
     * requests.
     */
    private static JsonParser parser(byte[] utf8, int textCharsMax) throws IOException {
        return JsonFactory.builder()
                .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                .disable(JsonFactory.Feature.CHARSET_DETECTION)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxStringLength(textCharsMax)
                        .maxNestingDepth(DEPTH_MAX)
                        .build())
                .build()
                .createParser(utf8);
    }

    static boolean isValid(byte[] utf8) {
        try (JsonParser in = parser(utf8, TEXT_CHARS_MAX)) {
            return in.nextToken() != null && in.skipChildren().nextToken() == null;
        } catch (IOException invalid) {
            return false;
        }
    }

    /** Like {@link #read(byte[], Class, LongConsumer)}, for a document whose size is bounded by other means. */
    public static <T> T read(byte[] bytes, Class<T> type) {
        return read(bytes, type, allocatedBytes -> {});
    }

    /**
     * Parses an object; rejects invalid JSON, and JSON that does not match the type, naming the offending property.
     *
     * @param charge receives estimates of the allocated bytes, and may throw a {@link ProblemException}
     */
    static <T> T read(byte[] bytes, Class<T> type, LongConsumer charge) {
        byte[] utf8 = TextFile.toUtf8(bytes);
        try (JsonParser in = new MeteredParser(parser(utf8, REQUEST_TEXT_CHARS_MAX), utf8, charge)) {
            T value = MAPPER.readValue(in, type);
            if (value == null) {
                throw ProblemException.invalid("body", "null", "a JSON object");
            }
            if (value instanceof UniqueKeys) {
                rejectRepeatedKeys(utf8);
            }
            return value;
        } catch (InvalidNullException e) {
            throw ProblemException.invalid(path(e), "null", "a value");
        } catch (UnrecognizedPropertyException e) {
            String known = e.getKnownPropertyIds().stream()
                    .map(String::valueOf)
                    .sorted()
                    .collect(Collectors.joining(", "));
            throw ProblemException.invalid(path(e), "unknown", "one of " + known);
        } catch (InvalidFormatException e) {
            throw ProblemException.invalid(path(e), String.valueOf(e.getValue()), describeType(e.getTargetType()));
        } catch (MismatchedInputException e) {
            throw ProblemException.invalid(path(e), "wrong type", describeType(e.getTargetType()));
        } catch (ValueInstantiationException e) {
            throw ProblemException.invalid(path(e), "wrong", String.valueOf(e.getOriginalMessage()));
        } catch (IOException e) {
            if (e.getCause() instanceof ProblemException noMemory) {
                throw noMemory;
            }
            throw ProblemException.invalid(
                    "body",
                    "invalid JSON" + (e instanceof JsonProcessingException json ? describe(json) : ""),
                    "a JSON document in UTF-8");
        }
    }

    private static String describe(JsonProcessingException e) {
        JsonLocation at = e.getLocation();
        boolean isKnown = at != null && at.getLineNr() > 0;
        return (isKnown ? " in line " + at.getLineNr() + ", column " + at.getColumnNr() : "") + ": "
                + ParserMessages.withoutAdvice(e.getOriginalMessage());
    }

    /** Jackson's own detection cannot leave out message bodies. */
    private static void rejectRepeatedKeys(byte[] utf8) throws IOException {
        Deque<Set<String>> objects = new ArrayDeque<>();
        try (JsonParser in = parser(utf8, REQUEST_TEXT_CHARS_MAX)) {
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                if (token.isStructStart() && "body".equals(in.currentName())) {
                    in.skipChildren();
                } else if (token == JsonToken.START_OBJECT) {
                    objects.push(new HashSet<>());
                } else if (token == JsonToken.END_OBJECT) {
                    objects.pop();
                } else if (token == JsonToken.FIELD_NAME && !objects.element().add(in.currentName())) {
                    throw ProblemException.invalid(
                            in.currentName(),
                            "repeated in line " + in.currentLocation().getLineNr(),
                            "each key once");
                }
            }
        }
    }

    private static String path(JsonMappingException e) {
        String path = e.getPath().stream()
                .map(step -> step.getFieldName() == null ? "[" + step.getIndex() + "]" : step.getFieldName())
                .collect(Collectors.joining("."));
        return path.isEmpty() ? "body" : path;
    }

    private static String describeType(Class<?> type) {
        if (type == null) {
            return "another type";
        }
        if (type.isEnum()) {
            return "one of "
                    + Arrays.stream(type.getEnumConstants())
                            .map(constant -> Parameter.apiName((Enum<?>) constant))
                            .collect(Collectors.joining(", "));
        }
        if (type == Instant.class) {
            return "a time such as 2026-01-31T08:30:00Z";
        }
        return switch (type.getSimpleName()) {
            case "int", "Integer", "long", "Long" -> "a whole number";
            case "boolean", "Boolean" -> "true or false";
            case "String" -> "a string";
            case "List", "ArrayList" -> "a list";
            default -> "an object";
        };
    }

    private static SimpleModule module() {
        SimpleModule module = new SimpleModule();
        module.addSerializer(Instant.class, ToStringSerializer.instance);
        module.addSerializer(new EnumNameSerializer());
        module.addDeserializer(Instant.class, new InstantDeserializer());
        module.addDeserializer(RawJson.class, new RawJsonDeserializer());
        module.setDeserializerModifier(new BeanDeserializerModifier() {
            @Override
            public JsonDeserializer<?> modifyEnumDeserializer(
                    DeserializationConfig config, JavaType type, BeanDescription bean, JsonDeserializer<?> standard) {
                return new EnumNameDeserializer(type.getRawClass());
            }
        });
        return module;
    }

    @SuppressWarnings("rawtypes") // handles any enum
    private static final class EnumNameSerializer extends StdSerializer<Enum> {
        EnumNameSerializer() {
            super(Enum.class);
        }

        @Override
        public void serialize(Enum value, JsonGenerator out, SerializerProvider provider) throws IOException {
            out.writeString(Parameter.apiName(value));
        }
    }

    private static final class EnumNameDeserializer extends StdDeserializer<Object> {
        EnumNameDeserializer(Class<?> type) {
            super(type);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            String text = in.getValueAsString("");
            for (Object constant : handledType().getEnumConstants()) {
                if (Parameter.apiName((Enum<?>) constant)
                        .equals(text.toLowerCase(Locale.ROOT).replace('_', '-'))) {
                    return constant;
                }
            }
            return context.handleWeirdStringValue(handledType(), text, "no such constant");
        }
    }

    private static final class RawJsonDeserializer extends StdDeserializer<RawJson> {
        RawJsonDeserializer() {
            super(RawJson.class);
        }

        @Override
        public RawJson deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return ((MeteredParser) in).captureValue();
        }

        @Override
        public RawJson getNullValue(DeserializationContext context) {
            return RawJson.ofDocument("null".getBytes(StandardCharsets.US_ASCII));
        }

        @Override
        public @Nullable Object getAbsentValue(DeserializationContext context) {
            return null;
        }
    }

    private static final class InstantDeserializer extends StdDeserializer<Instant> {
        InstantDeserializer() {
            super(Instant.class);
        }

        @Override
        public Instant deserialize(JsonParser in, DeserializationContext context) throws IOException {
            String text = in.getValueAsString("");
            Instant time = TimeText.instant(text);
            return time == null ? (Instant) context.handleWeirdStringValue(Instant.class, text, "not a time") : time;
        }
    }
}
