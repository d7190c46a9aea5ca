package io.ternmq.protocol.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.airlift.compress.lz4.Lz4Decompressor;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4FrameInputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream.FLG.Bits;
import net.jpountz.xxhash.XXHashFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class Lz4FramesTest {
    private static final Lz4Frames.BlockDecompressor BLOCKS = new Lz4Decompressor()::decompress;

    private final Random random = new Random(1);

    @ParameterizedTest
    @CsvSource({"1,2", "65535,256", "65536,2", "65536,256", "65537,2", "140000,2", "140000,256"})
    void aFrameIsReadBackAlsoByTheStreamOfTheLibrary(int length, int symbols) throws IOException {
        byte[] content = content(length, symbols);
        byte[] frame = compress(content);

        assertThat(readAsStream(frame)).isEqualTo(ByteBuffer.wrap(content));
        assertThat(Lz4Frames.tryDecompress(BLOCKS, ByteBuffer.wrap(frame), new byte[length]))
                .isEqualTo(ByteBuffer.wrap(content));
        assertThat(Lz4Frames.tryDecompress(BLOCKS, ByteBuffer.wrap(frame), new byte[length - 1]))
                .isEqualTo(ByteBuffer.wrap(content));
    }

    @ParameterizedTest
    @CsvSource({"1,2", "140000,2", "140000,256", "5000000,2"})
    void theLargeBlocksOfGoTakeMemoryOnlyForTheirContent(int length, int symbols) throws IOException {
        byte[] content = content(length, symbols);

        ByteBuffer read = Lz4Frames.tryDecompress(BLOCKS, ByteBuffer.wrap(withAllOptions(content)), new byte[0]);

        assertThat(read).isEqualTo(ByteBuffer.wrap(content));
        assertThat(read.capacity()).isLessThan(3 * Math.max(length, 1 << 16));
    }

    private static byte[] withAllOptions(byte[] content) throws IOException {
        var frame = new ByteArrayOutputStream();
        try (var out = new LZ4FrameOutputStream(
                frame,
                LZ4FrameOutputStream.BLOCKSIZE.SIZE_4MB,
                content.length,
                Bits.BLOCK_INDEPENDENCE,
                Bits.BLOCK_CHECKSUM,
                Bits.CONTENT_SIZE,
                Bits.CONTENT_CHECKSUM)) {
            out.write(content);
        }
        return frame.toByteArray();
    }

    @Test
    void checksumsAndSizesAreVerified() throws IOException {
        byte[] valid = withAllOptions(content(200, 2));
        for (int i = 0; i < valid.length; i++) {
            byte[] frame = valid.clone();
            frame[i] ^= 1;
            assertThat(Lz4Frames.tryDecompress(BLOCKS, ByteBuffer.wrap(frame), new byte[0]))
                    .isNull();
            assertThat(Lz4Frames.tryDecompress(BLOCKS, ByteBuffer.wrap(valid, 0, i), new byte[0]))
                    .isNull();
        }
    }

    @Test
    void aMutatedFrameIsAcceptedOnlyIfTheStreamReadsTheSame() throws IOException {
        byte[] valid = compress(content(200, 2));
        byte[] buffer = new byte[1_000];
        int accepted = 0;
        for (int i = 0; i < 3_000; i++) {
            byte[] frame = Arrays.copyOf(valid, i % 8 == 0 ? 1 + random.nextInt(2 * valid.length) : valid.length);
            frame[random.nextInt(frame.length)] = (byte) random.nextInt(i % 2 == 0 ? 2 : 256);
            Arrays.fill(buffer, (byte) 'x');
            ByteBuffer read = Lz4Frames.tryDecompress(BLOCKS, ByteBuffer.wrap(frame), buffer);
            if (read != null) {
                accepted++;
                assertThat(read).isEqualTo(readAsStream(frame));
            }
        }
        assertThat(accepted).isBetween(100, 2_900);
    }

    private byte[] content(int length, int symbols) {
        byte[] content = new byte[length];
        for (int i = 0; i < length; i++) {
            content[i] = (byte) random.nextInt(symbols);
        }
        return content;
    }

    private static byte[] compress(byte[] content) {
        ByteBuffer frame =
                Lz4Frames.compress(LZ4Factory.safeInstance().fastCompressor(), ByteBuffer.wrap(content), new byte[0]);
        byte[] bytes = new byte[frame.limit()];
        frame.get(bytes);
        return bytes;
    }

    private static ByteBuffer readAsStream(byte[] frame) throws IOException {
        try (var in = new LZ4FrameInputStream(
                new ByteArrayInputStream(frame),
                LZ4Factory.safeInstance().safeDecompressor(),
                XXHashFactory.safeInstance().hash32())) {
            return ByteBuffer.wrap(in.readAllBytes());
        }
    }
}
