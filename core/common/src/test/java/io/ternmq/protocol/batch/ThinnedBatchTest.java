package io.ternmq.protocol.batch;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.airlift.compress.snappy.SnappyCompressor;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordEncoder;
import io.ternmq.protocol.message.PropertyNames;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.zip.Deflater;
import net.jpountz.lz4.LZ4Factory;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ThinnedBatchTest {
    private static final int COUNT = 500;

    @ParameterizedTest
    @ValueSource(
            ints = {
                BatchCompression.NONE,
                BatchCompression.GZIP,
                BatchCompression.SNAPPY,
                BatchCompression.LZ4,
                BatchCompression.ZSTD
            })
    void deletedMessagesLeaveNoTraceAndTheOthersAreUnchanged(int codec) {
        MessageRecord original = stored(codec);
        MessageRecord thinned = original;
        var deleted = new BitSet();
        for (int step : new int[] {7, 2}) {
            IntStream.range(0, COUNT).filter(i -> i % step == 0).forEach(deleted::set);

            thinned = ThinnedBatch.of(thinned, deleted);

            assertThat(thinned.length()).isLessThan(original.length());
            assertThat(ThinnedBatch.blankCount(thinned.flag())).isEqualTo(deleted.cardinality());
            assertThat(ThinnedBatch.withTagsOfNeighbours(new BatchValidator().summarize(thinned), deleted)
                            .tagHashes())
                    .hasSize(1);
            var before = new DecompressedBatch(original);
            var after = new DecompressedBatch(thinned);
            for (int i = 0; i < COUNT; i++) {
                if (deleted.get(i)) {
                    assertThat(text(after, i)).doesNotContain("private");
                } else {
                    assertThat(text(after, i)).contains("private").isEqualTo(text(before, i));
                }
            }
        }
    }

    private static String text(DecompressedBatch batch, int i) {
        MessageRecord message = new BatchExpander().expand(batch, i);
        return message.buffer().getStringWithoutLengthAscii(0, message.length());
    }

    private static MessageRecord stored(int codec) {
        var writer = new ClientBatchWriter();
        var random = new Random(1);
        for (int i = 0; i < COUNT; i++) {
            byte[] body = ("private" + random.nextLong()).getBytes(US_ASCII);
            byte[] properties = (PropertyNames.UNIQUE_KEY + "\1%032X\2".formatted(3 * i) + PropertyNames.KEYS
                            + "\1private" + i + "\2" + PropertyNames.SHARDING_KEY + "\1private\2" + PropertyNames.LANE
                            + "\1private\2" + PropertyNames.TAGS + "\1private\2")
                    .getBytes(US_ASCII);
            assertThat(writer.tryAdd(body, 0, body.length, properties, 0, properties.length))
                    .isTrue();
        }
        ByteBuffer data = compress(codec, writer.records());
        byte[] bytes = new byte[writer.length(data)];
        writer.write(data, codec, 1, ByteBuffer.wrap(bytes));
        ByteBuffer batch = ByteBuffer.wrap(bytes, 0, BatchLayout.RECORDS + data.limit());
        var trailer = new BatchTrailer(Arrays.copyOfRange(bytes, batch.limit(), bytes.length), COUNT);
        HostAddress host = HostAddress.of(new byte[] {127, 0, 0, 1}, 1);
        MessageFields fields = new MessageFields()
                .clear()
                .topic("topic".getBytes(US_ASCII))
                .bornHost(host)
                .storeHost(host);
        StoredBatch.describe(
                batch,
                trailer,
                new BatchValidator()
                        .validate(
                                "topic",
                                batch,
                                ProducedBatch.RECORDS_BYTES_MAX,
                                new BatchIds(trailer.firstId(), trailer)),
                trailer.firstId(),
                fields);
        var encoder = new MessageRecordEncoder();
        var out = new UnsafeBuffer(new byte[encoder.encodedLength(fields)]);
        encoder.encode(fields, out, 0);
        return new MessageRecord().wrap(out, 0, out.capacity());
    }

    private static ByteBuffer compress(int codec, ByteBuffer records) {
        byte[] out = new byte[2 * records.limit()];
        return switch (codec) {
            case BatchCompression.GZIP -> BatchCompression.gzip(records, Deflater.BEST_COMPRESSION);
            case BatchCompression.SNAPPY ->
                ByteBuffer.wrap(
                        out,
                        0,
                        new SnappyCompressor()
                                .compress(records.array(), records.arrayOffset(), records.limit(), out, 0, out.length));
            case BatchCompression.LZ4 ->
                Lz4Frames.compress(LZ4Factory.safeInstance().fastCompressor(), records, out);
            case BatchCompression.ZSTD -> BatchCompression.zstd(records);
            default -> records;
        };
    }
}
