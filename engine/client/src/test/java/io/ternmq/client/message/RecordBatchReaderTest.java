package io.ternmq.client.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.ternmq.UnavailableException;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageRecordEncoder;
import io.ternmq.protocol.message.MessageRecordPlaceholders;
import io.ternmq.protocol.message.RecordBatchWriter;
import io.ternmq.protocol.message.SysFlag;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class RecordBatchReaderTest {

    private static final String[] PROPERTIES = {
        "", "UNIQ_KEY\1a\2", "UNIQ_KEY\1ab\2", "UNIQ_KEY\1ab\2TAGS\1paid\2", "größe\1" + "x".repeat(30_000) + "\2"
    };
    private static final HostAddress[] HOSTS = {
        HostAddress.of(new byte[4], 1),
        HostAddress.of(new byte[4], 2),
        HostAddress.of(new byte[16], 1),
        HostAddress.of(new byte[16], 2)
    };
    private static final String[] TOPICS = {"orders", "order", "ordert", "o".repeat(300)};

    @Test
    void deltasDecodeToTheSameMessagesAsFullRecords() {
        for (int seed = 0; seed < 200; seed++) {
            List<byte[]> records = records(new Random(seed), 20, 12);

            List<StoredMessage> expected = read(Unpooled.wrappedBuffer(records.toArray(byte[][]::new)));

            assertThat(read(batched(records)).stream().map(this::content).toList())
                    .as("seed %d", seed)
                    .isEqualTo(expected.stream().map(this::content).toList());
        }
    }

    @Test
    void propertiesOfAnyLengthAreRestored() {
        MessageFields fields = fields().body(new UnsafeBuffer(new byte[] {1, 2, 3}), 0, 3);
        for (int shared = 0; shared < 20; shared++) {
            for (int own = 0; own < 20; own++) {
                String prefix = "k\1" + "abcdefghijklmnopqrst".substring(0, shared);
                String suffix = "0123456789".substring(own / 2);
                String rest = "ABCDEFGHIJKLMNOPQRST".substring(0, own);
                byte[] first = encode(fields.properties((prefix + "-----" + suffix).getBytes(UTF_8)), 0);
                byte[] second = encode(fields.properties((prefix + rest + suffix).getBytes(UTF_8)), 1);

                ByteBuf body = batched(List.of(first, second));

                assertThat(content(read(body).get(1)))
                        .isEqualTo(content(read(Unpooled.wrappedBuffer(second)).get(0)));
            }
        }
    }

    @Test
    void aDeltaWithoutABaseIsCorrupt() {
        byte[] record = encode(fields(), 0);

        assertThatThrownBy(() -> read(batched(List.of(record, record)).skipBytes(record.length)))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("corrupt");
    }

    @Test
    void aDamagedResponseIsReadOrReportedAsCorrupt() {
        for (int seed = 0; seed < 2_000; seed++) {
            var random = new Random(seed);
            ByteBuf body = batched(records(random, 4, 1_000));
            body.setByte(random.nextInt(body.readableBytes()), random.nextInt());
            body.writerIndex(body.writerIndex() - random.nextInt(2) * random.nextInt(50));

            Throwable failure = catchThrowable(() -> read(body).forEach(StoredMessage::id));

            if (failure != null) {
                assertThat(failure).as("seed %d", seed).isInstanceOf(UnavailableException.class);
            }
        }
    }

    /** @param rarity each field that deltas share changes in one of so many records */
    private static List<byte[]> records(Random random, int count, int rarity) {
        MessageFields fields = fields();
        List<byte[]> records = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            switch (random.nextInt(rarity)) {
                case 0 -> fields.topic(pick(random, TOPICS).getBytes(UTF_8));
                case 1 -> fields.storeHost(pick(random, HOSTS));
                case 2 -> fields.bornHost(pick(random, HOSTS));
                case 3 -> fields.queueId(random.nextInt(3));
                case 4 -> fields.reconsumeTimes(random.nextInt(3));
                case 5 -> fields.sysFlag(random.nextInt(3) == 0 ? SysFlag.COMPRESSED : 0);
                case 6, 7 -> fields.preparedTransactionOffset(random.nextInt(3) * 100L);
                case 8 -> fields.sysFlag(SysFlag.TRANSACTION_COMMIT);
                default -> {}
            }
            byte[] body = new byte[random.nextInt(20)];
            random.nextBytes(body);
            fields.body(new UnsafeBuffer(body), 0, body.length)
                    .bornTimestamp(random.nextInt(3))
                    .properties(PROPERTIES[random.nextInt(20) == 0 ? 4 : random.nextInt(4)].getBytes(UTF_8));
            records.add(encode(fields, i));
        }
        return records;
    }

    private static <T> T pick(Random random, T[] choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static MessageFields fields() {
        return new MessageFields()
                .topic(TOPICS[0].getBytes(UTF_8))
                .bornHost(HOSTS[0])
                .storeHost(HOSTS[0]);
    }

    private static byte[] encode(MessageFields fields, int offset) {
        var encoder = new MessageRecordEncoder();
        var record = new UnsafeBuffer(new byte[encoder.encodedLength(fields)]);
        encoder.encode(fields, record, 0);
        MessageRecordPlaceholders.fill(record, 0, offset, 1_000L * offset, offset / 3);
        return record.byteArray();
    }

    private static ByteBuf batched(List<byte[]> records) {
        var batches = new RecordBatchWriter();
        var out = new UnsafeBuffer(
                new byte[records.stream().mapToInt(record -> record.length).sum()]);
        int at = 0;
        for (byte[] record : records) {
            at += batches.write(new UnsafeBuffer(record), 0, record.length, out, at);
        }
        return Unpooled.wrappedBuffer(out.byteArray(), 0, at);
    }

    private static List<StoredMessage> read(ByteBuf body) {
        return new RecordReader("orders", "broker-a").read(body);
    }

    private List<Object> content(StoredMessage message) {
        return List.of(
                message.partition(),
                message.offset(),
                Arrays.toString(message.body()),
                message.attempt(),
                message.sentAt(),
                message.storedAt(),
                message.decoder().get(),
                Origin.topicOf(message));
    }
}
