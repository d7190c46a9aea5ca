package io.ternmq.protocol.batch;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.xxhash.XXHash32;
import net.jpountz.xxhash.XXHashFactory;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the LZ4 frame of a batch. The streams of lz4-java would allocate two blocks for each frame, which is
 * 8 MiB for the frames of Go's clients, and copy all data through them.
 */
public final class Lz4Frames {
    /** The magic number, the flags (independent blocks, no checksums), the block size, and the checksum of those two. */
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

    /** Decompresses one block and returns the size of its content. Throws if it is corrupt, or does not fit. */
    public interface BlockDecompressor {
        int decompress(byte[] block, int index, int size, byte[] out, int outIndex, int room);
    }

    /**
     * Returns null unless the data is exactly one valid frame of independent blocks.
     *
     * @param buffer receives the content if it fits
     */
    public static @Nullable ByteBuffer tryDecompress(BlockDecompressor blocks, ByteBuffer data, byte[] buffer) {
        var reader = new Reader(blocks, data, buffer);
        try {
            return reader.readFrame() ? ByteBuffer.wrap(reader.out, 0, reader.length) : null;
        } catch (BufferUnderflowException truncated) {
            return null;
        }
    }

    private static final class Reader {
        private static final int FLAGS = Integer.BYTES;
        private static final int BLOCK_CHECKSUMS = 0x10;
        private static final int CONTENT_SIZE = 0x08;
        private static final int CONTENT_CHECKSUM = 0x04;
        private static final XXHash32 HASH = XXHashFactory.safeInstance().hash32();

        private final BlockDecompressor blocks;
        private final ByteBuffer frame;
        private byte[] out;
        private int length;

        Reader(BlockDecompressor blocks, ByteBuffer data, byte[] buffer) {
            this.blocks = blocks;
            this.frame = data.duplicate().order(ByteOrder.LITTLE_ENDIAN);
            this.out = buffer;
        }

        private boolean readFrame() {
            if (frame.mismatch(ByteBuffer.wrap(HEADER)) < FLAGS) {
                return false;
            }
            int flags = frame.position(FLAGS).get();
            int sizeCode = frame.get();
            long contentSize = (flags & CONTENT_SIZE) == 0 ? 0 : frame.getLong();
            int headerHash = hash(FLAGS, frame.position() - FLAGS);
            if ((flags & ~(BLOCK_CHECKSUMS | CONTENT_SIZE | CONTENT_CHECKSUM)) != HEADER[FLAGS]
                    || (sizeCode & ~0x30) != HEADER[FLAGS + 1]
                    || frame.get() != (byte) (headerHash >> Byte.SIZE)) {
                return false;
            }
            int blockBytes = BLOCK_BYTES << (2 * ((sizeCode >> 4) & 3)); // 64 KiB to 4 MiB
            for (int header = frame.getInt(); header != END_MARK; header = frame.getInt()) {
                int index = frame.position();
                if (!readBlock(header, blockBytes)
                        || ((flags & BLOCK_CHECKSUMS) != 0
                                && hash(index, frame.position() - index) != frame.getInt())) {
                    return false;
                }
            }
            return ((flags & CONTENT_SIZE) == 0 || contentSize == length)
                    && ((flags & CONTENT_CHECKSUM) == 0 || frame.getInt() == HASH.hash(out, 0, length, 0))
                    && !frame.hasRemaining();
        }

        private int hash(int index, int bytes) {
            return HASH.hash(frame.array(), frame.arrayOffset() + index, bytes, 0);
        }

        private boolean readBlock(int header, int blockBytes) {
            int size = header & ~UNCOMPRESSED;
            if (size == 0 || size > Math.min(frame.remaining(), blockBytes)) {
                return false;
            }
            int index = frame.arrayOffset() + frame.position();
            frame.position(frame.position() + size);
            int added = header == size ? decompress(index, size, blockBytes) : copy(index, size);
            length += added;
            return added > 0;
        }

        private int copy(int index, int size) {
            out = BatchCompression.ensure(out, (long) length + size);
            System.arraycopy(frame.array(), index, out, length, size);
            return size;
        }

        /** A block does not state the size of its content, so the buffer grows until that fits. Returns 0 on failure. */
        private int decompress(int index, int size, int blockBytes) {
            while (true) {
                int room = Math.min(blockBytes, out.length - length);
                try {
                    if (room > 0) {
                        return Math.max(0, blocks.decompress(frame.array(), index, size, out, length, room));
                    }
                } catch (RuntimeException corruptOrLarger) {
                    // try with more room
                }
                if (room == blockBytes || out.length >= ProducedBatch.RECORDS_BYTES_MAX) {
                    return 0;
                }
                out = BatchCompression.ensure(out, out.length + 1L);
            }
        }
    }
}
