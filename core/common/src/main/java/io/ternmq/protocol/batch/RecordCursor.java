package io.ternmq.protocol.batch;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.protocol.codec.Varints;
import io.ternmq.protocol.message.BinaryFields;
import io.ternmq.protocol.message.MalformedMessageException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Parses the untrusted records of a batch one at a time, without copying. A length of -1 is null. Not thread-safe. */
final class RecordCursor {
    private static final int HEADERS_MAX = 1_024;
    private static final int VARINT_BITS = 7;
    private static final int VARINT_MASK = 0x7f;

    /** For each header: the index and length of its name, and those of its value. */
    private static final int INTS_PER_HEADER = 4;

    final byte[] bytes;
    final UnsafeBuffer view;

    // The current record.
    long timestampDelta;
    int keyIndex;
    int keyLength;
    int valueIndex;
    int valueLength;
    int headerCount;
    /** The record's size without its value. */
    int fieldsBytes;

    private final int batchEnd;
    private int[] headers = {};
    private int end;
    private int at;

    RecordCursor(ByteBuffer records) {
        this.bytes = records.array();
        this.view = new UnsafeBuffer(bytes);
        this.end = records.arrayOffset();
        this.batchEnd = end + records.limit();
    }

    /** Returns a cursor for reading single fields, from the index to the array's end. */
    static RecordCursor ofFields(byte[] bytes, int index) {
        var cursor = new RecordCursor(ByteBuffer.wrap(bytes));
        cursor.at = index;
        cursor.end = bytes.length;
        return cursor;
    }

    boolean hasNext() {
        return end < batchEnd;
    }

    /** Returns where the next record begins, for {@link #seek}. */
    int nextIndex() {
        return end;
    }

    void seek(int index) {
        end = index;
    }

    /** Advances to the next record without parsing its fields. */
    void skipRecord() {
        at = end;
        end = batchEnd;
        int length = length("record length", 0);
        end = at + length;
    }

    /**
     * Parses the next record. After a failure, the cursor is behind that record, or at the end if its length is wrong.
     *
     * @param number the record's number in the batch
     */
    void next(int number) {
        skipRecord();
        int begin = at++; // attributes, of which there are none
        timestampDelta = varint(Long.SIZE);
        long offsetDelta = varint(Integer.SIZE);
        if (offsetDelta != number) {
            throw new MalformedMessageException("offset delta", offsetDelta, Integer.toString(number));
        }
        keyLength = length("key length", -1);
        keyIndex = skip(keyLength);
        valueLength = length("value length", -1);
        valueIndex = skip(valueLength);
        parseHeaders();
        if (at != end) {
            throw new MalformedMessageException("record length", end - begin, Integer.toString(at - begin));
        }
        fieldsBytes = end - begin - Math.max(0, valueLength);
    }

    private void parseHeaders() {
        if (end - at == 1 && bytes[at] == 0) {
            at++;
            headerCount = 0;
            return;
        }
        long count = varint(Integer.SIZE);
        if (count < 0 || count > HEADERS_MAX) {
            throw new MalformedMessageException("headers", count, "0.." + HEADERS_MAX);
        }
        headerCount = (int) count;
        if (headers.length < headerCount * INTS_PER_HEADER) {
            headers = new int[headerCount * INTS_PER_HEADER];
        }
        for (int i = 0; i < headerCount * INTS_PER_HEADER; i += INTS_PER_HEADER) {
            headers[i + 1] = length("header name length", 0);
            headers[i] = skip(headers[i + 1]);
            headers[i + 3] = length("header value length", -1);
            headers[i + 2] = skip(headers[i + 3]);
        }
    }

    int nameIndex(int header) {
        return headers[header * INTS_PER_HEADER];
    }

    int nameLength(int header) {
        return headers[header * INTS_PER_HEADER + 1];
    }

    int headerValueIndex(int header) {
        return headers[header * INTS_PER_HEADER + 2];
    }

    int headerValueLength(int header) {
        return headers[header * INTS_PER_HEADER + 3];
    }

    /** Returns whether the record has no key, or one that is a message key exactly as it is. */
    boolean hasPlainKey() {
        return keyLength != 0 && MessageKeyText.isVisibleAscii(bytes, keyIndex, keyLength);
    }

    /** Returns a copy of the key and the headers. */
    BinaryFields fields() {
        List<BinaryFields.Header> all = new ArrayList<>(headerCount);
        for (int i = 0; i < headerCount; i++) {
            all.add(new BinaryFields.Header(
                    new String(bytes, nameIndex(i), nameLength(i), UTF_8),
                    copy(headerValueIndex(i), headerValueLength(i))));
        }
        return new BinaryFields(copy(keyIndex, keyLength), valueLength < 0, all);
    }

    private byte @Nullable [] copy(int index, int length) {
        return length < 0 ? null : Arrays.copyOfRange(bytes, index, index + length);
    }

    /**
     * Reads a signed number in zigzag encoding. Consumers reject one with more bytes than its type needs. This runs
     * several times for each record, so it takes one pass over the bytes where {@link Varints} would take two.
     */
    long varint(int bits) {
        if (end - at >= 2) { // nearly all numbers have one byte or two
            int first = bytes[at];
            int second = bytes[at + 1];
            if (first >= 0 || second >= 0) {
                long zigzag = first >= 0 ? first : (first & VARINT_MASK) | ((long) second << VARINT_BITS);
                at += first >= 0 ? 1 : 2;
                return (zigzag >>> 1) ^ -(zigzag & 1);
            }
        }
        return anyVarint(bits);
    }

    private long anyVarint(int bits) {
        long value = 0;
        for (int shift = 0; shift < bits && at < end; shift += VARINT_BITS) {
            byte next = bytes[at++];
            value |= (long) (next & VARINT_MASK) << shift;
            if (next >= 0) {
                return Varints.unzigzag(value);
            }
        }
        throw new MalformedMessageException("varint", "unterminated", "a number");
    }

    int length(String name, int min) {
        long length = varint(Integer.SIZE);
        if (length < min || length > end - at) {
            throw new MalformedMessageException(name, length, min + ".." + (end - at));
        }
        return (int) length;
    }

    /** Returns the index of the bytes that it skips. */
    int skip(int length) {
        int start = at;
        at += Math.max(0, length);
        return start;
    }
}
