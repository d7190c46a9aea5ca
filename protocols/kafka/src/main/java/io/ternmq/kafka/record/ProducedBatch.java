package io.ternmq.kafka.record;

import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.protocol.message.BinaryFields;
import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.send.BatchLink;
import io.ternmq.protocol.send.ProduceRequest;
import io.ternmq.protocol.send.ProducerSequence;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** A producer's record batch for one partition. Its records are decoded as the broker asks for them. */
public final class ProducedBatch implements ProduceRequest {

    /** The most bytes that the records of one batch may have after decompression. */
    public static final int RECORDS_BYTES_MAX = 8 << 20;

    /** A length, attributes, two deltas, a null key, a null value and no headers. */
    private static final int RECORD_BYTES_MIN = 7;

    private static final int HEADERS_MAX = 1_024;

    private final String topic;
    private final int queue;
    private final int count;
    private final long baseTimestamp;
    private final @Nullable ProducerSequence sequence;
    private final int recordsBytes;
    private final int sentBytes;
    private final RecordCursor in;
    private final UnsafeBuffer view;
    private final PropertiesEncoder properties;
    private final long nowMs;
    private @Nullable BatchLink link;
    private int decoded;

    /**
     * Checks the header, and decompresses the records.
     *
     * @param batch starts at index 0
     * @throws InvalidBatchException unless the buffer holds exactly one valid batch
     */
    public ProducedBatch(String topic, int queue, ByteBuffer batch, PropertiesEncoder properties, long nowMs) {
        check(batch);
        this.sentBytes = batch.limit();
        this.topic = topic;
        this.queue = queue;
        this.properties = properties;
        this.nowMs = nowMs;
        ByteBuffer records = batch.slice(BatchLayout.RECORDS, batch.limit() - BatchLayout.RECORDS);
        int codec = batch.getShort(BatchLayout.ATTRIBUTES) & BatchLayout.COMPRESSION_MASK;
        this.in =
                new RecordCursor(codec == 0 ? records : BatchCompression.decompress(codec, records, RECORDS_BYTES_MAX));
        this.view = new UnsafeBuffer(in.bytes);
        this.recordsBytes = in.remaining();
        this.count = batch.getInt(BatchLayout.COUNT);
        if (count < 1
                || count > recordsBytes / RECORD_BYTES_MIN
                || count - 1 != batch.getInt(BatchLayout.LAST_OFFSET_DELTA)) {
            throw invalid("record count", count, "at least 1, in agreement with the batch's size and last offset");
        }
        this.baseTimestamp = batch.getLong(BatchLayout.BASE_TIMESTAMP);
        this.sequence = sequenceOf(batch);
        if (sequence != null && (sequence.first() < 0 || sequence.epoch() < 0)) {
            throw invalid("epoch and sequence", sequence.epoch() + " and " + sequence.first(), "0 or more");
        }
    }

    /** Reads the header of a batch that may be invalid. Returns null if it names no idempotent producer. */
    public static @Nullable ProducerSequence sequenceOf(ByteBuffer batch) {
        long producerId = batch.limit() < BatchLayout.RECORDS ? -1 : batch.getLong(BatchLayout.PRODUCER_ID);
        return producerId < 0
                ? null
                : new ProducerSequence(
                        producerId,
                        batch.getShort(BatchLayout.PRODUCER_EPOCH),
                        batch.getInt(BatchLayout.BASE_SEQUENCE));
    }

    private static void check(ByteBuffer batch) {
        if (batch.limit() > BatchLayout.MAGIC && batch.get(BatchLayout.MAGIC) != BatchLayout.VERSION) {
            throw new InvalidBatchException(
                    KafkaError.UNSUPPORTED_FOR_MESSAGE_FORMAT,
                    "record format",
                    batch.get(BatchLayout.MAGIC),
                    "2, which clients use for Kafka 0.11 and later");
        }
        if (batch.limit() < BatchLayout.RECORDS
                || batch.getInt(BatchLayout.LENGTH) != batch.limit() - BatchLayout.LEADER_EPOCH) {
            throw invalid("records", batch.limit() + " bytes", "exactly one batch");
        }
        int crc = BatchLayout.crc(batch);
        if (crc != batch.getInt(BatchLayout.CRC)) {
            throw new InvalidBatchException(
                    KafkaError.CORRUPT_MESSAGE, "checksum", batch.getInt(BatchLayout.CRC), Integer.toString(crc));
        }
        if ((batch.getShort(BatchLayout.ATTRIBUTES) & (BatchLayout.TRANSACTIONAL | BatchLayout.CONTROL)) != 0) {
            throw invalid("batch", "transactional", "a plain one, since TernMQ does not support Kafka's transactions");
        }
    }

    private static InvalidBatchException invalid(String name, Object value, String expectation) {
        return new InvalidBatchException(KafkaError.INVALID_RECORD, name, value, expectation);
    }

    @Override
    public String topic() {
        return topic;
    }

    @Override
    public int queueId() {
        return queue;
    }

    @Override
    public boolean isAppend() {
        return true;
    }

    @Override
    public int count() {
        return count;
    }

    @Override
    public long sentBytes() {
        return sentBytes;
    }

    @Override
    public long contentBytes() {
        return recordsBytes;
    }

    @Override
    public @Nullable ProducerSequence sequence() {
        return sequence;
    }

    public void setLink(BatchLink link) {
        this.link = link;
    }

    @Override
    public @Nullable BatchLink link() {
        return link;
    }

    @Override
    public void next(MessageFields message) {
        int end = in.length("record") + in.index();
        in.skip(1); // attributes, of which there are none
        message.bornTimestamp(baseTimestamp + in.varlong());
        long offsetDelta = in.varlong();
        if (offsetDelta != decoded) {
            throw new MalformedMessageException("offset delta", offsetDelta, Integer.toString(decoded));
        }
        int keyLength = in.length("key");
        int keyIndex = in.skip(keyLength);
        int valueLength = in.length("value");
        message.body(view, in.skip(valueLength), Math.max(0, valueLength));
        List<BinaryFields.Header> headers = headers();
        if (valueLength < 0
                || (valueLength == 0 && keyLength >= 0)
                || !headers.isEmpty()
                || !properties.tryEncodePlain(in.bytes, keyIndex, keyLength, nowMs, message)) {
            byte[] key = keyLength < 0 ? null : Arrays.copyOfRange(in.bytes, keyIndex, keyIndex + keyLength);
            properties.encode(new BinaryFields(key, valueLength < 0, headers), valueLength == 0, nowMs, message);
        }
        decoded++;
        if (in.index() != end || (decoded == count && in.remaining() > 0)) {
            throw new MalformedMessageException(
                    "record " + offsetDelta, "of another size", "the size that the batch states");
        }
    }

    private List<BinaryFields.Header> headers() {
        long headerCount = in.varlong();
        if (headerCount == 0) {
            return List.of();
        }
        if (headerCount < 0 || headerCount > HEADERS_MAX) {
            throw new MalformedMessageException("headers", headerCount, "0.." + HEADERS_MAX);
        }
        List<BinaryFields.Header> headers = new ArrayList<>();
        for (int i = 0; i < headerCount; i++) {
            byte[] name = in.copy("header name");
            if (name == null) {
                throw new MalformedMessageException("header name", "null", "text");
            }
            headers.add(new BinaryFields.Header(new String(name, StandardCharsets.UTF_8), in.copy("header value")));
        }
        return headers;
    }
}
