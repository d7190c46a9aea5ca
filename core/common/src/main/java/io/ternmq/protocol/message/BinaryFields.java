package io.ternmq.protocol.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.admin.MessageKeys;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a record in Kafka's data model. They are stored as properties, so retries, dead letters and copies keep
 * them, and a {@linkplain RecordBatchLayout batch} stores what they share once. A key that is plain text is the
 * message's key, and a header that is plain text is an ordinary property; clients of all protocols see those. The
 * producer's timestamp is the record's born timestamp.
 *
 * @param key null for none
 * @param isBodyNull whether the body, which is then empty, stands for null
 * @param headers in order; names may repeat
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record BinaryFields(byte @Nullable [] key, boolean isBodyNull, List<Header> headers) {

    /** Larger headers are not compressed, which bounds what a small record expands to.  */
    private static final int DEFLATED_HEADERS_BYTES_MAX = 256 << 10;

    public static final int HEADERS_MAX = 32_768;

    /** Larger headers, such as stack traces, are stored compressed, and are no ordinary properties. */
    private static final int PLAIN_HEADERS_BYTES_MAX = 8 << 10;

    private static final List<String> PROPERTIES =
            List.of(PropertyNames.BINARY_KEY, PropertyNames.BINARY_HEADERS, PropertyNames.NULL_BODY);

    private static final String NULL = "-";
    private static final char BASE64 = 'b';
    private static final char DEFLATED = '~';

    /** @param value null differs from empty */
    @SuppressWarnings("ArrayRecordComponent") // instances are never compared
    public record Header(String name, byte @Nullable [] value) {

        private int bytes() {
            return name.getBytes(UTF_8).length + (value == null ? 0 : value.length) + 2 * Integer.BYTES;
        }
    }

    /**
     * Returns the properties that hold these fields. Together with any others they must fit into a record.
     *
     * @throws MalformedMessageException if there are too many headers
     */
    public Map<String, String> toProperties() {
        long headersBytes = headers.stream().mapToLong(Header::bytes).sum();
        if (headers.size() > HEADERS_MAX) {
            throw new MalformedMessageException("headers", headers.size(), "at most " + HEADERS_MAX);
        }
        boolean deflates = headersBytes > PLAIN_HEADERS_BYTES_MAX && headersBytes <= DEFLATED_HEADERS_BYTES_MAX;
        Map<String, String> properties = new LinkedHashMap<>();
        Set<String> names = new HashSet<>();
        boolean arePlain = true;
        int room = PLAIN_HEADERS_BYTES_MAX;
        for (Header header : headers) {
            String text = header.bytes() <= room && isPlainName(header.name()) ? text(header.value()) : null;
            room -= text == null ? 0 : header.bytes();
            arePlain &= names.add(header.name()) && text != null;
            properties.compute(header.name(), (name, earlier) -> text); // the last value counts
        }
        if (!arePlain) {
            properties.put(
                    PropertyNames.BINARY_HEADERS, deflates ? DEFLATED + base64(deflateHeaders()) : encodeHeaders());
        }
        if (isBodyNull) {
            properties.put(PropertyNames.NULL_BODY, "true");
        }
        if (key != null) {
            String text = text(key);
            if (text != null && MessageKeys.isValid(text)) {
                properties.put(PropertyNames.KEYS, MessageKeys.escape(text));
            } else {
                properties.put(PropertyNames.BINARY_KEY, BASE64 + base64(key));
            }
        }
        return properties;
    }

    /**
     * Reads the fields of any message. Its key is its first key, or else its ordering key. Without binary headers, its
     * headers are its ordinary properties. A reserved property that a client has set to something else is returned as a
     * header, so that the message does not block its partition.
     */
    public static BinaryFields of(Map<String, String> properties) {
        boolean isBodyNull = properties.containsKey(PropertyNames.NULL_BODY);
        String key = properties.get(PropertyNames.BINARY_KEY);
        String headers = properties.get(PropertyNames.BINARY_HEADERS);
        try {
            return new BinaryFields(
                    key == null ? plainKey(properties) : fromBase64(key.substring(1)),
                    isBodyNull,
                    headers == null ? plainHeaders(properties) : decodeHeaders(headers));
        } catch (IllegalArgumentException | IOException malformed) {
            List<Header> all = new ArrayList<>(plainHeaders(properties));
            Stream.of(PropertyNames.BINARY_KEY, PropertyNames.BINARY_HEADERS)
                    .forEach(name -> Optional.ofNullable(properties.get(name))
                            .ifPresent(value -> all.add(new Header(name, value.getBytes(UTF_8)))));
            return new BinaryFields(plainKey(properties), isBodyNull, all);
        }
    }

    /** Returns the key that {@link #of} would give, without collecting the headers of a message with a text key. */
    public static byte @Nullable [] keyOf(Map<String, String> properties) {
        return properties.containsKey(PropertyNames.BINARY_KEY) ? of(properties).key() : plainKey(properties);
    }

    /** Returns whether a message has a field that its text properties cannot express. */
    public static boolean arePresentIn(Map<String, String> properties) {
        return PROPERTIES.stream().anyMatch(properties::containsKey);
    }

    /** Returns whether a property holds one of these fields. */
    public static boolean isProperty(String name) {
        return PROPERTIES.contains(name);
    }

    /** Returns whether a property holds the key. */
    public static boolean isKeyProperty(String name) {
        return name.equals(PropertyNames.BINARY_KEY);
    }

    /** Returns a key that is not text in its stored form, by which it is hashed and compared; null for any other. */
    public static @Nullable String storedKey(Function<String, @Nullable String> property) {
        return property.apply(PropertyNames.BINARY_KEY);
    }

    /** Returns whether an empty body is a value, and no tombstone, in a compacted topic. */
    public static boolean isEmptyValue(Function<String, @Nullable String> property) {
        return property.apply(PropertyNames.EMPTY_BODY) != null;
    }

    private static byte @Nullable [] plainKey(Map<String, String> properties) {
        List<String> keys = MessageKeys.split(properties.get(PropertyNames.KEYS));
        String key = keys.isEmpty() ? properties.get(PropertyNames.SHARDING_KEY) : keys.get(0);
        return key == null ? null : key.getBytes(UTF_8);
    }

    private static boolean isHeader(String property) {
        return !ReservedProperties.contains(property) && !property.equals(PropertyNames.COPIED_FROM);
    }

    private static boolean isPlainName(String name) {
        return isHeader(name)
                && name.indexOf(MessageProperties.NAME_SEPARATOR) < 0
                && text(name.getBytes(UTF_8)) != null;
    }

    /** Returns the bytes as text if a property can hold them unchanged, or else null. */
    public static @Nullable String text(byte @Nullable [] bytes) {
        String text = bytes == null ? "" : new String(bytes, UTF_8);
        boolean fits = !text.isEmpty()
                && text.indexOf(MessageProperties.ENTRY_SEPARATOR) < 0
                && Arrays.equals(text.getBytes(UTF_8), bytes);
        return fits ? text : null;
    }

    private String encodeHeaders() {
        StringJoiner all = new StringJoiner(",");
        for (Header header : headers) {
            byte[] value = header.value();
            all.add(base64(header.name().getBytes(UTF_8)) + ":" + (value == null ? NULL : base64(value)));
        }
        return all.toString();
    }

    private static List<Header> plainHeaders(Map<String, String> properties) {
        return properties.entrySet().stream()
                .filter(property -> isHeader(property.getKey()))
                .map(property ->
                        new Header(property.getKey(), property.getValue().getBytes(UTF_8)))
                .toList();
    }

    /** Compresses each name and value with its length before it, which is -1 for null. */
    private byte[] deflateHeaders() {
        var deflated = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(new DeflaterOutputStream(deflated))) {
            out.writeInt(headers.size());
            for (Header header : headers) {
                write(out, header.name().getBytes(UTF_8));
                write(out, header.value());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return deflated.toByteArray();
    }

    private static void write(DataOutputStream out, byte @Nullable [] bytes) throws IOException {
        out.writeInt(bytes == null ? -1 : bytes.length);
        if (bytes != null) {
            out.write(bytes);
        }
    }

    private static List<Header> inflateHeaders(byte[] deflated) throws IOException {
        byte[] bytes;
        try (var inflated = new InflaterInputStream(new ByteArrayInputStream(deflated))) {
            bytes = inflated.readNBytes(Integer.BYTES + DEFLATED_HEADERS_BYTES_MAX);
        }
        var in = new DataInputStream(new ByteArrayInputStream(bytes));
        List<Header> headers = new ArrayList<>();
        for (int count = in.readInt(); count > 0; count--) {
            String name = new String(in.readNBytes(in.readInt()), UTF_8);
            int length = in.readInt();
            headers.add(new Header(name, length < 0 ? null : in.readNBytes(length)));
        }
        return headers;
    }

    private static List<Header> decodeHeaders(String encoded) throws IOException {
        if (encoded.charAt(0) == DEFLATED) {
            return inflateHeaders(fromBase64(encoded.substring(1)));
        }
        List<Header> headers = new ArrayList<>();
        for (String header : encoded.split(",", HEADERS_MAX)) {
            String[] parts = header.split(":", 3);
            if (parts.length != 2) {
                throw new IllegalArgumentException(header + " (expected: NAME:VALUE in Base64)");
            }
            headers.add(new Header(
                    new String(fromBase64(parts[0]), UTF_8), parts[1].equals(NULL) ? null : fromBase64(parts[1])));
        }
        return headers;
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().withoutPadding().encodeToString(bytes);
    }

    private static byte[] fromBase64(String text) {
        return Base64.getDecoder().decode(text);
    }
}
