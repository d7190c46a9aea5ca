package io.ternmq.shard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.batch.BatchCompression;
import io.ternmq.protocol.batch.BatchLayout;
import io.ternmq.protocol.batch.ClientBatchWriter;
import io.ternmq.protocol.member.Connection;
import io.ternmq.protocol.request.ErrorCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A message whose answer was lost with a node of a cluster is sent again, and stored once. */
class RepeatedSendTest {
    private final ShardFixture shard = new ShardFixture(new FaultyDisk(7)::root, LogSettings.defaults()).inCluster();

    @AfterEach
    void close() {
        shard.close();
    }

    private Sender connected() {
        Sender sender = new Sender(shard, true);
        sender.connection = new OpenConnection();
        return sender;
    }

    private static Map<String, String> id(String id) {
        return Map.of("UNIQ_KEY", id, "TAGS", "paid");
    }

    @Test
    void theNextLeaderAnswersWithThePlaceThatTheMessageHas() {
        connected().send("orders", "other", id("a"));
        List<Long> offsets = connected().send("orders", "one", id("b")).offsets;
        shard.restart();

        assertThat(connected().send("orders", "one", id("b")).offsets).isEqualTo(offsets);

        assertThat(shard.read("orders")).containsExactly("other", "one");
    }

    @Test
    void aMessageObjectThatIsUsedForAnotherMessageIsStored() {
        connected().send("orders", "one", id("a"));
        shard.restart();

        connected().send("orders", "two", id("a"));
        connected().send("orders", "one", Map.of("UNIQ_KEY", "a", "TAGS", "open"));

        assertThat(shard.read("orders")).containsExactly("one", "two", "one");
    }

    @Test
    void sameMessageCanBeSentAgainAfterItsResponse() {
        Sender sender = connected();
        sender.send("orders", "one", id("a"));
        sender.send("orders", "one", id("a"));
        shard.restart();

        Sender later = connected();
        later.send("orders", "one", id("a")); // its answer may have been lost
        later.send("orders", "one", id("a")); // that one was heard

        assertThat(shard.read("orders")).containsExactly("one", "one", "one");
    }

    @Test
    void anAnswerIsLostWithItsConnection() {
        Sender sender = connected();
        sender.send("orders", "one", id("a"));
        sender.connection = new OpenConnection();
        sender.send("orders", "one", id("a")); // by another one, while the first one is there
        assertThat(shard.read("orders")).hasSize(2);

        ((OpenConnection) sender.connection).isOpen = false;
        connected().send("orders", "one", id("a"));

        assertThat(shard.read("orders")).hasSize(2);
    }

    @Test
    void anAttemptOvertakenByItsRetryIsDeduplicated() {
        Sender sender = connected();
        sender.clockMs = 2_000;
        sender.send("orders", "one", id("a")); // the second attempt
        Sender delayed = connected();
        delayed.clockMs = 1_000;
        delayed.send("orders", "one", id("a")); // the first one, which a node held up on its way

        assertThat(shard.read("orders")).containsExactly("one");
    }

    @ParameterizedTest
    @CsvSource({"DELAY, 2", "TIMER_DELAY_SEC, 7", "TRAN_MSG, true"})
    void messagesThatWaitAreStoredOnceToo(String name, String value) {
        Map<String, String> properties = Map.of("UNIQ_KEY", "a", name, value);
        List<Long> offsets = connected().send("orders", "one", properties).offsets;
        shard.restart();
        shard.advance(1_100);

        assertThat(connected().send("orders", "one", properties).offsets).isEqualTo(offsets);
        shard.advance(10_000);

        if (name.equals("TRAN_MSG")) {
            assertThat(shard.read("RMQ_SYS_TRANS_HALF_TOPIC")).containsExactly("one");
        } else {
            assertThat(shard.read("orders")).containsExactly("one");
        }
    }

    @Test
    void messagesThatWereSentTogetherAreStoredOnceEach() {
        connected().send("orders", "one", id("a"), id("b"));
        shard.restart();

        assertThat(connected().send("orders", "one", id("a"), id("b"), id("c")).offsets)
                .containsExactly(0L, 1L, 2L);

        assertThat(shard.read("orders")).hasSize(3);
    }

    @Test
    void afterHalfAMinuteItIsANewMessage() {
        connected().send("orders", "one", id("a"));
        shard.restart();
        shard.advance(31_000);

        connected().send("orders", "one", id("a"));

        assertThat(shard.read("orders")).containsExactly("one", "one");
    }

    private static final class OpenConnection implements Connection {
        private boolean isOpen = true;

        @Override
        public String remoteAddress() {
            return "test";
        }

        @Override
        public boolean isOpen() {
            return isOpen;
        }

        @Override
        public void membersChanged(String group) {}

        @Override
        public void close() {}
    }

    @ParameterizedTest
    @CsvSource({"true, true, true", "true, false, true", "false, true, true", "true, true, false", "true, false, false"
    })
    void aRegroupedRetryIsStoredOnceInEitherFormat(boolean isFirstWhole, boolean isRetryWhole, boolean hasNewLeader) {
        Sender first = connected();
        assertThat(send(first, isFirstWhole, 1, 2, 3).offsets)
                .as("one for each record")
                .hasSize(isFirstWhole ? 1 : 3);
        if (hasNewLeader) {
            shard.restart();
        } else {
            ((OpenConnection) first.connection).isOpen = false;
        }

        assertThat(send(connected(), isRetryWhole, 4, 3, 2, 5).offsets).containsExactly(3L, 2L, 1L, 4L);
        assertThat(shard.read("orders")).hasSize(5);
    }

    @Test
    void aDamagedBatchIsRejectedOrStaysReadable() {
        byte[] valid = batch(1, 2);
        Sender sender = connected();
        int stored = 0;
        for (int i = 0; i < valid.length; i++) {
            assertThat(sender.sendBatch("orders", Arrays.copyOf(valid, i)).refused)
                    .as("cut at %d", i)
                    .isNotNull();
            byte[] changed = valid.clone();
            changed[i] = 2;
            ByteBuffer records = ByteBuffer.wrap(
                    changed,
                    0,
                    BatchLayout.LEADER_EPOCH + ByteBuffer.wrap(valid).getInt(BatchLayout.LENGTH));
            records.putInt(BatchLayout.CRC, BatchLayout.crc(records));
            if (sender.sendBatch("t" + i, changed).refused == null) {
                assertThat(shard.read("t" + i)).hasSize(2);
                stored++;
            }
        }
        assertThat(stored).isBetween(1, valid.length - 1);
    }

    @Test
    void compressedBatchesFillTheMailboxWithTheSizeThatARetryExpandsTo() throws IOException {
        Sender sender = connected();
        sender.send("orders", "one", id("a"));
        Sender.Heard accepted = sender.submitBatch("orders", compressedMebibyte(0));
        Sender.Heard last = accepted;
        for (int i = 1; i <= 32; i++) {
            last = sender.submitBatch("orders", compressedMebibyte(i));
        }

        assertThat(last.refused).isNotNull();
        assertThat(last.refused.errorCode()).isEqualTo(ErrorCode.BUSY);
        assertThat(sender.await(accepted).offsets).containsExactly(1L);
        assertThat(sender.sendBatch("orders", compressedMebibyte(32)).refused).isNull();
    }

    private static byte[] compressedMebibyte(int number) throws IOException {
        var writer = new ClientBatchWriter();
        byte[] properties = ("UNIQ_KEY\u0001" + generatedId(number) + "\u0002").getBytes(UTF_8);
        assertThat(writer.tryAdd(new byte[1 << 20], 0, 1 << 20, properties, 0, properties.length))
                .isTrue();
        byte[] records = new byte[writer.records().limit()];
        writer.records().get(records);
        var compressed = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(compressed)) {
            out.write(records);
        }
        ByteBuffer data = ByteBuffer.wrap(compressed.toByteArray());
        byte[] batch = new byte[writer.length(data)];
        writer.write(data, BatchCompression.GZIP, 0, ByteBuffer.wrap(batch));
        return batch;
    }

    private static Sender.Heard send(Sender sender, boolean isWhole, int... numbers) {
        return isWhole
                ? sender.sendBatch("orders", batch(numbers))
                : sender.send(
                        "orders",
                        "one",
                        IntStream.of(numbers).mapToObj(n -> id(generatedId(n))).toList());
    }

    private static String generatedId(int number) {
        return "%032X".formatted(number * 1_000);
    }

    private static byte[] batch(int... numbers) {
        var writer = new ClientBatchWriter();
        for (int number : numbers) {
            byte[] properties = ("UNIQ_KEY\u0001" + generatedId(number) + "\u0002TAGS\u0001paid\u0002").getBytes(UTF_8);
            assertThat(writer.tryAdd("one".getBytes(UTF_8), 0, 3, properties, 0, properties.length))
                    .isTrue();
        }
        byte[] batch = new byte[writer.length(writer.records())];
        writer.write(writer.records(), BatchCompression.NONE, 0, ByteBuffer.wrap(batch));
        return batch;
    }
}
