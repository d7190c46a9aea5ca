package io.ternmq.remoting.body;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupAdmin.Backoff;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.protocol.member.TopicSubscription;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class BodiesTest {
    @Test
    void anObjectHasItsFieldsInTheirOrderWithoutThoseThatAreMissing() {
        JsonObjectBody object = JsonObjectBody.of("b", "x")
                .with("a", List.of(1, 2.5, true))
                .with("none", null)
                .with("map", Map.of("k", JsonObjectBody.of("long", 1L << 40)))
                .with("empty", Map.of());

        assertThat(text(object))
                .isEqualTo("{\"b\":\"x\",\"a\":[1,2.5,true],\"map\":{\"k\":{\"long\":1099511627776}},\"empty\":{}}");
    }

    @Test
    void queuesAreKeysAsObjects() {
        assertThat(text(JsonObjectBody.of("offsetTable", Map.of(new QueueName("t", "b", 1), 5L))))
                .isEqualTo("{\"offsetTable\":{{\"brokerName\":\"b\",\"queueId\":1,\"topic\":\"t\"}:5}}");
    }

    @Test
    void textsWithQuotesStayTexts() {
        assertThat(text(JsonObjectBody.of("ids", List.of("a\"b\\")))).isEqualTo("{\"ids\":[\"a\\\"b\\\\\"]}");
    }

    @Test
    void aGroupIsReadAsItWasWritten() {
        GroupRow group = new GroupRow("g", false, false, true, 2, 3, false, Map.of("a", "1"), Backoff.CLASSIC);
        String written = text(GroupRow.of(
                new GroupAdmin.Settings("g", false, false, true, 2, 3, false, Map.of("a", "1"), Backoff.CLASSIC)));

        assertThat(GroupRow.parse(HeartbeatBodyTest.bytes(written))).isEqualTo(group);
        String list = "{\"groupConfigList\":[" + written + "]}";
        assertThat(GroupRow.parseList(HeartbeatBodyTest.bytes(list))).containsExactly(group);
    }

    static Stream<Backoff> everyRetryPolicy() {
        return Stream.of(
                Backoff.CLASSIC, new Backoff(null, 1_000, 60_000, 3), new Backoff(List.of(1_000L, 2_000L), 0, 0, 0));
    }

    @ParameterizedTest
    @MethodSource("everyRetryPolicy")
    void aRetryPolicyIsReadAsItWasWritten(Backoff policy) {
        GroupAdmin.Settings group = new GroupAdmin.Settings("g", true, true, false, 1, 16, true, Map.of(), policy);

        assertThat(GroupRow.parse(HeartbeatBodyTest.bytes(text(GroupRow.of(group))))
                        .retryPolicy())
                .isEqualTo(policy);
    }

    @Test
    void omittedRetryPolicyFieldsHaveRocketMqsDefaults() {
        assertThat(retryPolicy("{\"type\":\"EXPONENTIAL\",\"exponentialRetryPolicy\":{}}"))
                .isEqualTo(new Backoff(null, 5_000, 7_200_000, 2));
        assertThat(retryPolicy("{\"type\":\"EXPONENTIAL\"}")).isEqualTo(Backoff.CLASSIC);
        assertThat(retryPolicy("{}")).isEqualTo(Backoff.CLASSIC);
        assertThat(GroupRow.parse(HeartbeatBodyTest.bytes("{\"groupName\":\"g\"}"))
                        .retryPolicy())
                .isNull();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "{\"type\":\"LINEAR\"} | type: 'LINEAR' (expected: EXPONENTIAL or CUSTOMIZED)",
                "{\"customizedRetryPolicy\":{\"next\":[]}} | next: 0 delays (expected: 1..256)",
                "{\"customizedRetryPolicy\":{\"next\":[-1]}} | next: -1 (expected: milliseconds, 0..315619200000)",
                "{\"type\":\"EXPONENTIAL\",\"exponentialRetryPolicy\":{\"multiplier\":0}} | multiplier: 0"
            })
    void aRetryPolicyThatCannotBeIsRefused(String policy, String reason) {
        assertThatThrownBy(() -> retryPolicy(policy))
                .isInstanceOf(BodyFormatException.class)
                .hasMessageContaining("groupRetryPolicy: ")
                .hasMessageContaining(reason);
    }

    private static Backoff retryPolicy(String json) {
        return GroupRow.parse(HeartbeatBodyTest.bytes("{\"groupName\":\"g\",\"groupRetryPolicy\":" + json + "}"))
                .retryPolicy();
    }

    @Test
    void aTopicIsReadAsItWasWritten() {
        String written = text(TopicJson.of(new TopicAdmin.Settings("t", 2, 3, 4, true, Map.of("a", "1"))));

        assertThat(TopicJson.parseList(HeartbeatBodyTest.bytes("{\"topicConfigList\":[" + written + "]}")))
                .containsExactly(new TopicAdmin.Settings("t", 2, 3, 4, true, Map.of("a", "1")));
    }

    @Test
    void aSubscriptionIsReadAsItWasWritten() {
        TopicSubscription topicSubscription = TopicSubscription.parse("t", "TAG", "a || b", 9);
        String body = text(JsonObjectBody.of("subscriptionData", SubscriptionJson.of(topicSubscription)));

        assertThat(HeartbeatRequestBody.subscriptionOf(HeartbeatBodyTest.bytes(body)))
                .hasToString(topicSubscription.toString());
        assertThat(HeartbeatRequestBody.subscriptionOf(HeartbeatBodyTest.bytes("{}")))
                .isNull();
    }

    @Test
    void aTableIsExtractedFromAMembersReport() {
        assertThat(NonStandardJson.tableOf("{\"messageQueueTable\":{{\"t\":\"a\\\"}{\"}:7},\"x\":{}}"))
                .isEqualTo("{{\"t\":\"a\\\"}{\"}:7}");
        assertThat(NonStandardJson.tableOf("{}")).isEqualTo("{}");
        assertThatThrownBy(() -> NonStandardJson.tableOf("{\"messageQueueTable\":{{"))
                .isInstanceOf(BodyFormatException.class);
    }

    private static String text(JsonBody body) {
        return new String(body.toBytes(), StandardCharsets.UTF_8);
    }
}
