package io.ternmq.cluster.replica;

import static io.ternmq.cluster.replica.CompactBatch.WORD_BYTES;
import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ternmq.log.EntryLayout;
import io.ternmq.protocol.message.MessageRecordLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the {@linkplain CompactBatch compact form} of a batch. Consecutive messages differ in only a few 4-byte words
 * of their headers, properties and table rows, so only those words are stored. Bodies are copied. The entry layout is
 * used only to find repetitions, so any input, even a malformed one, is restored exactly. Not thread-safe.
 */
final class BatchCompactor {
    private static final int RECORD_COUNT_MIN = 4;

    /**
     * Batches with a larger average record are not compacted: saving about 190 bytes per message is not worth the work.
     */
    private static final int AVERAGE_RECORD_BYTES_MAX = 768;

    /**
     * The maximum bytes that one encoding step writes, excluding literal bytes. A step writes one block or the three
     * numbers of a run.
     */
    private static final int STEP_BYTES_MAX = Integer.BYTES + CompactBatch.BLOCK_WORDS_MAX * WORD_BYTES;

    private final ScratchBytes scratch = new ScratchBytes();

    /**
     * Returns the compact form of a batch (term, entries and state check), or null if it would save little. The
     * buffers' positions do not change.
     */
    byte @Nullable [] compact(long term, ByteBuffer entries, ByteBuffer check) {
        int bytes = entries.remaining() + check.remaining();
        if (bytes > CompactBatch.EXPANDED_BYTES_MAX) {
            return null;
        }
        var source = new UnsafeBuffer(entries, entries.position(), entries.remaining());
        int bytesMax = bytes - bytes / 8;
        var writer = new RunWriter(source, scratch.atLeast(bytesMax + 2 * STEP_BYTES_MAX), bytesMax);
        writer.header(term, bytes);
        for (int at = 0, size; (size = entryBytes(source, at)) > 0; at += size) {
            writer.entry(at, size);
        }
        return writer.finish(new UnsafeBuffer(check, check.position(), check.remaining()));
    }

    /** Returns whether the batch is worth compacting: it has several records, and they are small on average. */
    static boolean isWorthwhile(ByteBuffer batch) {
        var entries = new UnsafeBuffer(batch, batch.position(), batch.remaining());
        long count = 0;
        for (int at = 0, size; (size = entryBytes(entries, at)) > 0; at += size) {
            count += entries.getInt(at + EntryLayout.RECORD_COUNT, BIG_ENDIAN);
        }
        return count >= RECORD_COUNT_MIN && entries.capacity() / count <= AVERAGE_RECORD_BYTES_MAX;
    }

    /** Returns 0 if no entry begins at the index. */
    private static int entryBytes(UnsafeBuffer entries, int at) {
        int left = entries.capacity() - at;
        int size = left < EntryLayout.HEADER_BYTES ? 0 : entries.getInt(at + EntryLayout.TOTAL_BYTES, BIG_ENDIAN);
        return size >= EntryLayout.HEADER_BYTES && size <= left ? size : 0;
    }

    /** Encodes the source as runs, from start to end. Bytes that repeat no earlier bytes are copied as literals. */
    private static final class RunWriter {
        private final UnsafeBuffer source;
        private final byte[] result;
        private final UnsafeBuffer target;
        private final int bytesMax;
        private int consumed;
        /** The size of the output so far. Once it exceeds {@link #bytesMax}, nothing more is written. */
        private int written = CompactBatch.HEADER_BYTES;

        private int lastMessage = -1;
        private int lastTail;
        private int lastTailBytes;

        RunWriter(UnsafeBuffer source, byte[] result, int bytesMax) {
            this.source = source;
            this.result = result;
            this.target = new UnsafeBuffer(result);
            this.bytesMax = bytesMax;
        }

        void header(long term, int expandedBytes) {
            target.putLong(0, term, BIG_ENDIAN);
            target.putInt(CompactBatch.MAGIC, CompactBatch.MAGIC_VALUE, BIG_ENDIAN);
            target.putInt(CompactBatch.EXPANDED_BYTES, expandedBytes, BIG_ENDIAN);
        }

        void entry(int begin, int bytes) {
            int tableOffset = intAt(begin + EntryLayout.TABLE_OFFSET);
            int count = intAt(begin + EntryLayout.RECORD_COUNT);
            if (tableOffset < EntryLayout.HEADER_BYTES || tableOffset > bytes || count < 1) {
                return;
            }
            int table = begin + tableOffset;
            int at = begin + EntryLayout.HEADER_BYTES;
            while (table - at >= Integer.BYTES) {
                int size = intAt(at + MessageRecordLayout.TOTAL_SIZE); // control records begin with their size too
                if (size < Integer.BYTES || size > table - at) {
                    break;
                }
                record(at, size);
                at += size;
            }
            int tableBytes = bytes - tableOffset;
            int usualRowBytes = (tableBytes / count + WORD_BYTES / 2) / WORD_BYTES * WORD_BYTES;
            repeat(table + usualRowBytes, tableBytes - usualRowBytes, usualRowBytes);
        }

        private void record(int at, int size) {
            if (size < MessageRecordLayout.RECORD_BYTES_MIN || !isMessage(intAt(at + MessageRecordLayout.MAGIC))) {
                return;
            }
            int headBytes = MessageRecordLayout.bodyLength(intAt(at + MessageRecordLayout.SYS_FLAG)) + Integer.BYTES;
            int bodyBytes = headBytes > size ? -1 : intAt(at + headBytes - Integer.BYTES);
            if (bodyBytes < 0 || bodyBytes > size - headBytes) {
                return;
            }
            int tail = at + headBytes + bodyBytes;
            int tailBytes = at + size - tail;
            if (lastMessage >= 0) {
                repeat(at, headBytes, at - lastMessage);
                repeat(tail, Math.min(tailBytes, lastTailBytes), tail - lastTail);
            }
            lastMessage = at;
            lastTail = tail;
            lastTailBytes = tailBytes;
        }

        private static boolean isMessage(int magic) {
            return magic == MessageRecordLayout.MAGIC_V1 || magic == MessageRecordLayout.MAGIC_V2;
        }

        private int intAt(int index) {
            return source.getInt(index, BIG_ENDIAN);
        }

        /**
         * Encodes a range as its differences from the bytes {@code distance} earlier. Covers only whole 4-byte words.
         */
        private void repeat(int at, int bytes, int distance) {
            int words = bytes / WORD_BYTES;
            if (words <= 0 || distance < WORD_BYTES || !literal(source, consumed, at - consumed)) {
                return;
            }
            number(words);
            number(distance);
            consumed = at + words * WORD_BYTES;
            int blockBytes = Math.min(CompactBatch.BLOCK_WORDS_MAX, distance / WORD_BYTES) * WORD_BYTES;
            for (int block = at; block < consumed && written <= bytesMax; block += blockBytes) {
                block(block, Math.min(consumed, block + blockBytes), distance);
            }
        }

        private void block(int begin, int end, int distance) {
            int mask = 0;
            int out = written + Integer.BYTES;
            int at = begin;
            int bit = 1;
            // Two words at a time, because most words are equal.
            for (; at <= end - Long.BYTES; at += Long.BYTES, bit <<= 2) {
                long words = source.getLong(at, LITTLE_ENDIAN);
                long changed = words ^ source.getLong(at - distance, LITTLE_ENDIAN);
                if ((int) changed != 0) {
                    mask |= bit;
                    target.putInt(out, (int) words, LITTLE_ENDIAN);
                    out += WORD_BYTES;
                }
                if (changed >>> Integer.SIZE != 0) {
                    mask |= bit << 1;
                    target.putInt(out, (int) (words >>> Integer.SIZE), LITTLE_ENDIAN);
                    out += WORD_BYTES;
                }
            }
            if (at < end && source.getInt(at) != source.getInt(at - distance)) {
                mask |= bit;
                target.putInt(out, source.getInt(at));
                out += WORD_BYTES;
            }
            target.putInt(written, mask, BIG_ENDIAN);
            written = out;
        }

        /** Returns false if the result has become too large. */
        private boolean literal(UnsafeBuffer from, int index, int bytes) {
            if (bytes > bytesMax - written) {
                written = bytesMax + 1;
                return false;
            }
            number(bytes);
            from.getBytes(index, result, written, bytes);
            written += bytes;
            return true;
        }

        private void number(int value) {
            int left = value;
            for (; left > 0x7F; left >>>= 7) {
                result[written++] = (byte) (left | 0x80);
            }
            result[written++] = (byte) left;
        }

        byte @Nullable [] finish(UnsafeBuffer check) {
            if (literal(source, consumed, source.capacity() - consumed)) {
                number(0);
            }
            if (literal(check, 0, check.capacity())) {
                number(0);
            }
            return written <= bytesMax ? Arrays.copyOf(result, written) : null;
        }
    }
}
