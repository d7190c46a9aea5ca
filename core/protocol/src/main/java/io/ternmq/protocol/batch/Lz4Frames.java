package io.ternmq.protocol.batch;

import io.airlift.compress.MalformedInputException;
import io.airlift.compress.lz4.Lz4Decompressor;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import net.jpountz.lz4.LZ4Compressor;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the usual LZ4 frame of a batch: independent blocks of up to 64 KiB, without checksums. The streams of
 * lz4-java would allocate two blocks for each frame, and copy all data through them.
 */
public final class Lz4Frames {
    /** The magic number, the flags, the block size, and the checksum of those two. */
    private static final byte[] HEADER = {0x04, 0x22, 0x4D, 0x18, 0x60, 0x40, (byte) 0x82};

    private static final int BLOCK_BYTES = 64 << 10;
    private static final int UNCOMPRESSED = Integer.MIN_VALUE;
    private static final int END_MARK = 0;

    private Lz4Frames() {}

    /**
     * @param records on the heap, from index 0
     * @param buffer receives the frame if that is sure to fit
     */
    public static ByteBuffer compress(LZ4Compressor compressor, ByteBuffer records, byte[] buffer) {
        int blocks = records.limit() / BLOCK_BYTES + 1;
        int bytesMax =
                HEADER.length + blocks * (Integer.BYTES + compressor.maxCompressedLength(BLOCK_BYTES)) + Integer.BYTES;
        byte[] out = buffer.length < bytesMax ? new byte[bytesMax] : buffer;
        ByteBuffer frame = ByteBuffer.wrap(out).order(ByteOrder.LITTLE_ENDIAN).put(HEADER);
        for (int at = 0; at < records.limit(); at += BLOCK_BYTES) {
            int index = records.arrayOffset() + at;
            int length = Math.min(BLOCK_BYTES, records.limit() - at);
            int block = frame.position() + Integer.BYTES;
            int size = compressor.compress(records.array(), index, length, out, block);
            if (size < length) {
                frame.putInt(size).position(block + size);
            } else {
                frame.putInt(length | UNCOMPRESSED).put(records.array(), index, length);
            }
        }
        return frame.putInt(END_MARK).flip();
    }

    /** A separate class, because a client may lack Aircompressor. */
    static final class Reader {
        private Reader() {}

        /** Returns null unless the data is exactly one valid frame of this kind, whose content fits the buffer. */
        static @Nullable ByteBuffer tryDecompress(ByteBuffer data, byte[] out) {
            if (data.mismatch(ByteBuffer.wrap(HEADER)) != HEADER.length) {
                return null;
            }
            ByteBuffer frame = data.duplicate().order(ByteOrder.LITTLE_ENDIAN).position(HEADER.length);
            int length = 0;
            while (frame.remaining() > Integer.BYTES) {
                int added = readBlock(frame, out, length);
                if (added <= 0) {
                    return null;
                }
                length += added;
            }
            return frame.remaining() == Integer.BYTES && frame.getInt() == END_MARK
                    ? ByteBuffer.wrap(out, 0, length)
                    : null;
        }

        /** Returns the size of the block's content, which is not positive after a failure. */
        private static int readBlock(ByteBuffer frame, byte[] out, int index) {
            int header = frame.getInt();
            int size = header & ~UNCOMPRESSED;
            int room = Math.min(BLOCK_BYTES, out.length - index);
            boolean isCompressed = header == size;
            if (size == 0 || size > frame.remaining() || size > (isCompressed ? BLOCK_BYTES : room)) {
                return 0;
            }
            if (!isCompressed) {
                frame.get(out, index, size);
                return size;
            }
            int block = frame.arrayOffset() + frame.position();
            frame.position(frame.position() + size);
            try {
                return new Lz4Decompressor().decompress(frame.array(), block, size, out, index, room);
            } catch (MalformedInputException corruptOrLarger) {
                return 0;
            }
        }
    }
}
