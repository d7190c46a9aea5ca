package io.ternmq.protocol.attribute;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a topic accepts from producers of any protocol.
 *
 * @param bytesMax the limit for a message's body and properties, or for a batch of Kafka as it was sent
 * @param usesAppendTime whether the time of storing replaces the producer's timestamp
 * @param beforeMsMax how far the producer's timestamp may be behind the server's time
 * @param afterMsMax how far it may be ahead
 */
public record SendRules(long bytesMax, boolean usesAppendTime, long beforeMsMax, long afterMsMax) {
    public static final SendRules NONE = new SendRules(Long.MAX_VALUE, false, Long.MAX_VALUE, Long.MAX_VALUE);

    public static SendRules of(Map<String, String> attributes) {
        if (attributes.isEmpty()) {
            return NONE;
        }
        long differenceMs = TopicSetting.MESSAGE_TIMESTAMP_DIFFERENCE_MAX_MS.number(attributes);
        var rules = new SendRules(
                numberOr(TopicSetting.MAX_MESSAGE_BYTES, attributes, Long.MAX_VALUE),
                TopicSetting.MESSAGE_TIMESTAMP_TYPE.value(attributes).equals("LogAppendTime"),
                numberOr(TopicSetting.MESSAGE_TIMESTAMP_BEFORE_MAX_MS, attributes, differenceMs),
                numberOr(TopicSetting.MESSAGE_TIMESTAMP_AFTER_MAX_MS, attributes, differenceMs));
        return rules.equals(NONE) ? NONE : rules;
    }

    private static long numberOr(TopicSetting setting, Map<String, String> attributes, long otherwise) {
        return setting.isSet(attributes) ? setting.number(attributes) : otherwise;
    }

    /** Returns an error message, or null if the size is accepted. */
    public @Nullable String sizeProblem(long bytes) {
        return bytes <= bytesMax
                ? null
                : "size: " + bytes + " bytes (expected: at most " + bytesMax + ", the topic's max.message.bytes)";
    }

    /** Returns an error message, or null if the timestamp is accepted. A negative one means none. */
    public @Nullable String timestampProblem(long timestampMs, long nowMs) {
        if (usesAppendTime
                || timestampMs < 0
                || (nowMs - timestampMs <= beforeMsMax && timestampMs - nowMs <= afterMsMax)) {
            return null;
        }
        return "timestamp: " + timestampMs + " (expected: at most "
                + (timestampMs < nowMs ? beforeMsMax + " ms before " : afterMsMax + " ms after ") + nowMs
                + ", by the topic's settings)";
    }
}
