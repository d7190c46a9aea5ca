package io.ternmq.protocol.batch;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.PropertyNames;
import org.agrona.concurrent.UnsafeBuffer;

/** Checks the records that a {@link ClientBatchWriter} has written, and restores their properties. Not thread-safe. */
final class ClientRecords {
    /** The most bytes in a record's key, headers, ordering key and lane. Even with the key twice, the properties fit. */
    static final int FIELDS_BYTES_MAX = 12 << 10;

    /** An upper bound for the id and the names of the reserved properties. */
    private static final int ADDED_BYTES = 128;

    private static final byte[] ID = PropertyNames.UNIQUE_KEY.getBytes(US_ASCII);
    private static final byte[] KEYS = PropertyNames.KEYS.getBytes(US_ASCII);
    private static final byte[] TAGS = PropertyNames.TAGS.getBytes(US_ASCII);
    private static final byte[] ORDERING_KEY = PropertyNames.SHARDING_KEY.getBytes(US_ASCII);
    private static final byte[] LANE = PropertyNames.LANE.getBytes(US_ASCII);

    private final VarintOutput out = new VarintOutput();
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);

    static boolean hasKey(RecordCursor record, BatchTrailer trailer, int i) {
        return record.keyLength >= 0
                && (trailer.flags(i) & BatchTrailer.ORDERING_MASK) != BatchTrailer.ONLY_ORDERING_KEY;
    }

    /**
     * Returns an upper bound for the size of the current record's properties.
     *
     * @throws MalformedMessageException if properties cannot hold its fields
     */
    static int check(RecordCursor record, BatchTrailer trailer, int i, ClientHeaderNames names) {
        if (record.valueLength < (record.keyLength < 0 ? 0 : 1)) {
            throw new MalformedMessageException(
                    "value length", record.valueLength, "at least 0, and with a key at least 1");
        }
        int bytes = record.fieldsBytes;
        if ((trailer.flags(i) & BatchTrailer.ORDERING_MASK) == BatchTrailer.ORDERING_KEY_FOLLOWS) {
            bytes +=
                    checkText("ordering key", trailer.bytes, trailer.orderingKeyIndex(i), trailer.orderingKeyLength(i));
        } else if (trailer.isOrdered(i)) {
            checkText("ordering key", record.bytes, record.keyIndex, record.keyLength);
        }
        if ((trailer.flags(i) & BatchTrailer.LANE_FOLLOWS) != 0) {
            bytes += checkText("lane", trailer.bytes, trailer.laneIndex(i), trailer.laneLength(i));
        }
        if (bytes > FIELDS_BYTES_MAX) {
            throw new MalformedMessageException("key and headers", bytes + " bytes", "at most " + FIELDS_BYTES_MAX);
        }
        if (hasKey(record, trailer, i) && !MessageKeyText.isVerbatim(record.bytes, record.keyIndex, record.keyLength)) {
            throw new MalformedMessageException("key", record.keyLength + " bytes", "text without white space");
        }
        for (int h = 0; h < record.headerCount; h++) {
            if (!ClientHeaderNames.isTag(record, h)
                    && !names.isOrdinary(h, record.bytes, record.nameIndex(h), record.nameLength(h))) {
                throw new MalformedMessageException(
                        "header",
                        new String(record.bytes, record.nameIndex(h), record.nameLength(h), UTF_8),
                        "one of at most " + ClientHeaderNames.COUNT_MAX + " names that are not reserved");
            }
            checkText("header value", record.bytes, record.headerValueIndex(h), record.headerValueLength(h));
        }
        return bytes + record.keyLength + ADDED_BYTES;
    }

    private static int checkText(String name, byte[] bytes, int index, int length) {
        boolean isValid = length > 0;
        for (int i = index; i < index + length; i++) {
            isValid &= bytes[i] != MessageProperties.ENTRY_SEPARATOR;
        }
        if (!isValid) {
            throw new MalformedMessageException(name, length + " bytes", "not empty, without separators");
        }
        return length;
    }

    /** Sets the properties and the body of the current record, which are valid until the next call. */
    void encode(RecordCursor record, BatchTrailer trailer, int i, byte[] id, MessageFields message) {
        out.length = 0;
        put(ID, id, 0, id.length);
        if (hasKey(record, trailer, i)) {
            put(KEYS, record.bytes, record.keyIndex, record.keyLength);
        }
        if ((trailer.flags(i) & BatchTrailer.ORDERING_MASK) == BatchTrailer.ORDERING_KEY_FOLLOWS) {
            put(ORDERING_KEY, trailer.bytes, trailer.orderingKeyIndex(i), trailer.orderingKeyLength(i));
        } else if (trailer.isOrdered(i)) {
            put(ORDERING_KEY, record.bytes, record.keyIndex, record.keyLength);
        }
        if ((trailer.flags(i) & BatchTrailer.LANE_FOLLOWS) != 0) {
            put(LANE, trailer.bytes, trailer.laneIndex(i), trailer.laneLength(i));
        }
        for (int h = 0; h < record.headerCount; h++) {
            if (ClientHeaderNames.isTag(record, h)) {
                out.put(TAGS, 0, TAGS.length);
            } else {
                out.put(record.bytes, record.nameIndex(h), record.nameLength(h));
            }
            putValue(record.bytes, record.headerValueIndex(h), record.headerValueLength(h));
        }
        view.wrap(out.bytes);
        message.properties(view, 0, out.length).body(record.view, record.valueIndex, record.valueLength);
    }

    private void put(byte[] name, byte[] value, int index, int length) {
        out.put(name, 0, name.length);
        putValue(value, index, length);
    }

    private void putValue(byte[] value, int index, int length) {
        out.put(MessageProperties.NAME_SEPARATOR);
        out.put(value, index, length);
        out.put(MessageProperties.ENTRY_SEPARATOR);
    }
}
