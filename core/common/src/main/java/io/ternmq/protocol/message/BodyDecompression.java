package io.ternmq.protocol.message;

import io.airlift.compress.zstd.ZstdInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteOrder;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4FrameInputStream;
import net.jpountz.xxhash.XXHashFactory;

/**
 * Decompresses message bodies. A body that cannot be decompressed is returned as stored, so that its consumer fails
 * and eventually exhausts its retries; throwing here would block that message and the rest of its batch forever.
 *
 * <p>zlib (the default of RocketMQ's clients) and gzip (used by its gRPC clients) are built in. LZ4 and Zstandard
 * need optional libraries, which the server has. Callers can plug in other codecs.
 */
public final class BodyDecompression {

    private static final int BODY_BYTES_MAX = 64 << 20;

    /**
     * The magic number of gzip, which is the only way to tell a gzip body from a zlib body. No zlib stream starts with
     * these bytes.
     */
    private static final int GZIP_MAGIC = GZIPInputStream.GZIP_MAGIC;

    private BodyDecompression() {}

    /** Provides the codecs that need a third-party library. */
    @FunctionalInterface
    public interface Library {

        /**
         * @param type {@link SysFlag#COMPRESSION_LZ4} or {@link SysFlag#COMPRESSION_ZSTD}
         * @throws IOException if the body is corrupt or the type is unsupported
         */
        InputStream open(int type, InputStream compressed) throws IOException;
    }

    /**
     * Returns the decompressed body, or the same array if it is not compressed or cannot be decompressed.
     *
     * @param sysFlag the record's flags, which name the codec
     */
    public static byte[] decompress(int sysFlag, byte[] body) {
        return decompress(sysFlag, body, BodyDecompression::openOptional);
    }

    /**
     * Like {@link #decompress(int, byte[])}, but also returns the same array if the result would exceed
     * {@code bytesMax}.
     */
    public static byte[] decompress(int sysFlag, byte[] body, int bytesMax) {
        return decompress(sysFlag, body, bytesMax, BodyDecompression::openOptional);
    }

    /**
     * Like {@link #decompress(int, byte[])}, with additional codecs.
     *
     * @param library handles types other than zlib; a {@link LinkageError} means that the codec is not on the class
     *     path
     */
    public static byte[] decompress(int sysFlag, byte[] body, Library library) {
        return decompress(sysFlag, body, BODY_BYTES_MAX, library);
    }

    private static byte[] decompress(int sysFlag, byte[] body, int bytesMax, Library library) {
        if ((sysFlag & SysFlag.COMPRESSED) == 0) {
            return body;
        }
        try (InputStream in = open(sysFlag & SysFlag.COMPRESSION_MASK, body, library)) {
            byte[] decompressed = in.readNBytes(bytesMax);
            boolean isTooLarge = decompressed.length == bytesMax && in.read() >= 0;
            return isTooLarge ? body : decompressed;
        } catch (IOException | RuntimeException | LinkageError corruptOrCodecMissing) {
            return body;
        }
    }

    private static InputStream open(int type, byte[] body, Library library) throws IOException {
        InputStream in = new ByteArrayInputStream(body);
        if (type != 0 && type != SysFlag.COMPRESSION_ZLIB) {
            return library.open(type, in);
        }
        return isGzip(body) ? new GZIPInputStream(in) : new InflaterInputStream(in);
    }

    /** Returns whether a compressed body is in the gzip format, which the record's flags do not tell from zlib. */
    public static boolean isGzip(MessageRecord record) {
        return record.bodyLength() >= Short.BYTES
                && Short.toUnsignedInt(record.buffer().getShort(record.bodyIndex(), ByteOrder.LITTLE_ENDIAN))
                        == GZIP_MAGIC;
    }

    private static boolean isGzip(byte[] body) {
        return body.length >= Short.BYTES && ((body[0] & 0xff) | (body[1] & 0xff) << Byte.SIZE) == GZIP_MAGIC;
    }

    private static InputStream openOptional(int type, InputStream compressed) throws IOException {
        return switch (type) {
            case SysFlag.COMPRESSION_LZ4 -> Lz4.open(compressed);
            case SysFlag.COMPRESSION_ZSTD -> Zstd.open(compressed);
            default -> throw new IOException("compression " + type + " is not supported");
        };
    }

    /** A separate class, so that the optional library is loaded only when needed. */
    private static final class Lz4 {
        static InputStream open(InputStream compressed) throws IOException {
            return new LZ4FrameInputStream(
                    compressed,
                    LZ4Factory.safeInstance().safeDecompressor(),
                    XXHashFactory.safeInstance().hash32());
        }
    }

    /** Separate for the same reason as {@link Lz4}. */
    private static final class Zstd {
        static InputStream open(InputStream compressed) {
            return new ZstdInputStream(compressed);
        }
    }
}
