package io.ternmq.protocol.attribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.attribute.TopicSetting.Scope;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TopicSettingTest {

    @Test
    void anUnknownNameIsRejectedWithTheNamesThatTheEngineAccepts() {
        assertThat(TopicSetting.problem("colour", "red", Scope.values()))
                .isEqualTo("attribute: colour (expected: cleanup.policy, message.type, deduplication.window, "
                        + "retention.time, retention.size, erasure.required, or one of Kafka's topic settings)");
        assertThat(TopicSetting.problem("retention.ms", "1000", Scope.ALL_ENGINES))
                .isEqualTo("attribute: retention.ms (expected: message.type, deduplication.window, "
                        + "retention.time, retention.size)");
    }

    @Test
    void anInvalidValueIsRejectedWithTheValidOnes() {
        assertThat(TopicSetting.problem("deduplication.window", "8d", Scope.ALL_ENGINES))
                .isEqualTo("deduplication.window: 8d (expected: a time such as 30s, 10m or 2h, at most 7d)");
        assertThat(TopicSetting.problem("reserve.time", "5", Scope.values()))
                .isEqualTo("reserve.time: 5 (expected: -1; set retention.time instead)");
        assertThat(TopicSetting.problem("queue.type", "BatchCQ", Scope.values()))
                .isNull();
        assertThat(TopicSetting.problem("retention.size", "10g", Scope.ALL_ENGINES))
                .isNull();
    }

    @Test
    void kafkasDefaultsAreValid() {
        assertThat(TopicSetting.in(Scope.KAFKA)).allMatch(setting -> setting.problem(setting.value(Map.of())) == null);
    }
}
