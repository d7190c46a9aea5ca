package io.ternmq.protocol.batch;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.airlift.compress.Compressor;
import io.airlift.compress.snappy.SnappyCompressor;
import io.airlift.compress.zstd.ZstdCompressor;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordEncoder;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.TagHash;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Any bytes are either rejected as an invalid batch, or stored in a form from which every message can be read. */
class BatchValidatorFuzzTest {
    private static final HostAddress HOST = HostAddress.of(new byte[] {127, 0, 0, 1}, 10911);

    /** Two records with a key and a value. One has an ordinary header, and the other a tag. */
    private static final byte[] RECORDS =
            HexFormat.of().parseHex("18000000026b02760202680278" + "26000002026b027602107465726e2d7461670278");

    private final BatchValidator validator = new BatchValidator();

    @FuzzTest(maxDuration = "1m")
    void batchesFromOutside(byte[] bytes) {
        isAccepted(ByteBuffer.wrap(bytes));
        if (bytes.length >= 2) {
            isAccepted(batch(
                    bytes[0] & BatchLayout.COMPRESSION_MASK, bytes[1], Arrays.copyOfRange(bytes, 2, bytes.length)));
        }
    }

    @ParameterizedTest
    @ValueSource(
            ints = {
                BatchCompression.NONE,
                BatchCompression.GZIP,
                BatchCompression.SNAPPY,
                BatchCompression.LZ4,
                BatchCompression.ZSTD
            })
    void aMutatedBatchIsRejectedOrReadable(int codec) throws IOException {
        byte[] valid = compress(codec);
        assertThat(isAccepted(batch(codec, 2, valid))).isTrue();
        var random = new Random(codec);
        for (int i = 0; i < 1_000; i++) {
            byte[] mutated = Arrays.copyOf(valid, i % 8 == 0 ? 1 + random.nextInt(2 * valid.length) : valid.length);
            mutated[random.nextInt(mutated.length)] = (byte) random.nextInt(i % 2 == 0 ? 4 : 256);
            isAccepted(batch(codec, 2, mutated));
        }
    }

    private static byte[] compress(int codec) throws IOException {
        if (codec == BatchCompression.SNAPPY || codec == BatchCompression.ZSTD) {
            Compressor compressor = codec == BatchCompression.ZSTD ? new ZstdCompressor() : new SnappyCompressor();
            byte[] out = new byte[compressor.maxCompressedLength(RECORDS.length)];
            return Arrays.copyOf(out, compressor.compress(RECORDS, 0, RECORDS.length, out, 0, out.length));
        }
        var bytes = new ByteArrayOutputStream();
        try (OutputStream out = switch (codec) {
            case BatchCompression.GZIP -> new GZIPOutputStream(bytes);
            case BatchCompression.LZ4 -> new LZ4FrameOutputStream(bytes, LZ4FrameOutputStream.BLOCKSIZE.SIZE_64KB);
            default -> bytes;
        }) {
            out.write(RECORDS);
        }
        return bytes.toByteArray();
    }

    /** Adds a valid header, since a fuzzer would not find its checksum. */
    private static ByteBuffer batch(int codec, int count, byte[] data) {
        ByteBuffer batch = ByteBuffer.allocate(BatchLayout.RECORDS + data.length);
        batch.putInt(BatchLayout.LENGTH, batch.limit() - BatchLayout.LEADER_EPOCH)
                .put(BatchLayout.MAGIC, BatchLayout.VERSION)
                .putShort(BatchLayout.ATTRIBUTES, (short) codec)
                .putInt(BatchLayout.LAST_OFFSET_DELTA, count - 1)
                .putInt(BatchLayout.COUNT, count)
                .put(BatchLayout.RECORDS, data);
        return batch.putInt(BatchLayout.CRC, BatchLayout.crc(batch));
    }

    private boolean isAccepted(ByteBuffer bytes) {
        ProducedBatch batch;
        try {
            batch = new ProducedBatch("t", bytes, validator, 1_700_000_000_000L);
        } catch (InvalidBatchException e) {
            return false;
        }
        if (batch.isStorableWhole(MessageRecordLayout.BODY_BYTES_MAX)) {
            checkStored(batch);
        }
        return true;
    }

    private void checkStored(ProducedBatch batch) {
        MessageFields fields = new MessageFields()
                .clear()
                .topic(new byte[] {'t'})
                .bornHost(HOST)
                .storeHost(HOST);
        batch.whole(fields);
        var encoder = new MessageRecordEncoder();
        var buffer = new UnsafeBuffer(new byte[encoder.encodedLength(fields)]);
        MessageRecord stored = new MessageRecord().wrap(buffer, 0, encoder.encode(fields, buffer, 0));
        assertThat(validator.summarize(stored).keyHashes())
                .isEqualTo(batch.summary().keyHashes());
        var messages = new DecompressedBatch(stored);
        var expander = new BatchExpander();
        for (int i = batch.count() - 1; i >= 0; i--) {
            MessageRecord message = expander.expand(messages, i);
            assertThat(message.validate()).isNull();
            assertThat(TagHash.of(message.property(PropertyNames.TAGS)))
                    .isEqualTo(batch.summary().tagHash(i));
        }
    }
}
