package io.ternmq.kafka.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.airlift.compress.zstd.ZstdOutputStream;
import io.ternmq.protocol.batch.BatchExpander;
import io.ternmq.protocol.batch.BatchLayout;
import io.ternmq.protocol.batch.BatchValidator;
import io.ternmq.protocol.batch.DecompressedBatch;
import io.ternmq.protocol.batch.InvalidBatchException;
import io.ternmq.protocol.batch.ProducedBatch;
import io.ternmq.protocol.message.BatchedRecords;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordEncoder;
import io.ternmq.protocol.message.MessageRecordPlaceholders;
import io.ternmq.protocol.message.RecordBatchWriter;
import io.ternmq.protocol.message.SysFlag;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches of kafka-clients become stored messages, and batches again. */
class RecordConversionTest {

    private static final HostAddress HOST = HostAddress.of(new byte[] {127, 0, 0, 1}, 1);
    private static final BatchValidator VALIDATOR = new BatchValidator();
    private static final String[] NAMES = {"a", "b", "größe", "", "a\1", "TAGS", "UNIQ_KEY", "__TERN_KEY"};
    private static final byte[][] VALUES = {
        null,
        {},
        {1},
        {2},
        {-1},
        {' '},
        utf8("k"),
        utf8("two words"),
        utf8("en\u2002space"),
        utf8("文本\n"),
        new byte[3_000]
    };
    private static final long[] TIMESTAMPS = {-1, 0, 1_700_000_000_000L, Long.MAX_VALUE};

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
    void anyRecordsAreEncodedAgainAsKafkaClientsEncodesThem(String codec) {
        for (int seed = 0; seed < 200; seed++) {
            SimpleRecord[] records = records(new Random(seed));

            ByteBuffer converted = convert(batch(codec, records));

            assertThat(converted).as("seed %d", seed).isEqualTo(batch("none", records));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "snappy", "lz4", "zstd"})
    void aBatchThatExpandsBeyondTheLimitIsRejected(String codec) {
        ByteBuffer batch = batch(codec, new SimpleRecord(new byte[ProducedBatch.RECORDS_BYTES_MAX]));

        assertThatThrownBy(() -> convert(batch))
                .isInstanceOfSatisfying(
                        InvalidBatchException.class,
                        e -> assertThat(e.reason()).isEqualTo(InvalidBatchException.Reason.TOO_LARGE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
    void mutatedBatchesWithAValidChecksumAreConvertedOrRejected(String codec) {
        var random = new Random(Long.getLong("ternmq.seed", 1));
        int rejected = 0;
        for (int i = 0; i < 1_000; i++) {
            ByteBuffer batch = batch(codec, records(random));
            for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
                batch.put(random.nextInt(i % 2 == 0 ? batch.limit() : Math.min(batch.limit(), 120)), (byte)
                        random.nextInt());
            }
            batch.putInt(BatchLayout.CRC, BatchLayout.crc(batch));
            try {
                MemoryRecords.readableRecords(convert(batch)).records().forEach(record -> record.ensureValid());
            } catch (InvalidBatchException expected) {
                rejected++;
            }
        }
        assertThat(rejected).isPositive();
    }

    @Test
    void aWrongChecksumIsReportedAsCorruption() {
        ByteBuffer batch = batch("none", new SimpleRecord(utf8("paid")));
        batch.put(batch.limit() - 2, (byte) 'x');

        assertThatThrownBy(() -> convert(batch))
                .isInstanceOfSatisfying(
                        InvalidBatchException.class,
                        e -> assertThat(e.reason()).isEqualTo(InvalidBatchException.Reason.CHECKSUM));
    }

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "lz4", "zstd"})
    void onlyABatchOfOneFrameIsStoredWhole(String codec) {
        var record = new SimpleRecord(0, new byte[300_000]);
        ByteBuffer second =
                MemoryRecords.withRecords(Compression.NONE, record, record).buffer();
        ByteBuffer first = batch(codec, record);
        ByteBuffer frame = compress(codec, second.position(batch("none", record).limit()));
        ByteBuffer two = ByteBuffer.allocate(first.limit() + frame.limit())
                .put(first.duplicate())
                .put(frame)
                .flip();
        two.putInt(BatchLayout.LENGTH, two.limit() - BatchLayout.LEADER_EPOCH)
                .putInt(BatchLayout.COUNT, 2)
                .putInt(BatchLayout.LAST_OFFSET_DELTA, 1);
        two.putInt(BatchLayout.CRC, BatchLayout.crc(two));

        assertThat(isStorableWhole(first)).isTrue();
        assertThat(isStorableWhole(two)).isFalse();
        assertThat(convert(two)).isEqualTo(batch("none", record, record));
    }

    @Test
    void zstdFrameWithTheWindowOfLevel22IsAccepted() {
        var record = new SimpleRecord(0, new byte[300_000]);
        // The real level would take most of a gigabyte to compress.
        ByteBuffer batch = batch("zstd", record).put(BatchLayout.RECORDS + 5, (byte) (17 << 3));
        batch.putInt(BatchLayout.CRC, BatchLayout.crc(batch));

        assertThat(convert(batch)).isEqualTo(batch("none", record));
        assertThat(isStorableWhole(batch)).isTrue();
    }

    private static boolean isStorableWhole(ByteBuffer batch) {
        return new ProducedBatch("orders", batch, VALIDATOR, 0).isStorableWhole(Integer.MAX_VALUE);
    }

    private static ByteBuffer compress(String codec, ByteBuffer records) {
        var frame = new ByteArrayOutputStream();
        try (OutputStream out = switch (codec) {
            case "gzip" -> new GZIPOutputStream(frame);
            case "lz4" -> new LZ4FrameOutputStream(frame);
            default -> new ZstdOutputStream(frame);
        }) {
            out.write(records.array(), records.arrayOffset() + records.position(), records.remaining());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ByteBuffer.wrap(frame.toByteArray());
    }

    @Test
    void rejectionNamesEachInvalidRecord() {
        var good = new SimpleRecord(utf8("paid"));
        var bad =
                new SimpleRecord(0, null, utf8("paid"), new Header[] {new RecordHeader("tern-delay-ms", utf8("soon"))});

        assertThatThrownBy(() -> convert(batch("zstd", good, bad, good, bad)))
                .hasMessageContaining("record 1: header tern-delay-ms: 'soon'")
                .isInstanceOfSatisfying(
                        InvalidBatchException.class,
                        e -> assertThat(e.faults())
                                .extracting(InvalidBatchException.RecordFault::index)
                                .containsExactly(1, 3));
    }

    @Test
    void anyMessageOfAnotherProtocolHasItsIdAsAHeader() {
        for (int seed = 0; seed < 300; seed++) {
            var random = new Random(seed);
            var encoder = new MessageRecordEncoder();
            var writer = new RecordBatchWriter();
            var batches = new ExpandableArrayBuffer();
            List<String> expected = new ArrayList<>();
            int end = 0;
            for (int i = 0; i < 12; i++) {
                String id = Integer.toString(random.nextInt(1 << random.nextInt(1, 12)), 2);
                String before = random.nextInt(4) == 0 ? "region\1" + random.nextInt(2) + "\2" : "";
                String after = random.nextInt(4) == 0 ? "TAGS\1paid\2" : "";
                boolean hasId = random.nextInt(8) > 0;
                var fields = new MessageFields()
                        .clear()
                        .topic(utf8("orders"))
                        .bornHost(HOST)
                        .storeHost(HOST);
                fields.properties(utf8(before + (hasId ? "UNIQ_KEY\1" + id + "\2" : "") + after));
                var stored = new UnsafeBuffer(new byte[encoder.encodedLength(fields)]);
                encoder.encode(fields, stored, 0, stored.capacity());
                MessageRecordPlaceholders.fill(stored, 0, i, i, 0);
                batches.checkLimit(end + stored.capacity());
                end += writer.write(stored, 0, stored.capacity(), batches, end);
                expected.add(before.replace('\1', '=').replace('\2', ';')
                        + (after.isEmpty() ? "" : "tern-tag=paid;")
                        + (hasId ? "tern-id=" + id + ";" : ""));
            }

            assertThat(MemoryRecords.readableRecords(fetched(batches, end)).records())
                    .as("seed %d", seed)
                    .map(record -> Stream.of(record.headers())
                            .map(header -> header.key() + "=" + new String(header.value(), UTF_8) + ";")
                            .collect(Collectors.joining()))
                    .isEqualTo(expected);
        }
    }

    private static DecompressedBatch storedWhole(ProducedBatch produced) {
        var fields =
                new MessageFields().clear().topic(utf8("orders")).bornHost(HOST).storeHost(HOST);
        produced.whole(fields);
        fields.sysFlag(SysFlag.ORDERED_BY_KEY);
        var encoder = new MessageRecordEncoder();
        var stored = new UnsafeBuffer(new byte[encoder.encodedLength(fields)]);
        return new DecompressedBatch(new MessageRecord().wrap(stored, 0, encoder.encode(fields, stored, 0)));
    }

    private static SimpleRecord[] records(Random random) {
        List<SimpleRecord> distinct = distinctRecords(random);
        return Stream.generate(() -> distinct.get(random.nextInt(distinct.size())))
                .limit(1 + random.nextInt(8))
                .toArray(SimpleRecord[]::new);
    }

    private static List<SimpleRecord> distinctRecords(Random random) {
        return Stream.generate(() -> new SimpleRecord(
                        TIMESTAMPS[random.nextInt(TIMESTAMPS.length)],
                        pick(random),
                        pick(random),
                        Stream.generate(() -> new RecordHeader(NAMES[random.nextInt(NAMES.length)], pick(random)))
                                .limit(random.nextBoolean() ? 0 : random.nextInt(6))
                                .toArray(Header[]::new)))
                .limit(1 + random.nextInt(4))
                .toList();
    }

    private static byte[] pick(Random random) {
        return VALUES[random.nextInt(VALUES.length)];
    }

    private static byte[] utf8(String text) {
        return text.getBytes(UTF_8);
    }

    private static ByteBuffer batch(String codec, SimpleRecord... records) {
        return MemoryRecords.withRecords(Compression.of(codec).build(), records)
                .buffer()
                .slice();
    }

    private static ByteBuffer convert(ByteBuffer batch) {
        var produced = new ProducedBatch("orders", batch, VALIDATOR, 1_700_000_000_000L);
        var encoder = new MessageRecordEncoder();
        var writer = new RecordBatchWriter();
        var batches = new ExpandableArrayBuffer();
        DecompressedBatch whole = storedWhole(produced);
        var expander = new BatchExpander();
        int end = 0;
        for (int i = 0; i < produced.count(); i++) {
            var fields = new MessageFields().clear();
            produced.next(fields);
            fields.topic(utf8("orders"))
                    .bornHost(HOST)
                    .storeHost(HOST)
                    .region(true)
                    .sysFlag(SysFlag.ORDERED_BY_KEY);
            byte[] stored = new byte[encoder.encodedLength(fields)];
            encoder.encode(fields, new UnsafeBuffer(stored), 0, stored.length);
            MessageRecordPlaceholders.fill(new UnsafeBuffer(stored), 0, i, i, 0);
            MessageRecord expanded = expander.expand(whole, i);
            assertThat(Arrays.copyOf(expanded.buffer().byteArray(), expanded.length()))
                    .isEqualTo(stored);
            batches.checkLimit(end + stored.length);
            end += writer.write(new UnsafeBuffer(stored), 0, stored.length, batches, end);
        }
        return fetched(batches, end);
    }

    private static ByteBuffer fetched(ExpandableArrayBuffer batches, int end) {
        var fetched = new BatchEncoder(0, false);
        var messages = new BatchedRecords(Arrays.copyOf(batches.byteArray(), end));
        for (int offset = 0; messages.next(); offset++) {
            fetched.add(offset, messages);
        }
        return fetched.finish().join();
    }
}
