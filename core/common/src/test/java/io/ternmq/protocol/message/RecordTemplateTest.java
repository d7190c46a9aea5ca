package io.ternmq.protocol.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class RecordTemplateTest {

    private static final String BEFORE_KEY = "TAGS\1paid\2UNIQ_KEY\1";

    private final RecordTemplate template = new RecordTemplate();

    @Test
    void aSimilarMessageGetsTheRecordThatTheEncoderWouldWrite() {
        for (int seed = 0; seed < 100; seed++) {
            var random = new Random(seed);
            String topic = "t".repeat(1 + random.nextInt(255));
            MessageFields fields = fields().topic(topic.getBytes(UTF_8))
                    .bornHost(HostAddress.of(new byte[random.nextBoolean() ? 4 : 16], 1))
                    .storeHost(HostAddress.of(new byte[random.nextBoolean() ? 4 : 16], 2))
                    .region(random.nextBoolean())
                    .queueId(random.nextInt(8))
                    .flag(random.nextInt());
            set(fields);

            for (int i = 0; i < 10; i++) {
                String key = "k\1" + i;
                byte[] body = new byte[random.nextInt(3_000)];
                random.nextBytes(body);
                fields.body(new UnsafeBuffer(body), 0, body.length)
                        .bornTimestamp(random.nextLong())
                        .properties((BEFORE_KEY + key + "\2a\1b\2").getBytes(UTF_8));

                var record = new UnsafeBuffer(new byte[template.measure(fields)]);
                template.encode(fields, record, 0, record.capacity());

                assertThat(record.byteArray())
                        .as("seed %d", seed)
                        .isEqualTo(encode(fields).byteArray());
                assertThat(template.keyHash(KeyHash.topicSeed(topic))).isEqualTo(KeyHash.of(topic, key));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("differences")
    void anyOtherDifferenceNeedsTheEncoder(Consumer<MessageFields> change) {
        MessageFields fields = fields();
        set(fields);
        assertThat(template.measure(fields)).isPositive();

        change.accept(fields);

        assertThat(template.measure(fields)).isZero();
    }

    static Stream<Named<Consumer<MessageFields>>> differences() {
        return Stream.of(
                Named.of("flag", fields -> fields.flag(1)),
                Named.of("compression", fields -> fields.sysFlag(SysFlag.COMPRESSED)),
                Named.of("retry count", fields -> fields.reconsumeTimes(1)),
                Named.of("prepared position", fields -> fields.preparedTransactionOffset(1)),
                Named.of("large body", fields -> fields.body(new UnsafeBuffer(new byte[4_096]), 0, 4_096)),
                properties("earlier property", "TAGS\1sent\2UNIQ_KEY\1one\2a\1b\2"),
                properties("later property", BEFORE_KEY + "one\2a\1c\2"),
                properties("longer key", BEFORE_KEY + "four\2a\1b\2"),
                properties("separator in the key", BEFORE_KEY + "o\2e\2a\1b\2"));
    }

    private static Named<Consumer<MessageFields>> properties(String name, String text) {
        return Named.of(name, fields -> fields.properties(text.getBytes(UTF_8)));
    }

    private void set(MessageFields fields) {
        UnsafeBuffer record = encode(fields);
        template.set(fields, record, 0, record.capacity(), BEFORE_KEY.length(), "one".length());
    }

    private static MessageFields fields() {
        return new MessageFields()
                .topic("orders".getBytes(UTF_8))
                .bornHost(HostAddress.of(new byte[4], 1))
                .storeHost(HostAddress.of(new byte[4], 2))
                .body(new UnsafeBuffer(new byte[5]), 0, 5)
                .properties((BEFORE_KEY + "one\2a\1b\2").getBytes(UTF_8));
    }

    private static UnsafeBuffer encode(MessageFields fields) {
        var encoder = new MessageRecordEncoder();
        var record = new UnsafeBuffer(new byte[encoder.encodedLength(fields)]);
        encoder.encode(fields, record, 0);
        return record;
    }
}
