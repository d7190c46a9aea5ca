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
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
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
import io.ternmq.admin.definition.BodyValue;
import io.ternmq.admin.definition.Literal;
import io.ternmq.admin.text.InstantText;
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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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

    /** Returns JSON with one field in each line. */
    public static String pretty(Object value) {
        var lines = new DefaultIndenter("  ", "\n");
        var printer = new DefaultPrettyPrinter(Separators.createDefaultInstance()
                        .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                        .withArrayEmptySeparator("")
                        .withObjectEmptySeparator(""))
                .withObjectIndenter(lines)
                .withArrayIndenter(lines);
        try {
            return MAPPER.writer(printer).writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException("Failed to serialize a value as JSON", e);
        }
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
            throw malformed(e);
        }
    }

    private static ProblemException malformed(IOException e) {
        return e.getCause() instanceof ProblemException noMemory
                ? noMemory
                : ProblemException.invalid(
                        "body",
                        "invalid JSON" + (e instanceof JsonProcessingException json ? describe(json) : ""),
                        "a JSON document in UTF-8");
    }

    private static String describe(JsonProcessingException e) {
        JsonLocation at = e.getLocation();
        boolean isKnown = at != null && at.getLineNr() > 0;
        return (isKnown ? " in line " + at.getLineNr() + ", column " + at.getColumnNr() : "") + ": "
                + ParserMessages.withoutAdvice(e.getOriginalMessage());
    }

    /** Parses a document that people edit into the tree that {@link Literal} describes; rejects a repeated key. */
    static @Nullable Object tree(byte[] bytes, LongConsumer charge) {
        byte[] utf8 = TextFile.toUtf8(bytes);
        try (var in = new MeteredParser(parser(utf8, REQUEST_TEXT_CHARS_MAX), utf8, charge)) {
            Object tree = in.nextToken() == null ? null : tree(in);
            if (in.nextToken() != null) {
                throw ProblemException.invalid("body", "more than one value", "a JSON object");
            }
            return tree;
        } catch (IOException e) {
            throw malformed(e);
        }
    }

    private static @Nullable Object tree(MeteredParser in) throws IOException {
        return switch (in.currentToken()) {
            case START_OBJECT -> fields(in);
            case START_ARRAY -> {
                List<@Nullable Object> items = new ArrayList<>();
                while (in.nextToken() != JsonToken.END_ARRAY) {
                    items.add(tree(in));
                }
                yield items;
            }
            case VALUE_STRING -> in.getText();
            case VALUE_NULL -> null;
            default -> new Literal(in.getText());
        };
    }

    private static Map<String, @Nullable Object> fields(MeteredParser in) throws IOException {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        while (in.nextToken() != JsonToken.END_OBJECT) {
            String name = in.currentName();
            if (fields.containsKey(name)) {
                throw ProblemException.invalid(
                        name, "repeated in line " + in.currentLocation().getLineNr(), "each key once");
            }
            // A message's body is kept byte for byte.
            JsonToken value = in.nextToken();
            boolean isBody = value != null && value.isStructStart() && name.equals("body");
            fields.put(name, isBody ? new Literal(in.captureValue().toString()) : tree(in));
        }
        return fields;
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
        module.addDeserializer(BodyValue.class, new BodyValueDeserializer());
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

    private static final class BodyValueDeserializer extends StdDeserializer<BodyValue> {
        BodyValueDeserializer() {
            super(BodyValue.class);
        }

        @Override
        public BodyValue deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return in.currentToken() == JsonToken.VALUE_STRING
                    ? BodyValue.ofText(in.getText())
                    : BodyValue.ofJson(((MeteredParser) in).captureValue().toString());
        }

        @Override
        public BodyValue getNullValue(DeserializationContext context) {
            return BodyValue.ofJson("null");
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
            Instant time = InstantText.ofField(text);
            return time == null ? (Instant) context.handleWeirdStringValue(Instant.class, text, "not a time") : time;
        }
    }
}
