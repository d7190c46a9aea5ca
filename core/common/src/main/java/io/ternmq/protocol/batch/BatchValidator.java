package io.ternmq.protocol.batch;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ternmq.protocol.batch.InvalidBatchException.Reason;
import io.ternmq.protocol.batch.InvalidBatchException.RecordFault;
import io.ternmq.protocol.message.IdRange;
import io.ternmq.protocol.message.KeyHash;
import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.MqttOrigin;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.PropertyScanner;
import io.ternmq.protocol.message.TagHash;
import io.ternmq.protocol.message.WideRecords;
import io.ternmq.protocol.send.ProducerSequence;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntArrayList;

/** Validates a producer's batch and summarizes it, in one pass over its records. Reusable; not thread-safe. */
public final class BatchValidator {
    /** A length, attributes, two deltas, a null key, a null value and no headers. */
    private static final int RECORD_BYTES_MIN = 7;

    private static final int FAULTS_MAX = 16;
    private static final int KEPT_BUFFER_BYTES_MAX = 2 << 20;
    private static final int KEYS_MAX = 4 * StoredBatch.COUNT_MAX;

    /** An upper bound for the factor by which a small key and small headers grow as properties. */
    private static final int FIELDS_GROWTH = 4;

    private static final ThreadLocal<BatchValidator> OF_THREAD = ThreadLocal.withInitial(BatchValidator::new);

    private static final byte[] MQTT_USER = MqttOrigin.USER.getBytes(US_ASCII);
    private static final byte[] MQTT_CLIENT = MqttOrigin.CLIENT.getBytes(US_ASCII);

    private final PropertiesEncoder properties = new PropertiesEncoder();
    private final MessageFields message = new MessageFields();
    private final ClientHeaderNames headerNames = new ClientHeaderNames();
    private byte[] buffer = {};

    /** Returns the instance of the current event loop, whose buffer all adapters share. */
    public static BatchValidator ofThread() {
        return OF_THREAD.get();
    }

    /**
     * @param batch on the heap, from index 0
     * @param bodyCrcs receives the checksum that each message would have as a single record, unless it is empty
     * @throws InvalidBatchException unless the buffer holds exactly one valid batch
     */
    @SuppressWarnings("ByteBufferBackingArray") // the array is kept as scratch space, not for its content
    BatchSummary validate(String topic, ByteBuffer batch, int recordsBytesMax, BatchIds ids, int... bodyCrcs) {
        checkHeader(batch);
        ByteBuffer records = decompress(batch, recordsBytesMax);
        if (BatchCompression.of(batch) != BatchCompression.NONE && records.capacity() <= KEPT_BUFFER_BYTES_MAX) {
            buffer = records.array();
        }
        int count = batch.getInt(BatchLayout.COUNT);
        if (count < 1
                || count > records.limit() / RECORD_BYTES_MIN
                || count - 1 != batch.getInt(BatchLayout.LAST_OFFSET_DELTA)) {
            throw InvalidBatchException.malformed(
                    "record count", count, "at least 1, in agreement with the batch's size and last offset");
        }
        if (count > StoredBatch.COUNT_MAX) {
            throw new InvalidBatchException(Reason.TOO_LARGE, "records", count, "at most " + StoredBatch.COUNT_MAX);
        }
        try {
            return new Pass(topic, records, count, ids).run(batch.getLong(BatchLayout.BASE_TIMESTAMP), bodyCrcs);
        } finally {
            message.clear();
        }
    }

    /** Summarizes a {@link StoredBatch} again. */
    public BatchSummary summarize(MessageRecord stored) {
        return validate(
                stored.topic(),
                StoredBatch.copyOfBatch(stored),
                ProducedBatch.RECORDS_BYTES_MAX,
                new BatchIds(StoredBatch.firstId(stored), StoredBatch.trailer(stored)));
    }

    /** A buffer grows only to the usual limit, so the rare batch that may exceed it starts again in a larger one. */
    private ByteBuffer decompress(ByteBuffer batch, int recordsBytesMax) {
        try {
            return BatchCompression.records(batch, buffer);
        } catch (InvalidBatchException invalid) {
            if (invalid.reason() != Reason.TOO_LARGE || recordsBytesMax <= ProducedBatch.RECORDS_BYTES_MAX) {
                throw invalid;
            }
            return BatchCompression.records(batch, recordsBytesMax);
        }
    }

    private static void checkHeader(ByteBuffer batch) {
        if (batch.limit() > BatchLayout.MAGIC && batch.get(BatchLayout.MAGIC) != BatchLayout.VERSION) {
            throw new InvalidBatchException(
                    Reason.UNSUPPORTED_FORMAT,
                    "record format",
                    batch.get(BatchLayout.MAGIC),
                    "2, which clients use for Kafka 0.11 and later");
        }
        if (batch.limit() < BatchLayout.RECORDS
                || batch.getInt(BatchLayout.LENGTH) != batch.limit() - BatchLayout.LEADER_EPOCH) {
            throw InvalidBatchException.malformed("records", batch.limit() + " bytes", "exactly one batch");
        }
        int crc = BatchLayout.crc(batch);
        if (crc != batch.getInt(BatchLayout.CRC)) {
            throw new InvalidBatchException(
                    Reason.CHECKSUM, "checksum", batch.getInt(BatchLayout.CRC), Integer.toString(crc));
        }
        if ((batch.getShort(BatchLayout.ATTRIBUTES) & BatchLayout.CONTROL) != 0) {
            throw InvalidBatchException.malformed(
                    "batch", "a control batch", "records, since only the server writes markers");
        }
        ProducerSequence sequence = ProducedBatch.sequenceOf(batch);
        if (sequence == null && ProducedBatch.isTransactional(batch)) {
            throw InvalidBatchException.malformed("producer id", "none", "one, since the batch is transactional");
        }
        if (sequence != null && (sequence.first() < 0 || sequence.epoch() < 0)) {
            throw InvalidBatchException.malformed(
                    "epoch and sequence", sequence.epoch() + " and " + sequence.first(), "0 or more");
        }
    }

    private final class Pass {
        private final String topic;
        private final long topicSeed;
        private final RecordCursor record;
        private final int recordsBytes;
        private final int count;
        private final BatchIds ids;
        private final IntArrayList keyHashes = new IntArrayList();
        private final PropertyScanner scanner = new PropertyScanner();
        private int[] tagHashes = {0};
        private long lastIdHash;
        private int largestBytes;
        private long minTimestampMs = Long.MAX_VALUE;
        private long maxTimestampMs = -1;
        private boolean isKeyed = true;
        private boolean needsSingleRecords;

        Pass(String topic, ByteBuffer records, int count, BatchIds ids) {
            this.topic = topic;
            this.topicSeed = KeyHash.topicSeed(topic);
            this.record = new RecordCursor(records);
            this.recordsBytes = records.limit();
            this.count = count;
            this.ids = ids;
        }

        BatchSummary run(long baseTimestampMs, int[] bodyCrcs) {
            var crc = new CRC32();
            List<RecordFault> faults = new ArrayList<>();
            int i = 0;
            for (; i < count && record.hasNext() && faults.size() < FAULTS_MAX; i++) {
                try {
                    record.next(i);
                    add(i, baseTimestampMs + record.timestampDelta);
                    if (bodyCrcs.length > 0) {
                        crc.reset();
                        crc.update(record.bytes, record.valueIndex, record.valueLength);
                        bodyCrcs[i] = (int) crc.getValue() & Integer.MAX_VALUE;
                    }
                } catch (MalformedMessageException e) {
                    faults.add(new RecordFault(i, String.valueOf(e.getMessage())));
                }
            }
            if (!faults.isEmpty()) {
                throw new InvalidBatchException(Reason.MALFORMED, faults);
            }
            if (i < count || record.hasNext()) {
                throw InvalidBatchException.malformed("record count", count, "that of the batch's records");
            }
            return new BatchSummary(
                    count,
                    recordsBytes,
                    largestBytes,
                    tagHashes,
                    keyHashes.toIntArray(),
                    Math.min(minTimestampMs, maxTimestampMs),
                    maxTimestampMs,
                    isKeyed,
                    needsSingleRecords);
        }

        private void add(int i, long timestampMs) {
            minTimestampMs = timestampMs < 0 ? minTimestampMs : Math.min(minTimestampMs, timestampMs);
            maxTimestampMs = Math.max(maxTimestampMs, timestampMs);
            needsSingleRecords |= record.valueLength > MessageRecordLayout.BODY_BYTES_MAX;
            // The server changes such a message. A Kafka record's flags already say that it is not from MQTT.
            needsSingleRecords |= hasHeader(MQTT_USER) || (ids.trailer != null && hasHeader(MQTT_CLIENT));
            if (ids.beginsRange(i)) {
                addId(new String(ids.of(i), US_ASCII));
            }
            if (ids.trailer != null) {
                addOfClient(i, ids.trailer);
                return;
            }
            if (record.fieldsBytes > PropertiesEncoder.SMALL_FIELDS_BYTES
                    || !record.hasPlainKey()
                    || ExtensionHeaders.mayBeIn(record)) {
                addByProperties(i);
                return;
            }
            largestBytes = Math.max(largestBytes, record.valueLength + FIELDS_GROWTH * record.fieldsBytes);
            isKeyed &= addKey(record.view, record.keyIndex, record.keyLength);
            addTag(i, 0);
        }

        private boolean hasHeader(byte[] name) {
            for (int h = 0; h < record.headerCount; h++) {
                int at = record.nameIndex(h);
                if (record.nameLength(h) == name.length
                        && Arrays.equals(record.bytes, at, at + name.length, name, 0, name.length)) {
                    return true;
                }
            }
            return false;
        }

        private void addOfClient(int i, BatchTrailer trailer) {
            largestBytes =
                    Math.max(largestBytes, record.valueLength + ClientRecords.check(record, trailer, i, headerNames));
            isKeyed &=
                    ClientRecords.hasKey(record, trailer, i) && addKey(record.view, record.keyIndex, record.keyLength);
            int tagHash = 0;
            for (int h = 0; h < record.headerCount; h++) {
                if (ClientHeaderNames.isTag(record, h)) {
                    tagHash = TagHash.of(record.view, record.headerValueIndex(h), record.headerValueLength(h));
                }
            }
            addTag(i, tagHash);
        }

        private void addByProperties(int i) {
            properties.encode(record, ids.of(i), message);
            DirectBuffer encoded = message.propertiesBytes();
            largestBytes = Math.max(largestBytes, message.bodyLength() + encoded.capacity());
            needsSingleRecords |= encoded.capacity() > WideRecords.THRESHOLD_BYTES;
            boolean hasKey = false;
            int tagHash = 0;
            scanner.wrap(encoded, 0, encoded.capacity());
            while (scanner.next()) {
                if (scanner.nameIs(PropertyNames.UNIQUE_KEY)) {
                    addId(scanner.value());
                } else if (scanner.nameIs(PropertyNames.KEYS) || scanner.nameIs(PropertyNames.BINARY_KEY)) {
                    hasKey |= addKey(encoded, scanner.valueIndex(), scanner.valueLength());
                } else if (scanner.nameIs(PropertyNames.TAGS)) {
                    tagHash = TagHash.of(encoded, scanner.valueIndex(), scanner.valueLength());
                } else if (scanner.nameIs(PropertyNames.TIMER_DELAY_MS)
                        || scanner.nameIs(PropertyNames.TIMER_DELIVER_MS)) {
                    needsSingleRecords = true;
                }
            }
            isKeyed &= hasKey;
            addTag(i, tagHash);
        }

        private void addId(String id) {
            long rangeHash = IdRange.hash(topic, id);
            long hash = rangeHash == 0 ? KeyHash.of(topic, id) : rangeHash;
            if (hash != lastIdHash) {
                addHash(hash);
                lastIdHash = hash;
            }
        }

        private boolean addKey(DirectBuffer bytes, int index, int length) {
            if (length > 0) {
                addHash(KeyHash.of(topicSeed, bytes, index, length));
            }
            return length > 0;
        }

        private void addHash(long hash) {
            if (keyHashes.size() < KEYS_MAX) {
                keyHashes.addInt(BatchSummary.shortHash(hash));
            } else {
                needsSingleRecords = true;
            }
        }

        private void addTag(int i, int tagHash) {
            if (i > 0 && tagHashes.length == 1 && tagHash != tagHashes[0]) {
                tagHashes = Arrays.copyOf(tagHashes, count);
                Arrays.fill(tagHashes, tagHashes[0]);
            }
            tagHashes[tagHashes.length == 1 ? 0 : i] = tagHash;
        }
    }
}
