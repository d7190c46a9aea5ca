package io.ternmq.client.message;

import com.github.luben.zstd.Zstd;
import io.ternmq.client.wire.NativeAccess;
import io.ternmq.protocol.batch.BatchCompression;
import io.ternmq.protocol.batch.BatchLayout;
import io.ternmq.protocol.batch.Lz4Frames;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.zip.GZIPOutputStream;
import net.jpountz.lz4.LZ4Factory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compresses and decompresses whole batches with the libraries that the application has. Thread-safe. */
public final class BatchCodecs {
    private static final Logger LOG = LoggerFactory.getLogger(BatchCodecs.class);
    private static final int ZSTD_LEVEL = 1;

    /** The codec's bit while zstd-jni may be used. Its native library is loaded only for the first such batch. */
    private static volatile int nativeZstd =
            NativeAccess.isQuiet() ? BatchCompression.bitIfPresent(BatchCompression.ZSTD, () -> Zstd.class) : 0;

    private BatchCodecs() {}

    /** Returns the value of {@link BatchCompression#FIELD}. */
    public static int readable() {
        return BatchCompression.available() | nativeZstd;
    }

    public static String defaultName() {
        return BatchCompression.includes(BatchCompression.available(), BatchCompression.LZ4) ? "lz4" : "none";
    }

    /** @throws IllegalArgumentException if the codec is unknown, or its library cannot be loaded */
    public static int parse(String setting, String name) {
        int codec = switch (name) {
            case "none" -> BatchCompression.NONE;
            case "gzip" -> BatchCompression.GZIP;
            case "lz4" -> BatchCompression.LZ4;
            case "zstd" -> BatchCompression.ZSTD;
            default ->
                throw new IllegalArgumentException(setting + ": '" + name + "' (expected: none, lz4, zstd or gzip)");
        };
        if (codec == BatchCompression.ZSTD
                ? !loadsZstd()
                : !BatchCompression.includes(BatchCompression.available(), codec)) {
            throw new IllegalArgumentException(setting + ": '" + name + "' (expected: another codec, since "
                    + (codec == BatchCompression.ZSTD ? "zstd-jni" : "lz4-java") + " cannot be loaded)");
        }
        return codec;
    }

    private static boolean loadsZstd() {
        try {
            return Zstd.compressBound(1) > 0;
        } catch (LinkageError absent) {
            LOG.debug("Failed to load zstd-jni", absent);
            return false;
        }
    }

    /**
     * Returns the compressed records, which are valid until this thread's next call.
     *
     * @param records on the heap, from index 0
     */
    public static ByteBuffer compress(int codec, ByteBuffer records) {
        if (codec == BatchCompression.LZ4) {
            return Lz4.compress(records);
        }
        int index = records.arrayOffset();
        if (codec == BatchCompression.ZSTD) {
            byte[] out = new byte[(int) Zstd.compressBound(records.limit())];
            return ByteBuffer.wrap(out, 0, (int)
                    Zstd.compressByteArray(out, 0, out.length, records.array(), index, records.limit(), ZSTD_LEVEL));
        }
        var bytes = new ByteArrayOutputStream(records.limit() / 2);
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(records.array(), index, records.limit());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ByteBuffer.wrap(bytes.toByteArray());
    }

    static ByteBuffer decompress(ByteBuffer batch, byte[] out) {
        if (BatchCompression.includes(nativeZstd, BatchCompression.of(batch))) {
            try {
                return ByteBuffer.wrap(out, 0, (int) Zstd.decompressByteArray(
                        out,
                        0,
                        out.length,
                        batch.array(),
                        batch.arrayOffset() + BatchLayout.RECORDS,
                        batch.limit() - BatchLayout.RECORDS));
            } catch (LinkageError unloadable) {
                nativeZstd = 0;
                LOG.warn(
                        "Failed to load zstd-jni; from now on, aircompressor or the server decompresses zstd",
                        unloadable);
            }
        }
        return BatchCompression.of(batch) == BatchCompression.LZ4
                ? Lz4.decompress(batch, out)
                : BatchCompression.records(batch, out);
    }

    /** A separate class, so that the optional library is loaded only when needed. */
    private static final class Lz4 {
        private static final ThreadLocal<byte[]> BUFFERS = ThreadLocal.withInitial(() -> new byte[0]);

        /** The library uses its Java code wherever its native code cannot be loaded. */
        private static final LZ4Factory FACTORY =
                NativeAccess.isQuiet() ? LZ4Factory.fastestInstance() : LZ4Factory.safeInstance();

        static ByteBuffer decompress(ByteBuffer batch, byte[] out) {
            ByteBuffer data = batch.slice(BatchLayout.RECORDS, batch.limit() - BatchLayout.RECORDS);
            ByteBuffer records = Lz4Frames.tryDecompress(FACTORY.safeDecompressor()::decompress, data, out);
            return records != null ? records : BatchCompression.records(batch, out);
        }

        @SuppressWarnings("ByteBufferBackingArray") // the array is kept as scratch space, not for its content
        static ByteBuffer compress(ByteBuffer records) {
            ByteBuffer frame = Lz4Frames.compress(FACTORY.fastCompressor(), records, BUFFERS.get());
            BUFFERS.set(frame.array());
            return frame;
        }
    }
}
