package io.ternmq.shard.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.attribute.TopicSetting;
import io.ternmq.protocol.naming.Names;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CleanupPolicyTest {
    private static @Nullable String problem(TopicConfig topic) {
        return Attributes.problem(topic, Map.of());
    }

    private static TopicConfig topic(String name, Map<String, String> attributes) {
        return new TopicConfig(name, 1, 1, Permission.READ | Permission.WRITE, false, attributes);
    }

    private static TopicConfig topic(String policy) {
        return topic("prices", Map.of(TopicSetting.CLEANUP_POLICY.key(), policy));
    }

    @Test
    void isDeclaredInRocketMqsWordsOrInKafkas() {
        for (String word : new String[] {"COMPACTION", "compaction", "compact"}) {
            assertThat(topic(word).isCompacted()).isTrue();
            assertThat(problem(topic(word))).isNull();
        }
        for (String word : new String[] {"DELETE", "delete", ""}) {
            assertThat(topic(word).isCompacted()).isFalse();
            assertThat(problem(topic(word))).isNull();
        }
        assertThat(topic("prices", Map.of()).isCompacted()).isFalse();
    }

    @Test
    void anUnknownWordIsAProblemAndMeansDelete() {
        assertThat(problem(topic("shred")))
                .isEqualTo("cleanup.policy: shred (expected: DELETE or COMPACTION, or both as compact,delete)");
        assertThat(topic("shred").isCompacted()).isFalse();
    }

    @Test
    void internalTopicsAreNotCompacted() {
        Map<String, String> compacted = Map.of(TopicSetting.CLEANUP_POLICY.key(), "COMPACTION");
        for (String name : new String[] {"%RETRY%group", "%DLQ%group", Names.TIMER_TOPIC}) {
            assertThat(problem(topic(name, compacted))).contains("expected: DELETE", name);
        }
    }
}
