package io.ternmq.kafka.record;

import io.ternmq.kafka.codec.Records;
import io.ternmq.protocol.batch.BatchLayout;
import io.ternmq.protocol.batch.ExtensionHeaders;
import io.ternmq.protocol.batch.MessageKeyText;
import io.ternmq.protocol.batch.StoredBatch;
import io.ternmq.protocol.codec.Varints;
import io.ternmq.protocol.message.BatchedRecords;
import io.ternmq.protocol.message.BinaryFields;
import io.ternmq.protocol.message.BodyDecompression;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.OrderingKey;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.PropertyScanner;
import io.ternmq.protocol.message.SysFlag;
import io.ternmq.protocol.receive.TransactionMarker;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Builds the record batches of a response. Stored batches stay where they were read, and single messages of any protocol are encoded
 * as uncompressed batches. A batch has only one log append time, so each new one begins another. Not thread-safe.
 */
public final class BatchEncoder {

    private static final int HEADER_BYTES = BatchLayout.RECORDS;

    /** The most bytes of a record's fields other than its key, value and headers. */
    private static final int RECORD_OVERHEAD_BYTES = 36;

    private static final int DECOMPRESSED_BYTES_MAX = MessageRecordLayout.BODY_BYTES_MAX;
    private static final int NONE = -1;

    private static final byte[] NO_HEADERS = {0};
    private static final byte[] ID_NAME = utf8(ExtensionHeaders.ID);

    /** The count of one header, and the name of {@link ExtensionHeaders#ID}. */
    private static final byte[] ONLY_ID = ByteBuffer.allocate(2 + ID_NAME.length)
            .put((byte) Varints.zigzag(1))
            .put((byte) Varints.zigzag(ID_NAME.length))
            .put(ID_NAME)
            .array();

    // A marker's key has a version and the type; its value has a version and the coordinator's epoch.
    private static final byte[] ABORT_KEY = {0, 0, 0, 0};
    private static final byte[] COMMIT_KEY = {0, 0, 0, 1};
    private static final byte[] MARKER_VALUE = new byte[Short.BYTES + Integer.BYTES];

    private static final int MOVED_BYTES_MAX = 4 * 1024;

    private final List<Slice> slices = new ArrayList<>();
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private final PropertyScanner scanner = new PropertyScanner();
    private final boolean isCompacted;
    private int lengthMax = Integer.MAX_VALUE;
    private boolean takesAnyFirst;
    private int slicesBytes;
    private byte[] out;
    private int length = BatchLayout.RECORDS;

    // The current batch.
    private int start;
    private long baseOffset;
    private long lastOffset;
    private boolean isAppendTime;
    private int count;
    private long baseTimestamp = NONE;
    private long maxTimestamp = NONE;

    // What the last message's properties stand for. The messages of a stored batch usually share it.
    private byte[] keySource = NO_HEADERS;
    private int keyIndex;
    private int keyLength;
    private byte[] encodedHeaders = NO_HEADERS;

    /** Whether {@link #encodedHeaders} end with the name of the id's header, which each message's id must follow. */
    private boolean endsWithId;

    private boolean isBodyNull;
    private boolean describesBase;

    /** How a message gets the header with its id. */
    private enum IdHeader {
        NONE,
        /** With its other headers. */
        ENCODED,
        /** After them, so that the messages which differ only in their ids can share those. */
        APPENDED
    }

    /** Adjacent stored batches, which belong before {@code outIndex} of the encoded ones. */
    private static final class Slice {
        final ByteBuffer source;
        final int begin;
        final int outIndex;
        int end;

        Slice(ByteBuffer source, int begin, int bytes, int outIndex) {
            this.source = source;
            this.begin = begin;
            this.end = begin + bytes;
            this.outIndex = outIndex;
        }
    }

    /** @param isCompacted whether the topic is compacted, so that another protocol's empty body is a tombstone */
    public BatchEncoder(int bytesExpected, boolean isCompacted) {
        this.isCompacted = isCompacted;
        this.out = new byte[BatchLayout.RECORDS + RECORD_OVERHEAD_BYTES + bytesExpected];
    }

    /** @param mayFirstExceed whether the first message is added whatever its size, so that the consumer makes progress */
    public void limit(int bytesMax, boolean mayFirstExceed) {
        lengthMax = bytesMax;
        takesAnyFirst = mayFirstExceed;
    }

    public int length() {
        return outLength() + slicesBytes;
    }

    private int outLength() {
        return count == 0 ? start : length;
    }

    /**
     * Adds a message whose offset is greater than those before, and less than 2^31 beyond the first. Returns false if it
     * exceeds the limit.
     */
    public boolean add(long offset, byte[] message) {
        var messages = new BatchedRecords(message);
        return !messages.next() || add(offset, messages);
    }

    /** Adds the current message. The messages of a stored batch must be added in order, from its base on. */
    public boolean add(long offset, BatchedRecords message) {
        long timestamp = message.bornTimestamp();

        DirectBuffer value = message.buffer();
        int valueIndex = message.bodyIndex();
        int valueLength = message.bodyLength();
        boolean isStillCompressed = false;
        if ((message.sysFlag() & SysFlag.COMPRESSED) != 0) {
            byte[] body = new byte[valueLength];
            value.getBytes(valueIndex, body);
            byte[] plain = BodyDecompression.decompress(message.sysFlag(), body, DECOMPRESSED_BYTES_MAX);
            value = new UnsafeBuffer(plain);
            valueIndex = 0;
            valueLength = plain.length;
            isStillCompressed = Arrays.equals(plain, body);
        }
        boolean hasBaseProperties = message.hasBaseProperties();
        if (message.isBase() || !hasBaseProperties || !describesBase) {
            // A Kafka producer's record stays as it was sent.
            boolean isOfKafka = (message.sysFlag() & SysFlag.ORDERED_BY_KEY) != 0;
            IdHeader id = hasBaseProperties && message.idLength() > 0 ? IdHeader.APPENDED : IdHeader.ENCODED;
            describe(message.properties(), isStillCompressed, isOfKafka ? IdHeader.NONE : id);
            describesBase = hasBaseProperties;
        }
        valueLength = isBodyNull && valueLength == 0 ? NONE : valueLength;
        int idLength = endsWithId ? message.idLength() : 0;
        boolean hasAppendTime = (message.sysFlag() & SysFlag.APPEND_TIME) != 0;
        boolean beginsBatch =
                count > 0 && (hasAppendTime != isAppendTime || (isAppendTime && timestamp != baseTimestamp));
        int lengthBefore = length;
        length += beginsBatch ? HEADER_BYTES : 0;
        begin(
                beginsBatch || count == 0 ? 0 : offset - baseOffset,
                beginsBatch || count == 0 ? 0 : timestamp - baseTimestamp,
                bytesSize(keyLength)
                        + bytesSize(valueLength)
                        + encodedHeaders.length
                        + (endsWithId ? bytesSize(idLength) : 0));
        bytes(keySource, keyIndex, keyLength);
        varlong(valueLength);
        if (valueLength > 0) {
            value.getBytes(valueIndex, out, length, valueLength);
            length += valueLength;
        }
        System.arraycopy(encodedHeaders, 0, out, length, encodedHeaders.length);
        length += encodedHeaders.length;
        if (endsWithId) {
            varlong(idLength);
            message.copyId(out, length);
            length += idLength;
        }
        if (length + slicesBytes > lengthMax && !(takesAnyFirst && count == 0 && start + slicesBytes == 0)) {
            length = lengthBefore;
            return false;
        }
        if (beginsBatch) {
            endDataBatch(lengthBefore);
        }
        lastOffset = offset;
        if (count++ == 0) {
            baseOffset = offset;
            baseTimestamp = timestamp;
            isAppendTime = hasAppendTime;
        }
        maxTimestamp = Math.max(maxTimestamp, timestamp);
        return true;
    }

    /**
     * Adds a batch without copying it. Returns false if it exceeds the limit.
     *
     * @param source holds the record, and is the same for all calls. A small batch is moved next to the one before it,
     *     because a slice of its own would cost more
     */
    public boolean addStored(MessageRecord stored, ByteBuffer source) {
        int bytes = StoredBatch.batchBytes(stored);
        if (!tryBeginBatch(bytes)) {
            return false;
        }
        Slice last = slices.isEmpty() ? null : slices.get(slices.size() - 1);
        if (bytes > MOVED_BYTES_MAX || (last == null && start == 0)) {
            slices.add(new Slice(source, stored.bodyIndex(), bytes, start));
            slicesBytes += bytes;
        } else if (last != null && last.outIndex == start) {
            source.put(last.end, source, stored.bodyIndex(), bytes);
            last.end += bytes;
            slicesBytes += bytes;
        } else { // it follows an encoded batch, such as a transaction's marker
            reserve(bytes + HEADER_BYTES);
            source.get(stored.bodyIndex(), out, start, bytes);
            start += bytes;
        }
        length = start + HEADER_BYTES;
        return true;
    }

    /**
     * Adds a control batch. Returns false if it exceeds the limit.
     *
     * @param nextOffset where the consumer continues after it
     */
    public boolean addMarker(TransactionMarker marker, long nextOffset) {
        if (!tryBeginBatch(TransactionMarker.BYTES)) {
            return false;
        }
        length = start + HEADER_BYTES;
        begin(0, 0, bytesSize(COMMIT_KEY) + bytesSize(MARKER_VALUE) + NO_HEADERS.length);
        bytes(marker.isCommit() ? COMMIT_KEY : ABORT_KEY);
        bytes(MARKER_VALUE);
        varlong(0); // headers
        count = 1;
        baseOffset = marker.offset();
        lastOffset = nextOffset - 1;
        baseTimestamp = marker.timeMs();
        maxTimestamp = marker.timeMs();
        endBatch(length, BatchLayout.TRANSACTIONAL | BatchLayout.CONTROL, marker.producerId());
        length = start + HEADER_BYTES;
        return true;
    }

    /** Ends the current batch, unless another of this size would exceed the limit. */
    private boolean tryBeginBatch(int bytes) {
        if (length() + bytes > lengthMax && !(takesAnyFirst && length() == 0)) {
            return false;
        }
        int at = outLength();
        endDataBatch(at);
        length = at;
        return true;
    }

    private void describe(byte[] encodedProperties, boolean isStillCompressed, IdHeader id) {
        view.wrap(encodedProperties);
        if (!isStillCompressed && id != IdHeader.ENCODED && describePlain(encodedProperties)) {
            endsWithId = id == IdHeader.APPENDED;
            encodedHeaders = endsWithId ? ONLY_ID : NO_HEADERS;
            return;
        }
        Map<String, String> properties = MessageProperties.parse(view, 0, encodedProperties.length);
        BinaryFields fields = BinaryFields.of(properties);
        List<BinaryFields.Header> headers = new ArrayList<>(fields.headers());
        headers.removeIf(header -> header.name().equals(ExtensionHeaders.DELAY_MS));
        addIfAbsent(headers, PropertyNames.REDRIVEN_FROM, properties.get(PropertyNames.REDRIVEN_FROM));
        addIfAbsent(headers, ExtensionHeaders.TAG, properties.get(PropertyNames.TAGS));
        if (isStillCompressed) {
            headers.add(new BinaryFields.Header(ExtensionHeaders.COMPRESSED, utf8("true")));
        }
        boolean needsId = id != IdHeader.NONE
                && !OrderingKey.isCopyOfKafkaRecord(properties)
                && headers.stream().noneMatch(header -> header.name().equals(ExtensionHeaders.ID));
        endsWithId = needsId && id == IdHeader.APPENDED;
        if (needsId && !endsWithId) {
            addIfAbsent(headers, ExtensionHeaders.ID, properties.get(PropertyNames.UNIQUE_KEY));
        }
        byte[] key = fields.key();
        keySource = key == null ? encodedProperties : key;
        keyIndex = 0;
        keyLength = key == null ? NONE : key.length;
        isBodyNull = fields.isBodyNull() || (isCompacted && key != null && !BinaryFields.isEmptyValue(properties::get));
        encodedHeaders = encode(headers);
    }

    private static void addIfAbsent(List<BinaryFields.Header> headers, String name, @Nullable String value) {
        if (value != null && headers.stream().noneMatch(header -> header.name().equals(name))) {
            headers.add(new BinaryFields.Header(name, utf8(value)));
        }
    }

    /** Describes a message that has no headers, and no key or one that is stored as it is. Returns false for others. */
    private boolean describePlain(byte[] encodedProperties) {
        keySource = encodedProperties;
        keyLength = NONE;
        isBodyNull = false;
        scanner.wrap(view, 0, encodedProperties.length);
        while (scanner.next()) {
            if (scanner.nameIs(PropertyNames.KEYS)) {
                keyIndex = scanner.valueIndex();
                keyLength = scanner.valueLength();
                isBodyNull = isCompacted;
            } else if (!scanner.nameIs(PropertyNames.UNIQUE_KEY) && !scanner.nameIs(PropertyNames.MSG_REGION)) {
                return false;
            }
        }
        return MessageKeyText.isVisibleAscii(encodedProperties, keyIndex, keyLength);
    }

    /** Uses the space after the records. */
    private byte[] encode(List<BinaryFields.Header> headers) {
        int begin = length;
        reserve(RECORD_OVERHEAD_BYTES);
        varlong(headers.size() + (endsWithId ? 1L : 0L));
        for (BinaryFields.Header header : headers) {
            bytes(utf8(header.name()));
            bytes(header.value());
        }
        if (endsWithId) {
            bytes(ID_NAME);
        }
        byte[] encoded = Arrays.copyOfRange(out, begin, length);
        length = begin;
        return encoded;
    }

    private void reserve(int bytes) {
        if (length + bytes > out.length) {
            out = Arrays.copyOf(out, Math.max(length + bytes, out.length + out.length / 2));
        }
    }

    /** @param contentBytes the size of the key, the value and the headers, with their lengths */
    private void begin(long offsetDelta, long timestampDelta, int contentBytes) {
        reserve(RECORD_OVERHEAD_BYTES + contentBytes);
        varlong(1L + varlongSize(timestampDelta) + varlongSize(offsetDelta) + contentBytes);
        out[length++] = 0; // attributes
        varlong(timestampDelta);
        varlong(offsetDelta);
    }

    /** Returns the batches, each of which ends with its last record. Call once. */
    public Records finish() {
        return finish(NONE);
    }

    /** Like {@link #finish()}, for messages that were all stored in one epoch of their partition. */
    public Records finish(int epoch) {
        endDataBatch(length);
        length = start;
        List<ByteBuffer> parts = new ArrayList<>();
        int from = 0;
        for (Slice slice : slices) {
            addPart(parts, ByteBuffer.wrap(out).slice(from, slice.outIndex - from), epoch);
            addPart(parts, slice.source.slice(slice.begin, slice.end - slice.begin), epoch);
            from = slice.outIndex;
        }
        addPart(parts, ByteBuffer.wrap(out).slice(from, length - from), epoch);
        return new Records(parts);
    }

    private static void addPart(List<ByteBuffer> parts, ByteBuffer batches, int epoch) {
        for (int at = 0;
                at < batches.limit();
                at += BatchLayout.LEADER_EPOCH + batches.getInt(at + BatchLayout.LENGTH)) {
            batches.putInt(at + BatchLayout.LEADER_EPOCH, epoch); // not covered by the checksum
        }
        if (batches.hasRemaining()) {
            parts.add(batches);
        }
    }

    private void endDataBatch(int end) {
        if (count > 0) {
            endBatch(end, isAppendTime ? BatchLayout.LOG_APPEND_TIME : 0, NONE);
        }
    }

    private void endBatch(int end, int attributes, long producerId) {
        ByteBuffer batch = ByteBuffer.wrap(out)
                .slice(start, end - start)
                .putShort(BatchLayout.ATTRIBUTES, (short) attributes)
                .putLong(BatchLayout.BASE_OFFSET, baseOffset)
                .putInt(BatchLayout.LENGTH, end - start - BatchLayout.LEADER_EPOCH)
                .put(BatchLayout.MAGIC, BatchLayout.VERSION)
                .putInt(BatchLayout.LAST_OFFSET_DELTA, Math.toIntExact(lastOffset - baseOffset))
                .putLong(BatchLayout.BASE_TIMESTAMP, baseTimestamp)
                .putLong(BatchLayout.MAX_TIMESTAMP, maxTimestamp)
                .putLong(BatchLayout.PRODUCER_ID, producerId)
                .putShort(BatchLayout.PRODUCER_EPOCH, (short) NONE)
                .putInt(BatchLayout.BASE_SEQUENCE, NONE)
                .putInt(BatchLayout.COUNT, count);
        batch.putInt(BatchLayout.CRC, BatchLayout.crc(batch));
        start = end;
        maxTimestamp = NONE;
        count = 0;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private void bytes(byte @Nullable [] value) {
        reserve(bytesSize(value));
        if (value == null) {
            varlong(NONE);
        } else {
            bytes(value, 0, value.length);
        }
    }

    private void bytes(byte[] source, int index, int bytes) {
        varlong(bytes);
        if (bytes > 0) {
            System.arraycopy(source, index, out, length, bytes);
            length += bytes;
        }
    }

    private void varlong(long value) {
        length = Varints.write(out, length, Varints.zigzag(value));
    }

    private static int bytesSize(byte @Nullable [] value) {
        return bytesSize(value == null ? NONE : value.length);
    }

    private static int bytesSize(int bytes) {
        return varlongSize(bytes) + Math.max(0, bytes);
    }

    private static int varlongSize(long value) {
        return Varints.size(Varints.zigzag(value));
    }
}
