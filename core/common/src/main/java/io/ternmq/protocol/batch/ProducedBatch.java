package io.ternmq.protocol.batch;

import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.UniqueKeys;
import io.ternmq.protocol.send.MessageSource;
import io.ternmq.protocol.send.ProducerSequence;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** A producer's valid record batch for one partition. The broker stores it whole, or asks for its single messages. */
public final class ProducedBatch implements MessageSource {
    /** The most bytes that the records of one batch may have after decompression, unless bodies may be large. */
    public static final int RECORDS_BYTES_MAX = 8 << 20;

    /** An upper bound for a record's fixed fields, topic and id. */
    private static final int OVERHEAD_BYTES = 512 + MessageRecordLayout.TOPIC_BYTES_MAX;

    private final ByteBuffer batch;
    private final String firstId;
    private final BatchSummary summary;
    private final @Nullable BatchTrailer trailer;
    private final int[] bodyCrcs;
    private @Nullable Consumer<MessageFields> singles;
    private int decoded;

    /**
     * @param batch on the heap, from index 0; not copied
     * @throws InvalidBatchException unless the buffer holds exactly one valid batch
     */
    public ProducedBatch(String topic, ByteBuffer batch, BatchValidator validator, long nowMs) {
        this(topic, batch, validator, nowMs, MessageRecordLayout.BODY_BYTES_MAX);
    }

    /** @param bodyBytesMax the server's limit, which determines how far the batch may expand */
    public ProducedBatch(String topic, ByteBuffer batch, BatchValidator validator, long nowMs, int bodyBytesMax) {
        this.batch = batch;
        this.firstId = UniqueKeys.of(UniqueKeys.newPrefix(nowMs), 0);
        this.trailer = null;
        this.bodyCrcs = new int[0];
        this.summary = validator.validate(topic, batch, recordsBytesMax(bodyBytesMax), new BatchIds(firstId, null));
    }

    /**
     * Validates the output of a {@link ClientBatchWriter}.
     *
     * @param needsBodyCrcs whether {@link #bodyCrc} will be called
     * @throws InvalidBatchException if the batch is invalid
     * @throws MalformedMessageException if its trailer is
     */
    public ProducedBatch(String topic, byte[] body, BatchValidator validator, boolean needsBodyCrcs) {
        int end = body.length < BatchLayout.RECORDS
                ? 0
                : BatchLayout.LEADER_EPOCH + ByteBuffer.wrap(body).getInt(BatchLayout.LENGTH);
        if (end < BatchLayout.RECORDS || end > body.length) {
            throw InvalidBatchException.malformed("records", body.length + " bytes", "one batch and its trailer");
        }
        this.batch = ByteBuffer.wrap(body, 0, end);
        if (!BatchCompression.includes(BatchCompression.available(), BatchCompression.of(batch))) {
            throw InvalidBatchException.malformed(
                    "compression", BatchCompression.of(batch), "a codec that the server has announced");
        }
        if (isTransactional(batch)) {
            throw InvalidBatchException.malformed("batch", "transactional", "a plain one, except in Kafka's protocol");
        }
        this.trailer = new BatchTrailer(Arrays.copyOfRange(body, end, body.length), batch.getInt(BatchLayout.COUNT));
        this.firstId = trailer.firstId();
        this.bodyCrcs = new int[needsBodyCrcs ? trailer.count() : 0];
        this.summary = validator.validate(topic, batch, RECORDS_BYTES_MAX, new BatchIds(firstId, trailer), bodyCrcs);
    }

    /** Returns how far a batch may expand if a body may have this size. */
    public static int recordsBytesMax(int bodyBytesMax) {
        return Math.max(RECORDS_BYTES_MAX, bodyBytesMax + (1 << 20));
    }

    /** Returns null for the batch of a Kafka producer. */
    public @Nullable BatchTrailer trailer() {
        return trailer;
    }

    /** Returns the checksum that a message would have as a single record. */
    public int bodyCrc(int i) {
        return bodyCrcs[i];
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

    /** Reads the header of a batch that may be invalid. */
    public static boolean isTransactional(ByteBuffer batch) {
        return batch.limit() >= BatchLayout.RECORDS
                && (batch.getShort(BatchLayout.ATTRIBUTES) & BatchLayout.TRANSACTIONAL) != 0;
    }

    /** Returns whether the messages belong to the open transaction of a Kafka producer. */
    public boolean isTransactional() {
        return isTransactional(batch);
    }

    public BatchSummary summary() {
        return summary;
    }

    /**
     * Names the records for which a topic rejects the batch. Returns null if there are none.
     *
     * @param timestampProblem returns an error message, or null if the topic accepts the timestamp
     */
    public @Nullable InvalidBatchException findRejected(
            boolean needsKeys, LongFunction<@Nullable String> timestampProblem) {
        var record = new RecordCursor(BatchCompression.records(batch, summary.recordsBytes()));
        List<InvalidBatchException.RecordFault> faults = new ArrayList<>();
        var reason = InvalidBatchException.Reason.MALFORMED;
        for (int i = 0; i < count() && faults.size() < InvalidBatchException.FAULTS_MAX; i++) {
            record.next(i);
            String problem = timestampProblem.apply(batch.getLong(BatchLayout.BASE_TIMESTAMP) + record.timestampDelta);
            if (needsKeys && record.keyLength < 0) {
                faults.add(new InvalidBatchException.RecordFault(
                        i, "key: none (expected: one, since the topic is compacted)"));
            } else if (problem != null) {
                faults.add(new InvalidBatchException.RecordFault(i, problem));
                reason = InvalidBatchException.Reason.TIMESTAMP;
            }
        }
        return faults.isEmpty() ? null : new InvalidBatchException(reason, faults);
    }

    public byte[] copyOfBytes() {
        byte[] copy = new byte[batch.limit()];
        batch.get(0, copy);
        return copy;
    }

    /** Returns whether consumers may get the batch as it is, and whether it and each of its messages fit into a record. */
    public boolean isStorableWhole(int recordBytesMax) {
        int bodyBytes = StoredBatch.bodyBytes(batch, trailer, summary);
        return !summary.needsSingleRecords()
                && (batch.getShort(BatchLayout.ATTRIBUTES)
                                & ~(BatchLayout.COMPRESSION_MASK | BatchLayout.TRANSACTIONAL))
                        == 0
                && CompressedFrames.isPortable(batch, summary.recordsBytes())
                && (BatchCompression.of(batch) == BatchCompression.NONE || summary.recordsBytes() <= RECORDS_BYTES_MAX)
                && bodyBytes <= MessageRecordLayout.BODY_BYTES_MAX
                && Math.max(bodyBytes, summary.largestBytes()) + OVERHEAD_BYTES <= recordBytesMax;
    }

    /** Like {@link #next}, for the {@link StoredBatch} that holds all messages. */
    public void whole(MessageFields record) {
        StoredBatch.describe(batch, trailer, summary, firstId, record);
    }

    @Override
    public int count() {
        return summary.count();
    }

    /** Returns the size as the producer has sent it, perhaps compressed. */
    public long sentBytes() {
        return batch.limit();
    }

    @Override
    public long contentBytes() {
        return summary.recordsBytes();
    }

    /** Returns the sequence number by which a repeated batch is recognized; null if the producer has none. */
    public @Nullable ProducerSequence sequence() {
        return sequenceOf(batch);
    }

    @Override
    public MessageSource retain() {
        singles = null;
        return this;
    }

    @Override
    public void next(MessageFields message) {
        if (singles == null) {
            singles = decoder();
        }
        singles.accept(message);
        if (decoded == count()) {
            singles = null; // frees the decompressed records while the request is in flight
        }
    }

    private Consumer<MessageFields> decoder() {
        var record = new RecordCursor(BatchCompression.records(batch, summary.recordsBytes()));
        var ids = new BatchIds(firstId, trailer);
        var properties = new PropertiesEncoder();
        decoded = 0;
        return message -> {
            record.next(decoded);
            properties.encodeAt(decoded++, record, ids, message);
            message.bornTimestamp(batch.getLong(BatchLayout.BASE_TIMESTAMP) + record.timestampDelta);
        };
    }
}
