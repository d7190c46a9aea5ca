package io.ternmq.protocol.batch;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Inspects the framing of compressed records, in which the decoders of clients differ from ours. */
final class CompressedFrames {
    private static final int LZ4_MAGIC = 0x184D2204;
    private static final int LZ4_BLOCK_CHECKSUMS = 0x10;
    private static final int LZ4_CONTENT_SIZE = 0x08;

    /** The position of the flags in a frame of LZ4 or Zstandard, and a flag that both have. */
    private static final int FLAGS = 4;

    private static final int CONTENT_CHECKSUM = 0x04;
    private static final int ZSTD_SINGLE_SEGMENT = 0x20;
    private static final int ZSTD_WINDOW = 5;
    private static final int ZSTD_BLOCK_HEADER_BYTES = 3;
    private static final int ZSTD_RLE_BLOCK = 1;

    /** The descriptors of a window of 8 MiB, and of 128 MiB, which is the most that clients accept. */
    private static final int WINDOW_OF_RECORDS_MAX = 13 << 3;

    private static final int WINDOW_OF_CLIENTS_MAX = 17 << 3;

    private CompressedFrames() {}

    /** Returns whether a valid batch has one ordinary frame. Some consumers stop for good at a second one. */
    static boolean isPortable(ByteBuffer batch, int recordsBytes) {
        ByteBuffer data = batch.slice(BatchLayout.RECORDS, batch.limit() - BatchLayout.RECORDS)
                .order(ByteOrder.LITTLE_ENDIAN);
        try {
            return switch (BatchCompression.of(batch)) {
                case BatchCompression.GZIP -> data.getInt(data.limit() - Integer.BYTES) == recordsBytes;
                case BatchCompression.LZ4 -> data.getInt(0) == LZ4_MAGIC && lz4End(data) == data.limit();
                case BatchCompression.ZSTD -> window(data) <= WINDOW_OF_CLIENTS_MAX && zstdEnd(data) == data.limit();
                default -> true;
            };
        } catch (IndexOutOfBoundsException unterminated) {
            return false;
        }
    }

    /** Zstandard's levels above 19 declare a window that our decoder rejects, and that no batch is large enough to use. */
    static ByteBuffer withSmallWindow(ByteBuffer zstd) {
        return window(zstd) <= WINDOW_OF_RECORDS_MAX
                ? zstd
                : ByteBuffer.allocate(zstd.limit())
                        .put(0, zstd, 0, zstd.limit())
                        .put(ZSTD_WINDOW, (byte) WINDOW_OF_RECORDS_MAX);
    }

    private static int window(ByteBuffer zstd) {
        return (zstd.get(FLAGS) & ZSTD_SINGLE_SEGMENT) == 0 ? Byte.toUnsignedInt(zstd.get(ZSTD_WINDOW)) : 0;
    }

    private static int lz4End(ByteBuffer data) {
        int flags = data.get(FLAGS);
        int at = FLAGS + 3 + bytesIf(flags, LZ4_CONTENT_SIZE, Long.BYTES); // flags, block size, header checksum
        while (data.getInt(at) != 0) {
            at += Integer.BYTES
                    + (data.getInt(at) & Integer.MAX_VALUE)
                    + bytesIf(flags, LZ4_BLOCK_CHECKSUMS, Integer.BYTES);
        }
        return at + Integer.BYTES + bytesIf(flags, CONTENT_CHECKSUM, Integer.BYTES);
    }

    private static int zstdEnd(ByteBuffer data) {
        int flags = Byte.toUnsignedInt(data.get(FLAGS));
        int contentSizeBytes = flags >> 6 == 0 ? bytesIf(flags, ZSTD_SINGLE_SEGMENT, 1) : 1 << (flags >> 6);
        int at = ZSTD_WINDOW + bytesIf(~flags, ZSTD_SINGLE_SEGMENT, 1) + contentSizeBytes;
        int header; // is last (1 bit) · type (2 bits) · size, from the lowest bit on
        do {
            header = data.getInt(at - 1) >>> Byte.SIZE;
            at += ZSTD_BLOCK_HEADER_BYTES + ((header >> 1 & 3) == ZSTD_RLE_BLOCK ? 1 : header >> 3);
        } while ((header & 1) == 0);
        return at + bytesIf(flags, CONTENT_CHECKSUM, Integer.BYTES);
    }

    private static int bytesIf(int flags, int flag, int bytes) {
        return (flags & flag) == 0 ? 0 : bytes;
    }
}
