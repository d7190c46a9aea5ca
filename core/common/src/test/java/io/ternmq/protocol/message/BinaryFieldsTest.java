package io.ternmq.protocol.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.protocol.message.BinaryFields.Header;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BinaryFieldsTest {
    private static final String[] NAMES = {"a", "b", "größe", "", "a\1", "a\2", "TAGS", PropertyNames.BINARY_KEY};
    private static final byte[][] VALUES = {
        null, {}, {1}, {2}, {-1}, {'-'}, {0, 0, 0, 7}, "text, 文本: 1".getBytes(UTF_8), "b".getBytes(UTF_8)
    };

    @Test
    void anyFieldsSurviveARecordBatchAndRocketMqsDecoder() {
        for (int seed = 0; seed < 3_000; seed++) {
            var random = new Random(seed);
            UnsafeBuffer first = record(fields(random));
            BinaryFields sent = fields(random);
            UnsafeBuffer second = record(sent);
            var writer = new RecordBatchWriter();
            var stored = new UnsafeBuffer(new byte[second.capacity()]);
            writer.begin(first, 0, first.capacity());
            var delta = new DeltaRecord();
            var base = new BatchBase();

            assertThat(delta.parse(stored, 0, writer.writeDelta(second, 0, second.capacity(), stored, 0)))
                    .isTrue();
            assertThat(base.load(first, 0, first.capacity())).isTrue();
            int length = base.expand(delta);

            MessageRecord record = new MessageRecord().wrap(base.expanded(), 0, length);
            Map<String, String> properties =
                    MessageProperties.parse(record.buffer(), record.propertiesIndex(), record.propertiesLength());
            assertThat(BinaryFields.of(properties))
                    .as("seed %d", seed)
                    .usingRecursiveComparison()
                    .isEqualTo(sent);
            assertThat(RecordFixture.official(second).getProperties()).isEqualTo(properties);
        }
    }

    @ParameterizedTest
    @CsvSource({"trace", "COPIED_FROM"})
    void theMarkOfACopyChangesNoHeader(String name) {
        var sent = new BinaryFields(null, false, List.of(new Header(name, "mine".getBytes(UTF_8))));
        Map<String, String> properties = sent.toProperties();
        properties.put(PropertyNames.COPIED_FROM, "orders/broker-a/0 1 2");

        assertThat(BinaryFields.of(properties)).usingRecursiveComparison().isEqualTo(sent);
    }

    @Test
    void aTextHeaderIsAnOrdinaryPropertyAndNoHeaderSetsAReservedOne() {
        List<Header> headers = List.of(
                new Header("trace", "old".getBytes(UTF_8)),
                new Header("trace", "new".getBytes(UTF_8)),
                new Header(PropertyNames.DELAY_LEVEL, "3".getBytes(UTF_8)));

        assertThat(new BinaryFields(null, false, headers).toProperties())
                .containsOnlyKeys("trace", PropertyNames.BINARY_HEADERS)
                .containsEntry("trace", "new");
        assertThat(new BinaryFields(null, false, headers.subList(0, 1)).toProperties())
                .isEqualTo(Map.of("trace", "old"));
    }

    @ParameterizedTest
    @CsvSource({"__TERN_KEY, b!", "__TERN_HEADERS, YQ", "__TERN_HEADERS, YQ:!", "__TERN_HEADERS, ~YQ"})
    void aMalformedPropertyIsReturnedAsAHeader(String name, String value) {
        assertThat(BinaryFields.of(Map.of(name, value)).headers())
                .usingRecursiveFieldByFieldElementComparator()
                .containsExactly(new Header(name, value.getBytes(UTF_8)));
    }

    @Test
    void stackTracesLargerThanThePropertiesFitBecauseTheyAreCompressed() {
        byte[] trace =
                "at com.example.Orders.pay(Orders.java:42)\n".repeat(2_000).getBytes(UTF_8);
        var sent = new BinaryFields(
                null, false, List.of(new Header("trace", trace), new Header("a", null), new Header("b", VALUES[8])));

        Map<String, String> properties = sent.toProperties();

        assertThat(MessageProperties.format(properties)).hasSizeLessThan(2_000);
        assertThat(properties).containsEntry("b", "b");
        assertThat(BinaryFields.of(properties)).usingRecursiveComparison().isEqualTo(sent);
    }

    @Test
    void headersBeyondTheLimitAreRejected() {
        var fields = new BinaryFields(null, false, Collections.nCopies(32_769, new Header("a", null)));

        assertThatThrownBy(fields::toProperties).hasMessage("headers: 32769 (expected: at most 32768)");
    }

    private static BinaryFields fields(Random random) {
        List<Header> headers = Stream.generate(
                        () -> new Header(NAMES[random.nextInt(NAMES.length)], VALUES[random.nextInt(VALUES.length)]))
                .limit(random.nextInt(4))
                .toList();
        return new BinaryFields(VALUES[random.nextInt(VALUES.length)], random.nextBoolean(), headers);
    }

    private static UnsafeBuffer record(BinaryFields fields) {
        return RecordFixture.encode(
                RecordFixture.fields("orders", new byte[1], "")
                        .properties(MessageProperties.format(fields.toProperties(), "ID")),
                0);
    }
}
