package io.ternmq.protocol.batch;

import io.airlift.compress.MalformedInputException;
import io.airlift.compress.lz4.Lz4Decompressor;
import io.airlift.compress.snappy.SnappyDecompressor;
import io.airlift.compress.zstd.ZstdCompressor;
import io.airlift.compress.zstd.ZstdDecompressor;
import io.airlift.compress.zstd.ZstdInputStream;
import io.ternmq.protocol.batch.InvalidBatchException.Reason;
import io.ternmq.protocol.message.MessageRecordLayout;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4FrameInputStream;
import net.jpountz.xxhash.XXHashFactory;

/** The codecs of a batch's records. All are in pure Java, and each library is loaded on first use. */
public final class BatchCompression {
    public static final int NONE = 0;
    public static final int GZIP = 1;
    public static final int SNAPPY = 2;
    public static final int LZ4 = 3;
    public static final int ZSTD = 4;

    /** The remoting field that lists the codecs that its sender can decompress. Bit {@code n} stands for codec {@code n}. */
    public static final String FIELD = "codecs";

    private static final int BYTES_MAX = ProducedBatch.RECORDS_BYTES_MAX;
    private static final int LARGE_BYTES_MAX = ProducedBatch.recordsBytesMax(MessageRecordLayout.LARGE_BODY_BYTES_MAX);
    private static final int GROWN_BYTES_MIN = 64 << 10;

    private BatchCompression() {}

    /** Returns the codecs whose libraries are on the class path, as in {@link #FIELD}. */
    public static int available() {
        return Libraries.CODECS;
    }

    public static boolean includes(int codecs, int codec) {
        return (codecs & (1 << codec)) != 0;
    }

    /** Returns the bit of a codec, or 0 if the class that it needs cannot be loaded. */
    public static int bitIfPresent(int codec, Supplier<Class<?>> library) {
        try {
            var _ = library.get();
            return 1 << codec;
        } catch (LinkageError absent) {
            return 0;
        }
    }

    private static final class Libraries {
        static final int CODECS = (1 << NONE)
                | (1 << GZIP)
                | bitIfPresent(SNAPPY, () -> SnappyDecompressor.class)
                | bitIfPresent(LZ4, () -> LZ4FrameInputStream.class)
                | bitIfPresent(ZSTD, () -> ZstdInputStream.class);
    }

    public static int of(ByteBuffer batch) {
        return batch.getShort(BatchLayout.ATTRIBUTES) & BatchLayout.COMPRESSION_MASK;
    }

    /**
     * Returns the records of a batch on the heap. Uncompressed records are not copied.
     *
     * @param buffer receives the records if they fit
     * @throws InvalidBatchException if the data is corrupt, or expands beyond the limit
     */
    public static ByteBuffer records(ByteBuffer batch, byte[] buffer) {
        ByteBuffer data = batch.slice(BatchLayout.RECORDS, batch.limit() - BatchLayout.RECORDS);
        try {
            return switch (of(batch)) {
                case NONE -> data;
                case GZIP -> read(new GZIPInputStream(stream(data)), buffer);
                case SNAPPY -> Snappy.decompress(data, buffer);
                case LZ4 -> Lz4.decompress(data, buffer);
                case ZSTD -> Zstd.decompress(CompressedFrames.withSmallWindow(data), buffer);
                default ->
                    throw new InvalidBatchException(
                            Reason.UNSUPPORTED_COMPRESSION, "compression", of(batch), "gzip, snappy, lz4 or zstd");
            };
        } catch (InvalidBatchException e) {
            throw e;
        } catch (IOException | RuntimeException corrupt) { // the libraries throw various unchecked exceptions
            throw InvalidBatchException.malformed("compressed records", corrupt, "valid data");
        } catch (NoClassDefFoundError e) {
            String library = of(batch) == LZ4 ? "at.yawk.lz4:lz4-java" : "io.airlift:aircompressor";
            throw new IllegalStateException("a compressed batch needs " + library + " on the class path", e);
        }
    }

    /** Like {@link #records(ByteBuffer, byte[])}, for records of a known size. */
    public static ByteBuffer records(ByteBuffer batch, int recordsBytes) {
        return records(batch, new byte[of(batch) == NONE ? 0 : Math.max(0, Math.min(recordsBytes, LARGE_BYTES_MAX))]);
    }

    /** @param level as in {@link java.util.zip.Deflater} */
    static ByteBuffer gzip(ByteBuffer records, int level) {
        var bytes = new ByteArrayOutputStream();
        try (var out = new GzipOutput(bytes, level)) {
            out.write(records.array(), records.arrayOffset(), records.limit());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ByteBuffer.wrap(bytes.toByteArray());
    }

    static ByteBuffer zstd(ByteBuffer records) {
        return Zstd.compress(records);
    }

    private static final class GzipOutput extends GZIPOutputStream {
        GzipOutput(ByteArrayOutputStream out, int level) throws IOException {
            super(out);
            def.setLevel(level);
        }
    }

    private static InputStream stream(ByteBuffer data) {
        return new ByteArrayInputStream(data.array(), data.arrayOffset(), data.limit());
    }

    private static ByteBuffer read(InputStream in, byte[] buffer) throws IOException {
        try (in) {
            byte[] out = buffer;
            int length = in.readNBytes(out, 0, out.length);
            for (int next = in.read(); next >= 0; next = in.read()) {
                out = ensure(out, length + 1L);
                out[length++] = (byte) next;
                length += in.readNBytes(out, length, out.length - length);
            }
            return ByteBuffer.wrap(out, 0, length);
        }
    }

    static byte[] ensure(byte[] buffer, long bytes) {
        int bytesMax = Math.max(BYTES_MAX, buffer.length);
        if (bytes > bytesMax) {
            throw new InvalidBatchException(
                    Reason.TOO_LARGE, "decompressed records", "more than " + bytesMax + " bytes", "at most that");
        }
        return bytes <= buffer.length
                ? buffer
                : Arrays.copyOf(buffer, (int) Math.min(BYTES_MAX, Math.max(GROWN_BYTES_MIN, 2 * bytes)));
    }

    private static final class Lz4 {
        private static final boolean HAS_AIRCOMPRESSOR = bitIfPresent(LZ4, () -> Lz4Decompressor.class) != 0;

        /** The slower stream reads several frames, and says what is wrong with invalid data. */
        static ByteBuffer decompress(ByteBuffer data, byte[] buffer) throws IOException {
            ByteBuffer records =
                    HAS_AIRCOMPRESSOR ? Lz4Frames.tryDecompress(new Lz4Decompressor()::decompress, data, buffer) : null;
            return records != null ? records : read(open(stream(data)), buffer);
        }

        private static InputStream open(InputStream in) throws IOException {
            return new LZ4FrameInputStream(
                    in,
                    LZ4Factory.safeInstance().safeDecompressor(),
                    XXHashFactory.safeInstance().hash32());
        }
    }

    private static final class Zstd {
        static ByteBuffer compress(ByteBuffer records) {
            var compressor = new ZstdCompressor();
            byte[] out = new byte[compressor.maxCompressedLength(records.limit())];
            return ByteBuffer.wrap(
                    out,
                    0,
                    compressor.compress(records.array(), records.arrayOffset(), records.limit(), out, 0, out.length));
        }

        /** Frames need not state their size. The slower stream only finds it, so that one decoder decides what is valid. */
        static ByteBuffer decompress(ByteBuffer data, byte[] buffer) throws IOException {
            try {
                return decompressInto(data, buffer.length == 0 ? ensure(buffer, 1) : buffer);
            } catch (MalformedInputException corruptOrLarger) {
                return decompressInto(
                        data, read(new ZstdInputStream(stream(data)), buffer).array());
            }
        }

        /** A reused decoder would accept a frame that refers to the tables of an earlier one. */
        private static ByteBuffer decompressInto(ByteBuffer data, byte[] out) {
            int length = new ZstdDecompressor()
                    .decompress(data.array(), data.arrayOffset(), data.limit(), out, 0, out.length);
            return ByteBuffer.wrap(out, 0, length);
        }
    }

    private static final class Snappy {
        /** Java's clients put the blocks into the frame of the library snappy-java; other clients send one block. */
        private static final byte[] FRAME_MAGIC = {(byte) 0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0};

        private static final int FRAME_HEADER_BYTES = 16;

        static ByteBuffer decompress(ByteBuffer data, byte[] buffer) {
            ByteBuffer out = ByteBuffer.wrap(buffer, 0, 0);
            if (data.limit() < FRAME_MAGIC.length
                    || !data.slice(0, FRAME_MAGIC.length).equals(ByteBuffer.wrap(FRAME_MAGIC))) {
                return append(data, out);
            }
            for (int at = FRAME_HEADER_BYTES; at < data.limit(); ) {
                ByteBuffer block = data.slice(at + Integer.BYTES, data.getInt(at));
                out = append(block, out);
                at += Integer.BYTES + block.limit();
            }
            return out;
        }

        @SuppressWarnings("ByteBufferBackingArray") // wraps its array from index 0
        private static ByteBuffer append(ByteBuffer block, ByteBuffer before) {
            int length = SnappyDecompressor.getUncompressedLength(block.array(), block.arrayOffset());
            byte[] out = ensure(before.array(), (long) before.limit() + length);
            new SnappyDecompressor()
                    .decompress(block.array(), block.arrayOffset(), block.limit(), out, before.limit(), length);
            return ByteBuffer.wrap(out, 0, before.limit() + length);
        }
    }
}
