package io.ternmq.protocol.batch;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.protocol.message.BinaryFields;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.PropertyNames;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Presents a record's key and headers as the properties of a message. Stored batches are read through this class, so it
 * must never reject a record that it once accepted. Not thread-safe.
 */
final class PropertiesEncoder {
    /** A key and headers up to this size always fit into the properties. */
    static final int SMALL_FIELDS_BYTES = 2_048;

    private static final int PLAIN_HEADERS_MAX = 64;
    private static final byte[] ID_NAME = PropertyNames.UNIQUE_KEY.getBytes(US_ASCII);
    private static final byte[] KEYS_NAME = PropertyNames.KEYS.getBytes(US_ASCII);

    private final byte[] plain = new byte[3 * SMALL_FIELDS_BYTES];
    private final UnsafeBuffer plainView = new UnsafeBuffer(plain);
    private final ClientRecords clientRecords = new ClientRecords();
    private int length;

    /** The names of the last headers that were all ordinary properties. A producer's records mostly repeat them. */
    private byte[][] plainNames = {};

    /** Sets the properties and the body of the current record, which are valid until the next call. */
    void encode(RecordCursor record, byte[] id, MessageFields message) {
        message.body(record.view, record.valueIndex, Math.max(0, record.valueLength));
        if (isPlain(record)) {
            encodePlain(record, id);
            message.properties(plainView, 0, length);
        } else {
            message.properties(MessageProperties.format(properties(record, id)));
        }
    }

    private Map<String, String> properties(RecordCursor record, byte[] id) {
        BinaryFields fields = record.fields();
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put(PropertyNames.UNIQUE_KEY, new String(id, US_ASCII));
        properties.putAll(fields.toProperties());
        if (record.valueLength == 0 && fields.key() != null) {
            properties.put(PropertyNames.EMPTY_BODY, "true");
        }
        if (ExtensionHeaders.mayBeIn(record)) {
            ExtensionHeaders.apply(fields.headers(), properties);
        } else if (record.headerCount <= PLAIN_HEADERS_MAX && !properties.containsKey(PropertyNames.BINARY_HEADERS)) {
            plainNames = fields.headers().stream()
                    .map(header -> header.name().getBytes(UTF_8))
                    .toArray(byte[][]::new);
        }
        return properties;
    }

    private boolean isPlain(RecordCursor record) {
        if (record.valueLength <= 0
                || record.fieldsBytes > SMALL_FIELDS_BYTES
                || record.headerCount > plainNames.length) {
            return false;
        }
        for (int i = 0; i < record.headerCount; i++) {
            int at = record.nameIndex(i);
            if (!Arrays.equals(record.bytes, at, at + record.nameLength(i), plainNames[i], 0, plainNames[i].length)
                    || !isAsciiText(record.bytes, record.headerValueIndex(i), record.headerValueLength(i))) {
                return false;
            }
        }
        return record.hasPlainKey();
    }

    private static boolean isAsciiText(byte[] bytes, int index, int count) {
        for (int i = index; i < index + count; i++) {
            if (bytes[i] < ' ') {
                return false;
            }
        }
        return count > 0;
    }

    /** Has the result of {@link #properties}, without allocating. */
    private void encodePlain(RecordCursor record, byte[] id) {
        length = 0;
        put(ID_NAME, id, 0, id.length);
        for (int i = 0; i < record.headerCount; i++) {
            put(plainNames[i], record.bytes, record.headerValueIndex(i), record.headerValueLength(i));
        }
        if (record.keyLength > 0) {
            put(KEYS_NAME, record.bytes, record.keyIndex, record.keyLength);
        }
    }

    private void put(byte[] name, byte[] value, int index, int count) {
        System.arraycopy(name, 0, plain, length, name.length);
        length += name.length;
        plain[length++] = MessageProperties.NAME_SEPARATOR;
        System.arraycopy(value, index, plain, length, count);
        length += count;
        plain[length++] = MessageProperties.ENTRY_SEPARATOR;
    }

    /** Like {@link #encode(RecordCursor, byte[], MessageFields)}, for a batch that may have a trailer. */
    void encodeAt(int index, RecordCursor record, BatchIds ids, MessageFields message) {
        if (ids.trailer == null) {
            encode(record, ids.of(index), message);
        } else {
            clientRecords.encode(record, ids.trailer, index, ids.of(index), message);
        }
    }
}
