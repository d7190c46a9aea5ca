package io.ternmq.protocol.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordBatchTest {
    private static final String[] TOPICS = {"orders", "order", "ordert", "o", "o".repeat(200)};
    private static final HostAddress[] HOSTS = {
        RecordFixture.BORN, RecordFixture.STORE, RecordFixture.IPV6, HostAddress.of(new byte[16], 1)
    };
    private static final long[] NUMBERS = {0, 1, 63, 64, -1, 1L << 40, Long.MAX_VALUE, Long.MIN_VALUE};

    @Test
    void theLayoutIsAsDocumented() {
        byte[] first = record(fields("ID\1a1\2").bornTimestamp(1_000), 7, 4_000, 5);
        byte[] second = record(fields("ID\1a2\2").bornTimestamp(999), 8, 4_100, 5);

        byte[] batch = write(List.of(first, second));

        assertThat(Arrays.copyOf(batch, first.length)).isEqualTo(first);
        assertThat(HexFormat.of().formatHex(batch, first.length, batch.length))
                .isEqualTo("a1" + "02" + "c801" + "01" // marker, offset +1, position +100, born time -1
                        + "04" + "01" + "01" + "02" // prefix, suffix, own, body length
                        + "32" + "6869");
    }

    @Test
    void anyRecordsExpandToTheSameBytes() {
        int deltaCount = 0;
        for (int seed = 0; seed < 1_000; seed++) {
            List<byte[]> records = records(new Random(seed));
            byte[] batches = write(records);
            deltaCount +=
                    batches.length < records.stream().mapToInt(r -> r.length).sum() ? 1 : 0;

            assertThat(expand(batches)).as("seed %d", seed).containsExactlyElementsOf(records);
        }
        assertThat(deltaCount).isGreaterThan(900);
    }

    @Test
    void propertiesOfAnyLengthStoreOnlyTheBytesThatDiffer() {
        for (int prefix = 0; prefix < 18; prefix++) {
            for (int suffix = 0; suffix < 18; suffix++) {
                for (int own = 0; own < 11; own++) {
                    String start = "abcdefghijklmnopqr".substring(0, prefix);
                    String end = "ABCDEFGHIJKLMNOPQR".substring(0, suffix);
                    byte[] first = record(fields(start + "-----" + end), 0, 0, 0);
                    byte[] second = record(fields(start + "+".repeat(own) + end), 0, 0, 0);

                    assertThat(write(List.of(first, second))).hasSize(first.length + 7 + own + 2);
                }
            }
        }
    }

    @Test
    void aTopicThatDiffersInAnyByteBeginsANewBatch() {
        for (int length = 1; length < 20; length++) {
            byte[] topic = "t".repeat(length).getBytes(UTF_8);
            byte[] first = record(fields("").topic(topic), 0, 0, 0);
            for (int i = 0; i < length; i++) {
                byte[] other = topic.clone();
                other[i]++;

                assertThat(write(List.of(first, record(fields("").topic(other), 1, 0, 0))))
                        .hasSize(2 * first.length);
            }
        }
    }

    /** The writer accesses memory without a check for each field. */
    @ParameterizedTest
    @ValueSource(ints = {Integer.MIN_VALUE, -1, 1, 1_000, Integer.MAX_VALUE})
    void aWrongBodyLengthNeverMakesTheWriterLeaveItsRange(int bodyLength) {
        var record = new UnsafeBuffer(record(fields(""), 0, 0, 0));
        int length = record.capacity();
        var writer = new RecordBatchWriter();
        writer.begin(record, 0, length);
        record.putInt(MessageRecordLayout.bodyLength(0), bodyLength, ByteOrder.BIG_ENDIAN);
        byte[] out = new byte[3 * length];

        assertThat(writer.write(record, 0, length, new UnsafeBuffer(out), length))
                .isEqualTo(length);

        assertThat(Arrays.copyOf(out, length)).containsOnly(0);
        assertThat(Arrays.copyOfRange(out, 2 * length, out.length)).containsOnly(0);
    }

    private static List<byte[]> records(Random random) {
        MessageFields fields = fields("");
        List<byte[]> records = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            switch (random.nextInt(20)) {
                case 0 -> fields.topic(TOPICS[random.nextInt(TOPICS.length)].getBytes(UTF_8));
                case 1 -> fields.storeHost(HOSTS[random.nextInt(HOSTS.length)]);
                case 2, 3 -> fields.bornHost(HOSTS[random.nextInt(HOSTS.length)]);
                case 4 -> fields.queueId(random.nextInt(3));
                case 5 -> fields.reconsumeTimes(random.nextInt(3));
                case 6 -> fields.sysFlag(random.nextInt(3));
                case 7 -> fields.flag(random.nextInt(2));
                case 8 -> fields.preparedTransactionOffset(number(random));
                default -> {}
            }
            byte[] body = bytes(random, random.nextInt(random.nextBoolean() ? 10 : 300));
            fields.body(new UnsafeBuffer(body), 0, body.length)
                    .bornTimestamp(number(random))
                    .properties(bytes(random, random.nextInt(random.nextInt(50) == 0 ? 30_000 : 30)));
            records.add(record(fields, number(random), number(random), number(random)));
        }
        return records;
    }

    private static long number(Random random) {
        return NUMBERS[random.nextInt(NUMBERS.length)];
    }

    /** Mostly zeros, so that records share prefixes and suffixes. */
    private static byte[] bytes(Random random, int length) {
        byte[] bytes = new byte[length];
        for (int left = length == 0 ? 0 : random.nextInt(3); left > 0; left--) {
            bytes[random.nextInt(length)] = (byte) random.nextInt();
        }
        return bytes;
    }

    private static MessageFields fields(String properties) {
        return RecordFixture.fields("orders", "hi".getBytes(UTF_8), properties);
    }

    private static byte[] record(MessageFields fields, long offset, long position, long storeMs) {
        UnsafeBuffer record = RecordFixture.encode(fields, 0);
        MessageRecordPlaceholders.fill(record, 0, offset, position, storeMs);
        return record.byteArray();
    }

    private static byte[] write(List<byte[]> records) {
        var writer = new RecordBatchWriter();
        var out = new UnsafeBuffer(
                new byte[records.stream().mapToInt(record -> record.length).sum()]);
        int at = 0;
        for (byte[] record : records) {
            int written = writer.write(new UnsafeBuffer(record), 0, record.length, out, at);
            if (RecordBatchLayout.isDelta(out, at)) {
                assertThat(written).isLessThanOrEqualTo(record.length - Long.BYTES);
            }
            at += written;
        }
        return Arrays.copyOf(out.byteArray(), at);
    }

    private static List<byte[]> expand(byte[] batches) {
        var in = new UnsafeBuffer(batches);
        var base = new BatchBase();
        var delta = new DeltaRecord();
        List<byte[]> records = new ArrayList<>();
        int at = 0;
        while (at < batches.length) {
            if (delta.parse(in, at, batches.length)) {
                byte[] record = new byte[base.expand(delta)];
                base.expanded().getBytes(0, record);
                records.add(record);
                at = delta.endIndex();
            } else {
                int length = in.getInt(at, ByteOrder.BIG_ENDIAN);
                assertThat(base.load(in, at, length)).isTrue();
                records.add(Arrays.copyOfRange(batches, at, at + length));
                at += length;
            }
        }
        return records;
    }
}
