package io.ternmq.protocol.batch;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.zip.Deflater;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A copy of a {@link StoredBatch} in which deleted messages are blank: they have no key, value or headers. It is a valid
 * batch, so the other messages keep their numbers, and with them their offsets, ids and positions. The log must hide
 * the blanks from readers. The record's flag field has their count.
 */
public final class ThinnedBatch {
    private static final int MARK = 0x5448 << Short.SIZE; // "TH"

    /** Attributes, a timestamp delta, a null key, an empty value and no headers. */
    private static final int BLANK_FIELDS_BYTES = 5;

    private ThinnedBatch() {}

    /** Returns the number of blanks in a batch whose record has this flag field. */
    public static int blankCount(int flag) {
        return (flag & ~StoredBatch.COUNT_MAX) == MARK ? flag & StoredBatch.COUNT_MAX : 0;
    }

    /** Estimates the size of the messages that are not blank, as single records. */
    public static long singleRecordsBytes(MessageRecord stored) {
        int blankCount = blankCount(stored.flag());
        return (long) (StoredBatch.count(stored) - blankCount) * StoredBatch.addedBytes(stored)
                + StoredBatch.recordsBytes(stored)
                - blankCount * (BLANK_FIELDS_BYTES + 2L);
    }

    /**
     * Returns the copy, without the record's checksum, which the log computes.
     *
     * @param deleted the numbers of the messages to blank, including those that are blank already
     */
    public static MessageRecord of(MessageRecord stored, BitSet deleted) {
        if (blankCount(stored.flag()) == deleted.cardinality()) {
            return stored;
        }
        ByteBuffer original = StoredBatch.copyOfBatch(stored);
        ByteBuffer records = blank(BatchCompression.records(original, StoredBatch.recordsBytes(stored)), deleted);
        ByteBuffer batch = compress(original, records);
        BatchTrailer trailer = StoredBatch.trailer(stored);
        byte[] trailerBytes = trailer == null ? new byte[0] : trailer.withoutTexts(deleted);

        int bodyAt = stored.bodyIndex() - stored.recordIndex();
        int bodyBytes = Math.max(batch.limit() + trailerBytes.length, StoredBatch.count(stored)) + Integer.BYTES;
        int tailBytes = stored.length() - bodyAt - stored.bodyLength();
        var out = new UnsafeBuffer(new byte[bodyAt + bodyBytes + tailBytes]);
        out.putBytes(0, stored.buffer(), stored.recordIndex(), bodyAt);
        out.putInt(MessageRecordLayout.TOTAL_SIZE, out.capacity(), BIG_ENDIAN);
        out.putInt(MessageRecordLayout.FLAG, MARK | deleted.cardinality(), BIG_ENDIAN);
        out.putInt(MessageRecordLayout.bodyLength(stored.sysFlag()), bodyBytes, BIG_ENDIAN);
        out.putBytes(bodyAt, batch, 0, batch.limit());
        out.putBytes(bodyAt + batch.limit(), trailerBytes);
        out.putInt(bodyAt + bodyBytes - Integer.BYTES, records.limit(), BIG_ENDIAN);
        out.putBytes(bodyAt + bodyBytes, stored.buffer(), stored.bodyIndex() + stored.bodyLength(), tailBytes);
        return new MessageRecord().wrap(out, 0, out.capacity());
    }

    /** Gives each blank the tag of a neighbour, so that it costs no entry in the queue index. */
    public static BatchSummary withTagsOfNeighbours(BatchSummary summary, BitSet deleted) {
        int[] tags = new int[summary.count()];
        int tag = summary.tagHash(deleted.nextClearBit(0));
        for (int i = 0; i < tags.length; i++) {
            tag = deleted.get(i) ? tag : summary.tagHash(i);
            tags[i] = tag;
        }
        return new BatchSummary(
                summary.count(),
                summary.recordsBytes(),
                summary.largestBytes(),
                Arrays.stream(tags).allMatch(each -> each == tags[0]) ? new int[] {tag} : tags,
                summary.keyHashes(),
                summary.minTimestampMs(),
                summary.maxTimestampMs(),
                summary.isKeyed(),
                summary.needsSingleRecords());
    }

    private static ByteBuffer blank(ByteBuffer records, BitSet deleted) {
        var cursor = new RecordCursor(records);
        var out = new VarintOutput();
        for (int i = 0; cursor.hasNext(); i++) {
            int begin = cursor.nextIndex();
            cursor.skipRecord();
            if (deleted.get(i)) {
                out.varint((long) BLANK_FIELDS_BYTES + VarintOutput.size(i));
                out.put((byte) 0); // attributes
                out.varint(0); // timestamp delta
                out.varint(i);
                out.varint(-1); // key
                out.varint(0); // value
                out.varint(0); // headers
            } else {
                out.put(cursor.bytes, begin, cursor.nextIndex() - begin);
            }
        }
        return ByteBuffer.wrap(out.bytes, 0, out.length);
    }

    /** No consumer gets this batch as it is, so its codec may change. A slower one is tried if it would grow. */
    private static ByteBuffer compress(ByteBuffer original, ByteBuffer records) {
        ByteBuffer fast = switch (BatchCompression.of(original)) {
            case BatchCompression.NONE -> batch(original, BatchCompression.NONE, records);
            case BatchCompression.ZSTD -> batch(original, BatchCompression.ZSTD, BatchCompression.zstd(records));
            default -> batch(original, BatchCompression.GZIP, BatchCompression.gzip(records, Deflater.BEST_SPEED));
        };
        if (fast.limit() <= original.limit()) {
            return fast;
        }
        ByteBuffer slow =
                batch(original, BatchCompression.GZIP, BatchCompression.gzip(records, Deflater.DEFAULT_COMPRESSION));
        return slow.limit() < fast.limit() ? slow : fast;
    }

    private static ByteBuffer batch(ByteBuffer original, int codec, ByteBuffer data) {
        ByteBuffer batch = ByteBuffer.allocate(BatchLayout.RECORDS + data.limit());
        batch.put(0, original, 0, BatchLayout.RECORDS)
                .put(BatchLayout.RECORDS, data, 0, data.limit())
                .putInt(BatchLayout.LENGTH, batch.limit() - BatchLayout.LEADER_EPOCH)
                .putShort(BatchLayout.ATTRIBUTES, (short)
                        ((original.getShort(BatchLayout.ATTRIBUTES) & ~BatchLayout.COMPRESSION_MASK) | codec));
        return batch.putInt(BatchLayout.CRC, BatchLayout.crc(batch));
    }
}
