package io.ternmq.client.message;

import com.github.luben.zstd.ZstdInputStream;
import io.ternmq.InvalidRequestException;
import io.ternmq.protocol.message.BodyDecompression;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.SysFlag;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.Deflater;
import net.jpountz.lz4.LZ4FrameInputStream;

/** Compresses and decompresses message bodies. Thread-safe. */
public final class Bodies {

    /** The zlib level that RocketMQ's clients use. */
    private static final int LEVEL = 5;

    private static final int CHUNK_BYTES = 8 * 1024;

    private final int thresholdBytes;

    public Bodies(int thresholdBytes) {
        this.thresholdBytes = thresholdBytes;
    }

    /**
     * A body in wire format.
     *
     * @param sysFlag the {@link SysFlag} bits that describe its compression
     */
    @SuppressWarnings("ArrayRecordComponent") // instances are never compared
    public record Encoded(byte[] bytes, int sysFlag) {}

    /**
     * Compresses a body if its size reaches the threshold and compression makes it smaller.
     *
     * @throws InvalidRequestException if the resulting body is too large
     */
    public Encoded encode(byte[] body) {
        if (body.length >= thresholdBytes) {
            byte[] shorter = deflate(body);
            if (shorter.length < body.length) {
                return checked(new Encoded(shorter, SysFlag.COMPRESSED | SysFlag.COMPRESSION_ZLIB));
            }
        }
        return checked(new Encoded(body, 0));
    }

    private static Encoded checked(Encoded encoded) {
        if (encoded.bytes().length > MessageRecordLayout.BODY_BYTES_MAX) {
            throw new InvalidRequestException("body: " + encoded.bytes().length + " bytes (expected: at most "
                    + MessageRecordLayout.BODY_BYTES_MAX + ")");
        }
        return encoded;
    }

    private static byte[] deflate(byte[] body) {
        Deflater deflater = new Deflater(LEVEL);
        try {
            deflater.setInput(body);
            deflater.finish();
            ByteArrayOutputStream out = new ByteArrayOutputStream(body.length / 4 + 64);
            byte[] chunk = new byte[CHUNK_BYTES];
            while (!deflater.finished()) {
                out.write(chunk, 0, deflater.deflate(chunk));
            }
            return out.toByteArray();
        } finally {
            deflater.end();
        }
    }

    /**
     * Decompresses a body according to its flags. Returns it unchanged if it is corrupt or the codec library is
     * missing.
     */
    public static byte[] decompress(byte[] body, int sysFlag) {
        return BodyDecompression.decompress(sysFlag, body, Bodies::decompressing);
    }

    private static InputStream decompressing(int type, InputStream in) throws IOException {
        return switch (type) {
            case SysFlag.COMPRESSION_LZ4 -> Lz4.open(in);
            case SysFlag.COMPRESSION_ZSTD -> Zstd.open(in);
            default -> throw new IOException("compression " + type + " is not known");
        };
    }

    /** A separate class, so that the optional library is loaded only when needed. */
    private static final class Lz4 {

        static InputStream open(InputStream in) throws IOException {
            return new LZ4FrameInputStream(in);
        }
    }

    /** Separate for the same reason as {@link Lz4}. */
    private static final class Zstd {

        static InputStream open(InputStream in) throws IOException {
            return new ZstdInputStream(in);
        }
    }
}
