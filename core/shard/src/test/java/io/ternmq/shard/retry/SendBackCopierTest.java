package io.ternmq.shard.retry;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordEncoder;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.receive.RetryPolicy;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.timer.PlaceTimer;
import io.ternmq.shard.timer.TimerKey;
import io.ternmq.shard.timer.TimerRule;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class SendBackCopierTest {
    private static final SendBackCopier.Options LEFT_TO_THE_BROKER = new SendBackCopier.Options(0, -1);
    private static final long NOW_MS = 1_700_000_000_000L;
    private static final HostAddress HOST =
            HostAddress.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 10911));

    private final GroupConfig group = GroupConfig.of("g");
    private final SendBackCopier sendBackCopier = new SendBackCopier(record -> false);

    @Test
    void theFirstFailureWaitsInTheThirdLevelForTheRetryTopic() {
        SendBackCopier.Copy copy =
                sendBackCopier.copy(record(0, Map.of("TAGS", "red", "KEYS", "k")), group, LEFT_TO_THE_BROKER, NOW_MS);
        MessageRecord copied = read(copy);

        assertThat(copy.destination().name()).isEqualTo("%RETRY%g");
        assertThat(copy.topic()).isEqualTo("SCHEDULE_TOPIC_XXXX");
        assertThat(copy.queueId()).isEqualTo(2);
        assertThat(copied.reconsumeTimes()).isEqualTo(1);
        assertThat(copied.property("REAL_TOPIC")).isEqualTo("%RETRY%g");
        assertThat(copied.property("RETRY_TOPIC")).isEqualTo("orders");
        assertThat(copied.property("ORIGIN_MESSAGE_ID")).hasSize(32);
        assertThat(copied.property("TAGS")).isEqualTo("red");
        assertThat(new String(copied.body(), StandardCharsets.UTF_8)).isEqualTo("body");
    }

    @Test
    void aMessageWithFullPropertiesIsRetriedAtOnceAndFinallyDeadLettered() {
        Map<String, String> full = Map.of("baggage", "x".repeat(MessageRecordLayout.PROPERTIES_BYTES_MAX - 10));

        SendBackCopier.Copy again = sendBackCopier.copy(record(0, full), group, LEFT_TO_THE_BROKER, NOW_MS);
        SendBackCopier.Copy dead = sendBackCopier.copy(record(16, full), group, LEFT_TO_THE_BROKER, NOW_MS);

        assertThat(again.topic()).isEqualTo("%RETRY%g");
        assertThat(read(again).reconsumeTimes()).isEqualTo(1);
        assertThat(read(again).property("baggage")).isEqualTo(full.get("baggage"));
        assertThat(dead.topic()).isEqualTo("%DLQ%g");
    }

    @Test
    void whereItCameFromFirstIsKept() {
        Map<String, String> properties = Map.of("RETRY_TOPIC", "first", "ORIGIN_MESSAGE_ID", "ID", "DELAY", "9");

        MessageRecord copied =
                read(sendBackCopier.copy(record("%RETRY%g", 3, properties), group, LEFT_TO_THE_BROKER, NOW_MS));

        assertThat(copied.property("RETRY_TOPIC")).isEqualTo("first");
        assertThat(copied.property("ORIGIN_MESSAGE_ID")).isEqualTo("ID");
        assertThat(copied.property("DELAY")).isEqualTo("6");
    }

    @Test
    void aDelayWithoutALevelUsesATimer() {
        assertThat(RetryPolicy.DELAY_MS_MAX).isEqualTo(TimerRule.DELAY_MS_MAX);
        SendBackCopier.Copy copy = sendBackCopier.copy(
                record(0, Map.of("UNIQ_KEY", "ID", "DELAY", "3")),
                withPolicy(new RetryPolicy.Exponential(1_500, 6_000, 2)),
                LEFT_TO_THE_BROKER,
                NOW_MS);
        MessageRecord copied = read(copy);

        assertThat(copy.destination().name()).isEqualTo("%RETRY%g");
        assertThat(copy.topic()).isEqualTo("%RETRY%g");
        assertThat(copy.rule()).isEqualTo(new PlaceTimer(new TimerKey("%RETRY%g", "ID", NOW_MS + 1_500)));
        assertThat(copied.topic()).isEqualTo(Names.TIMER_TOPIC);
        assertThat(copied.reconsumeTimes()).isEqualTo(1);
        assertThat(copied.property("REAL_TOPIC")).isEqualTo("%RETRY%g");
        assertThat(copied.property("TIMER_OUT_MS")).isEqualTo(Long.toString(NOW_MS + 1_500));
        assertThat(copied.property("DELAY")).isNull();
    }

    @Test
    void withoutADelayItIsGivenAgainAtOnce() {
        SendBackCopier.Copy copy = sendBackCopier.copy(
                record(0, Map.of()), withPolicy(new RetryPolicy.Custom(List.of(0L))), LEFT_TO_THE_BROKER, NOW_MS);

        assertThat(copy.topic()).isEqualTo("%RETRY%g");
        assertThat(copy.rule()).isSameAs(AppendRule.NONE);
        assertThat(read(copy).topic()).isEqualTo("%RETRY%g");
    }

    private static GroupConfig withPolicy(RetryPolicy policy) {
        return new GroupConfig("g", true, true, false, 1, 16, true, Map.of(), policy);
    }

    @Test
    void afterTheLastRetryItIsADeadLetter() {
        SendBackCopier.Copy copy =
                sendBackCopier.copy(record(16, Map.of("DELAY", "3")), group, LEFT_TO_THE_BROKER, NOW_MS);
        MessageRecord copied = read(copy);

        assertThat(copy.destination().name()).isEqualTo("%DLQ%g");
        assertThat(copy.topic()).isEqualTo("%DLQ%g");
        assertThat(copied.property("DELAY")).isNull();
        assertThat(copied.property("DLQ_ORIGIN_TOPIC")).isEqualTo("orders");
        assertThat(copied.property("DLQ_ORIGIN_MESSAGE_ID")).isEqualTo(copied.property("ORIGIN_MESSAGE_ID"));
    }

    @Test
    void whyItFailedLastStandsOnACopyAsOneShortLine() {
        SendBackCopier.Options options = new SendBackCopier.Options(-1, -1, "billing-1: boom\nat" + "x".repeat(400), 0);
        MessageRecord copied =
                read(sendBackCopier.copy(record(0, Map.of("FAILURE", "before")), group, options, NOW_MS));

        assertThat(copied.property("FAILURE"))
                .startsWith("billing-1: boom atxxx")
                .hasSize(300);
        assertThat(copied.property("FAILURE_MS")).isEqualTo(Long.toString(NOW_MS));
    }

    @Test
    void aDeadLetterKnowsTheRetriesThatOnlyItsLeaseHasCounted() {
        SendBackCopier.Options options = new SendBackCopier.Options(-1, -1, "", 2);
        assertThat(read(sendBackCopier.copy(record(0, Map.of()), group, options, NOW_MS))
                        .reconsumeTimes())
                .isEqualTo(2);
        assertThat(read(sendBackCopier.copy(record(5, Map.of()), group, options, NOW_MS))
                        .reconsumeTimes())
                .isEqualTo(5);
    }

    @Test
    void aReasonThatDoesNotFitIsLeftOut() {
        Map<String, String> full = Map.of("P", "p".repeat(32_400));
        MessageRecord copied = read(sendBackCopier.copy(
                record(0, full), group, new SendBackCopier.Options(-1, -1, "x".repeat(300), 0), NOW_MS));

        assertThat(copied.property("FAILURE")).isNull();
        assertThat(copied.property("P")).hasSize(32_400);
    }

    @Test
    void theConsumerMayAllowFewerRetriesOrNone() {
        assertThat(sendBackCopier
                        .copy(record(2, Map.of()), group, new SendBackCopier.Options(0, 2), NOW_MS)
                        .topic())
                .isEqualTo("%DLQ%g");
        assertThat(sendBackCopier
                        .copy(record(0, Map.of()), group, new SendBackCopier.Options(-1, -1), NOW_MS)
                        .topic())
                .isEqualTo("%DLQ%g");
    }

    @Test
    void aMessageThatItsConsumerSendsAgainIsExhaustedAfterTheLastRetry() {
        assertThat(ResendRule.isExhausted(group, 16, -1, false)).isFalse();
        assertThat(ResendRule.isExhausted(group, 17, -1, false)).isTrue();
        assertThat(ResendRule.isExhausted(group, 3, 2, false)).isTrue();
        assertThat(ResendRule.isExhausted(group, 2, 2, true)).isTrue();
        assertThat(ResendRule.isExhausted(group, 1, 2, true)).isFalse();
    }

    private static MessageRecord record(int reconsumeTimes, Map<String, String> properties) {
        return record("orders", reconsumeTimes, properties);
    }

    private static MessageRecord record(String topic, int reconsumeTimes, Map<String, String> properties) {
        byte[] body = "body".getBytes(StandardCharsets.UTF_8);
        MessageFields fields = new MessageFields()
                .clear()
                .topic(topic.getBytes(StandardCharsets.UTF_8))
                .bornHost(HOST)
                .storeHost(HOST)
                .reconsumeTimes(reconsumeTimes)
                .body(new UnsafeBuffer(body), 0, body.length)
                .properties(MessageProperties.format(properties));
        MessageRecordEncoder encoder = new MessageRecordEncoder();
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[encoder.encodedLength(fields)]);
        encoder.encode(fields, buffer, 0);
        return new MessageRecord().wrap(buffer, 0, buffer.capacity());
    }

    private static MessageRecord read(SendBackCopier.Copy copy) {
        return new MessageRecord()
                .wrap(
                        copy.message().buffer(),
                        copy.message().index(),
                        copy.message().length());
    }
}
