package io.ternmq.kafka.fetch;

import io.ternmq.kafka.codec.Records;
import io.ternmq.kafka.record.BatchEncoder;
import io.ternmq.node.messaging.Fetch;
import io.ternmq.node.messaging.Fetched;
import io.ternmq.protocol.batch.BatchCompression;
import io.ternmq.protocol.batch.BatchExpander;
import io.ternmq.protocol.batch.DecompressedBatch;
import io.ternmq.protocol.batch.StoredBatch;
import io.ternmq.protocol.message.BatchedRecords;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.receive.OffsetReadResult;
import io.ternmq.protocol.receive.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Encodes the records and markers of one Fetch response, within its size limit. Not thread-safe. */
final class FetchEncoder {

    private static final int NONE = -1;

    /** The limit of a response. Only compressed bodies and shared headers expand beyond the profile's read limit. */
    private static final int RESPONSE_BYTES_MAX = 4 << 20;

    /** The first version of Fetch whose clients read Zstandard. */
    private static final int ZSTD_VERSION = 10;

    // The versions of Fetch of the clients that deliver control records to the application.
    private static final int KAFKA_PYTHON_VERSION = 4;
    private static final int KAFKA_GO_VERSION = 10;

    private final int version;
    private final boolean readsUncommitted;
    private final int bytesMax;
    private int encodedBytes;
    private int decompressedBytes;

    private FetchEncoder(int version, boolean readsUncommitted, int bytesMax) {
        this.version = version;
        this.readsUncommitted = readsUncommitted;
        this.bytesMax = Math.max(0, Math.min(bytesMax, RESPONSE_BYTES_MAX));
    }

    /** Returns the batches of each partition of a fetch. Overwrites the records that were read. */
    static List<Records> encode(int version, Fetch fetch, List<Fetched.Part> parts, Predicate<String> isCompacted) {
        var encoder = new FetchEncoder(version, fetch.readsUncommitted(), fetch.bytesMax());
        List<Records> encoded = new ArrayList<>();
        for (Fetched.Part part : parts) {
            Fetch.Position position = fetch.positions().get(encoded.size());
            encoded.add(
                    part.error() != null || part.result().kind() == OffsetReadResult.Kind.OUT_OF_RANGE
                            ? Records.NONE
                            : encoder.encode(position.offset(), part, isCompacted.test(position.topic())));
        }
        return encoded;
    }

    private Records encode(long offset, Fetched.Part part, boolean isCompacted) {
        OffsetReadResult result = part.result();
        long endOffset = readsUncommitted ? result.highWatermark() : result.maxOffset();
        boolean isGap = part.sizeBytes() == 0;
        // Behind other partitions, a gap can end at a record that did not fit. A later fetch returns that record.
        if (result.nextOffset() <= offset || (isGap && encodedBytes > 0 && result.nextOffset() < endOffset)) {
            return Records.NONE;
        }
        long first = isGap ? offset : Math.max(offset, firstOffset(part));
        int epoch = result.epochs().epochAt(first);
        // All batches get one epoch, so they end with that of the first offset.
        long nextOffset = result.epochs().truncate(Math.min(result.nextOffset(), first + Integer.MAX_VALUE), epoch);
        var batches = new BatchEncoder(encodedBytesExpected(part), isCompacted);
        batches.limit(bytesMax - encodedBytes, encodedBytes == 0);
        if (isGap) {
            addGap(offset, nextOffset, batches);
        } else {
            addAll(part, offset, nextOffset, batches);
        }
        encodedBytes += batches.length();
        return batches.finish(epoch);
    }

    private static int encodedBytesExpected(Fetched.Part part) {
        var records = new BatchedRecords(part.records());
        return records.next() && records.storedBatch() == null
                ? part.sizeBytes()
                : part.markers().size() * TransactionMarker.BYTES;
    }

    private static long firstOffset(Fetched.Part part) {
        var records = new BatchedRecords(part.records());
        return Math.min(
                records.next() ? records.offset() : Long.MAX_VALUE,
                part.markers().isEmpty()
                        ? Long.MAX_VALUE
                        : part.markers().get(0).offset());
    }

    /**
     * Moves the consumer past a gap with which the partition ends, such as an expired tombstone or marker. Given a batch
     * without records, kafkajs and Sarama would repeat their fetch at once, and kafka-python would crash. So the batch
     * has a control record. Clients that would deliver it get it before their fetch offset, where they skip it.
     */
    private void addGap(long offset, long nextOffset, BatchEncoder batches) {
        boolean mayDeliver = version == KAFKA_GO_VERSION || (version == KAFKA_PYTHON_VERSION && readsUncommitted);
        var filler = new TransactionMarker((mayDeliver ? offset : nextOffset) - 1, NONE, true, NONE);
        var _ = batches.addMarker(filler, nextOffset);
    }

    /** Adds the records and markers in the order of their offsets, until one does not fit. */
    private void addAll(Fetched.Part part, long offset, long nextOffset, BatchEncoder batches) {
        var records = new BatchedRecords(part.records());
        List<TransactionMarker> markers = part.markers();
        int next = 0;
        long recordOffset;
        do {
            recordOffset = records.next() ? Math.min(records.offset(), nextOffset) : nextOffset;
            for (; next < markers.size() && markers.get(next).offset() < recordOffset; next++) {
                if (!batches.addMarker(markers.get(next), markers.get(next).offset() + 1)) {
                    return;
                }
            }
        } while (recordOffset < nextOffset && add(records, part.records(), Math.max(offset, recordOffset), batches));
    }

    /** Adds the current record from an offset on. Returns whether all of it fits. */
    private boolean add(BatchedRecords records, ByteBuffer source, long first, BatchEncoder batches) {
        MessageRecord stored = records.storedBatch();
        if (stored == null) {
            return batches.add(first, records);
        }
        if (version >= ZSTD_VERSION || StoredBatch.compression(stored) != BatchCompression.ZSTD) {
            return batches.addStored(stored, source);
        }
        if (decompressedBytes >= RESPONSE_BYTES_MAX) {
            return false;
        }
        var batch = new DecompressedBatch(stored);
        decompressedBytes += batch.heapBytes();
        var expander = new BatchExpander();
        for (long offset = first; offset < StoredBatch.endOffset(stored); offset++) {
            MessageRecord message = expander.expand(batch, (int) (offset - stored.queueOffset()));
            byte[] bytes = new byte[message.length()];
            message.buffer().getBytes(0, bytes);
            if (!batches.add(offset, bytes)) {
                return false;
            }
        }
        return true;
    }
}
