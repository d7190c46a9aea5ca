package io.ternmq.protocol.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The rules for records with {@link MessageRecordLayout#MAGIC_WIDE}, whose keys and headers may fill the message. */
public final class WideRecords {
    /** The request field by which a remoting client says that it decodes wide records. */
    public static final String FIELD = "wide";

    /** Larger properties make a record wide. The margin is for the properties that retries and dead letters add. */
    public static final int THRESHOLD_BYTES = 28 << 10;

    /** Bounds the objects that parsing a record creates. */
    private static final int PROPERTIES_AND_KEYS_MAX = 16_384;

    /** Ids, tags and the like are copied into the shard's state and into response headers. */
    private static final int SYSTEM_BYTES_MAX = 16 << 10;

    private static final int OMITTED_NAMES_CHARS_MAX = 256;

    private WideRecords() {}

    /**
     * Checks a sent message whose properties fit only into a wide record.
     *
     * @throws MalformedMessageException if it exceeds a limit
     */
    public static void check(MessageFields message) {
        DirectBuffer properties = message.propertiesBytes();
        requireAtMost(
                "bytes of body, keys and headers",
                message.bodyLength() + properties.capacity(),
                MessageRecordLayout.BODY_BYTES_MAX);

        int count = 0;
        int systemBytes = 0;
        PropertyScanner scanner = new PropertyScanner().wrap(properties, 0, properties.capacity());
        while (scanner.next()) {
            count++;
            if (scanner.nameIs(PropertyNames.KEYS)) {
                count += (int) scanner.value()
                        .chars()
                        .filter(c -> c == PropertyNames.KEY_SEPARATOR)
                        .count();
            } else if (isSystem(scanner.name())) {
                systemBytes += scanner.valueLength();
            }
        }
        requireAtMost("properties and keys", count, PROPERTIES_AND_KEYS_MAX);
        requireAtMost("bytes of id, tag and other system properties", systemBytes, SYSTEM_BYTES_MAX);
    }

    private static void requireAtMost(String name, int value, int max) {
        if (value > max) {
            throw new MalformedMessageException(name, value, "at most " + max);
        }
    }

    private static boolean isSystem(String name) {
        return switch (name) {
            case PropertyNames.KEYS, PropertyNames.BINARY_KEY, PropertyNames.BINARY_HEADERS -> false;
            default -> ReservedProperties.contains(name);
        };
    }

    /** Returns a copy in RocketMQ's layout, with the properties of {@link #narrow(Map)}. */
    public static UnsafeBuffer narrow(MessageRecord record) {
        Map<String, String> properties =
                MessageProperties.parse(record.buffer(), record.propertiesIndex(), record.propertiesLength());
        MessageFields fields = new MessageFields()
                .copyOf(record)
                .allowWide(false)
                .topic(record.topic().getBytes(UTF_8))
                .queueId(record.queueId())
                .reconsumeTimes(record.reconsumeTimes())
                .preparedTransactionOffset(record.preparedTransactionOffset())
                .properties(MessageProperties.format(narrow(properties)));

        var encoder = new MessageRecordEncoder();
        var copy = new UnsafeBuffer(new byte[encoder.encodedLength(fields)]);
        encoder.encode(fields, copy, 0);
        MessageRecordPlaceholders.fill(copy, 0, record.queueOffset(), record.position(), record.storeTimestamp());
        return copy;
    }

    /**
     * Returns properties that fit into RocketMQ's layout. If necessary, the largest keys and headers are replaced by
     * {@link PropertyNames#OMITTED}.
     */
    public static Map<String, String> narrow(Map<String, String> properties) {
        record Sized(String name, int bytes) {}
        List<Sized> candidates = properties.entrySet().stream()
                .map(each -> new Sized(
                        each.getKey(),
                        each.getKey().getBytes(UTF_8).length + each.getValue().getBytes(UTF_8).length + 2))
                .sorted(Comparator.comparing((Sized each) -> isSystem(each.name()))
                        .thenComparingInt(each -> -each.bytes()))
                .toList();
        int bytes = candidates.stream().mapToInt(Sized::bytes).sum();
        if (bytes <= MessageRecordLayout.PROPERTIES_BYTES_MAX) {
            return properties;
        }

        Map<String, String> kept = new LinkedHashMap<>(properties);
        var names = new StringJoiner(",");
        boolean areAllNamed = true;
        for (int i = 0; bytes > THRESHOLD_BYTES; i++) {
            Sized omitted = candidates.get(i);
            kept.remove(omitted.name());
            bytes -= omitted.bytes();
            if (names.length() + omitted.name().length() < OMITTED_NAMES_CHARS_MAX) {
                names.add(omitted.name());
            } else {
                areAllNamed = false;
            }
        }
        kept.put(PropertyNames.OMITTED, (areAllNamed ? names : names.add("...")).toString());
        return kept;
    }
}
