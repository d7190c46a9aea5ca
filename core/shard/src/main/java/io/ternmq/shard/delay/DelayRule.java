package io.ternmq.shard.delay;

import io.ternmq.protocol.message.PropertyNames;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Stores a delayed message's destination in its properties while it waits in its level's queue. */
public final class DelayRule {
    private DelayRule() {}

    /** Parses the delay level property, clamped to the highest level; 0 if it is missing or invalid. */
    public static int level(@Nullable String delayProperty) {
        if (delayProperty == null) {
            return 0;
        }
        try {
            return DelayLevels.clamp(Math.max(0, Integer.parseInt(delayProperty.strip())));
        } catch (NumberFormatException e) {
            return 0; // not delayed, as in RocketMQ
        }
    }

    public static void delay(Map<String, String> properties, String topic, int queueId, int level) {
        properties.put(PropertyNames.DELAY_LEVEL, Integer.toString(level));
        properties.put(PropertyNames.REAL_TOPIC, topic);
        properties.put(PropertyNames.REAL_QUEUE_ID, Integer.toString(queueId));
    }
}
