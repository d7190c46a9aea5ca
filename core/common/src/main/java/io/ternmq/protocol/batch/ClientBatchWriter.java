package io.ternmq.protocol.batch;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.PropertyScanner;
import io.ternmq.protocol.message.UniqueKeys;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes the messages of TernMQ's client as a record batch with a {@link BatchTrailer}. Each record has the key and the
 * headers that a Kafka consumer would get for the single message. Reusable; not thread-safe.
 */
public final class ClientBatchWriter {
    /** The field of a batch send that announces this format. */
    public static final String FIELD = "recordBatch";

    private static final int PROPERTIES_BYTES_MAX = 8 << 10;
    private static final int NONE = -1;
    private static final byte[] ID_NAME =
            (PropertyNames.UNIQUE_KEY + (char) MessageProperties.NAME_SEPARATOR).getBytes(US_ASCII);
    private static final int ID_ENTRY_BYTES = ID_NAME.length + UniqueKeys.LENGTH + 1;
    private static final byte[] DIGIT_VALUES = digitValues();

    private final VarintOutput records = new VarintOutput();
    private final VarintOutput trailer = new VarintOutput();
    private final VarintOutput headers = new VarintOutput();
    private final ClientHeaderNames names = new ClientHeaderNames();
    private final PropertyScanner scanner = new PropertyScanner();
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private int count;
    private long lastNumber;

    // The current message.
    private final Span key = new Span();
    private final Span orderingKey = new Span();
    private final Span lane = new Span();
    private final Span tag = new Span();
    private int headerCount;

    private static final class Span {
        int index;
        int length;

        void set(PropertyScanner property) {
            index = property.valueIndex();
            length = property.valueLength();
        }
    }

    private static byte[] digitValues() {
        byte[] values = new byte[1 << Byte.SIZE];
        Arrays.fill(values, (byte) NONE);
        for (int i = 0; i < BatchIds.DIGITS.length; i++) {
            values[BatchIds.DIGITS[i]] = (byte) i;
        }
        return values;
    }

    public void begin() {
        records.length = 0;
        trailer.length = 0;
        count = 0;
        lastNumber = 0;
    }

    /**
     * @param properties in the format of {@link MessageProperties}, the id first
     * @return false if this format cannot hold the message; the batch must then be abandoned
     */
    public boolean tryAdd(byte[] body, int bodyIndex, int bodyLength, byte[] properties, int index, int length) {
        long number = length < ID_ENTRY_BYTES || length > PROPERTIES_BYTES_MAX ? NONE : idNumber(properties, index);
        if (number < 0
                || count == BatchTrailer.COUNT_MAX
                || !parse(properties, index + ID_ENTRY_BYTES, length - ID_ENTRY_BYTES)) {
            return false;
        }
        Span shown = key.length == NONE ? orderingKey : key;
        if (bodyLength == 0 && shown.length != NONE) {
            return false; // only the topic decides whether this is a tombstone
        }
        addItem(number, properties);
        records.varint(2L
                + VarintOutput.size(count)
                + VarintOutput.size(shown.length)
                + Math.max(0, shown.length)
                + VarintOutput.size(bodyLength)
                + bodyLength
                + VarintOutput.size(headerCount)
                + headers.length);
        records.put((byte) 0); // attributes
        records.put((byte) 0); // timestamp delta
        records.varint(count++);
        records.sized(properties, shown.index, shown.length);
        records.sized(body, bodyIndex, bodyLength);
        records.varint(headerCount);
        records.put(headers.bytes, 0, headers.length);
        return true;
    }

    /** Returns a negative number unless the id consists of the batch's prefix and hexadecimal digits. */
    private long idNumber(byte[] properties, int index) {
        int id = index + ID_NAME.length;
        int digits = id + BatchTrailer.PREFIX_BYTES;
        if (count == 0) {
            if (!MessageKeyText.isVisibleAscii(properties, id, BatchTrailer.PREFIX_BYTES)) {
                return NONE;
            }
            trailer.put(BatchTrailer.VERSION);
            trailer.put(properties, id, BatchTrailer.PREFIX_BYTES);
        }
        if (!Arrays.equals(properties, index, id, ID_NAME, 0, ID_NAME.length)
                || !Arrays.equals(properties, id, digits, trailer.bytes, 1, 1 + BatchTrailer.PREFIX_BYTES)
                || properties[id + UniqueKeys.LENGTH] != MessageProperties.ENTRY_SEPARATOR) {
            return NONE;
        }
        long number = 0;
        for (int i = digits; i < id + UniqueKeys.LENGTH; i++) {
            number = (number << BatchIds.DIGIT_BITS) | DIGIT_VALUES[Byte.toUnsignedInt(properties[i])];
        }
        return number;
    }

    private boolean parse(byte[] properties, int index, int length) {
        key.length = NONE;
        orderingKey.length = NONE;
        lane.length = NONE;
        tag.length = NONE;
        headers.length = 0;
        headerCount = 0;
        if (length == 0) {
            return true;
        }
        view.wrap(properties);
        scanner.wrap(view, index, length);
        while (scanner.next()) {
            int nameIndex = scanner.valueIndex() - 1 - scanner.nameLength();
            if (scanner.nameIs(PropertyNames.KEYS)) {
                key.set(scanner);
            } else if (scanner.nameIs(PropertyNames.SHARDING_KEY)) {
                orderingKey.set(scanner);
            } else if (scanner.nameIs(PropertyNames.LANE)) {
                lane.set(scanner);
            } else if (scanner.nameIs(PropertyNames.TAGS)) {
                tag.set(scanner);
            } else if (names.isOrdinary(headerCount++, properties, nameIndex, scanner.nameLength())) {
                headers.sized(properties, nameIndex, scanner.nameLength());
                headers.sized(properties, scanner.valueIndex(), scanner.valueLength());
            } else {
                return false;
            }
        }
        if (tag.length != NONE) {
            headerCount++;
            headers.sized(ClientHeaderNames.TAG, 0, ClientHeaderNames.TAG.length);
            headers.sized(properties, tag.index, tag.length);
        }
        return key.length == NONE || MessageKeyText.isVerbatim(properties, key.index, key.length);
    }

    private void addItem(long number, byte[] properties) {
        int ordering = orderingKey.length == NONE ? 0 : ordering(properties);
        trailer.varint(((number - lastNumber) << BatchTrailer.FLAG_BITS)
                | ordering
                | (lane.length == NONE ? 0 : BatchTrailer.LANE_FOLLOWS));
        lastNumber = number;
        if (ordering == BatchTrailer.ORDERING_KEY_FOLLOWS) {
            trailer.sized(properties, orderingKey.index, orderingKey.length);
        }
        if (lane.length != NONE) {
            trailer.sized(properties, lane.index, lane.length);
        }
    }

    private int ordering(byte[] properties) {
        if (key.length == NONE) {
            return BatchTrailer.ONLY_ORDERING_KEY;
        }
        return Arrays.equals(
                        properties,
                        key.index,
                        key.index + key.length,
                        properties,
                        orderingKey.index,
                        orderingKey.index + orderingKey.length)
                ? BatchTrailer.KEY_IS_ORDERING_KEY
                : BatchTrailer.ORDERING_KEY_FOLLOWS;
    }

    /** Returns the records from index 0 of an array, valid until the next batch begins. */
    public ByteBuffer records() {
        return ByteBuffer.wrap(records.bytes, 0, records.length);
    }

    /** Returns the number of bytes that {@link #write} writes. */
    public int length(ByteBuffer data) {
        return BatchLayout.RECORDS + data.limit() + trailer.length;
    }

    /**
     * Writes the batch and its trailer from the buffer's position on.
     *
     * @param data the {@link #records}, compressed with the codec
     */
    public void write(ByteBuffer data, int codec, long timestampMs, ByteBuffer out) {
        ByteBuffer batch = out.slice(out.position(), BatchLayout.RECORDS + data.limit());
        batch.putLong(BatchLayout.BASE_OFFSET, 0)
                .putInt(BatchLayout.LENGTH, batch.limit() - BatchLayout.LEADER_EPOCH)
                .putInt(BatchLayout.LEADER_EPOCH, NONE)
                .put(BatchLayout.MAGIC, BatchLayout.VERSION)
                .putShort(BatchLayout.ATTRIBUTES, (short) codec)
                .putInt(BatchLayout.LAST_OFFSET_DELTA, count - 1)
                .putLong(BatchLayout.BASE_TIMESTAMP, timestampMs)
                .putLong(BatchLayout.MAX_TIMESTAMP, timestampMs)
                .putLong(BatchLayout.PRODUCER_ID, NONE)
                .putShort(BatchLayout.PRODUCER_EPOCH, (short) NONE)
                .putInt(BatchLayout.BASE_SEQUENCE, NONE)
                .putInt(BatchLayout.COUNT, count)
                .put(BatchLayout.RECORDS, data, 0, data.limit());
        batch.putInt(BatchLayout.CRC, BatchLayout.crc(batch));
        out.put(out.position() + batch.limit(), trailer.bytes, 0, trailer.length);
    }
}
