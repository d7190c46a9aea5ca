package io.ternmq.protocol.attribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.message.PropertyNames;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MessageTypeTest {
    private static Map<String, String> declaring(String type) {
        return Map.of(TopicSetting.MESSAGE_TYPE.key(), type);
    }

    @Test
    void aTopicThatDeclaresNothingOrNonsenseTakesAllButPriorities() {
        MessageType[] all = {MessageType.NORMAL, MessageType.FIFO, MessageType.DELAY, MessageType.TRANSACTION};
        assertThat(MessageType.acceptedBy(Map.of())).containsExactly(all);
        assertThat(MessageType.acceptedBy(declaring("MIXED"))).containsExactly(all);
    }

    @Test
    void aTopicThatDeclaresAKindTakesThatKind() {
        assertThat(MessageType.acceptedBy(declaring("fifo"))).containsExactly(MessageType.FIFO);
        assertThat(MessageType.acceptedBy(declaring("DELAY"))).containsExactly(MessageType.DELAY);
        assertThat(MessageType.acceptedBy(declaring("PRIORITY")))
                .containsExactly(MessageType.NORMAL, MessageType.PRIORITY);
    }

    @Test
    void messagePropertiesDetermineTheType() {
        assertThat(MessageType.of(Map.of())).isEqualTo(MessageType.NORMAL);
        assertThat(MessageType.of(Map.of(PropertyNames.SHARDING_KEY, "k"))).isEqualTo(MessageType.FIFO);
        assertThat(MessageType.of(Map.of(PropertyNames.TIMER_DELAY_MS, "5", PropertyNames.SHARDING_KEY, "k")))
                .isEqualTo(MessageType.DELAY);
        assertThat(MessageType.of(Map.of(PropertyNames.TRANSACTION_PREPARED, "true", PropertyNames.DELAY_LEVEL, "1")))
                .isEqualTo(MessageType.TRANSACTION);
    }
}
