package io.ternmq.mqtt.connection;

import io.ternmq.mqtt.message.PublishContent;
import io.ternmq.node.pubsub.MqttRecords;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.mqtt.TopicName;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decides which topic a client's message or will goes to, and when. */
final class PublishTopics {
    private static final String DELAYED_PREFIX = "$delayed/";
    private static final Pattern DELAYED = Pattern.compile("\\$delayed/(\\d{1,12})/(.+)", Pattern.DOTALL);

    /** EMQX reads a larger number as a Unix time, which may be this far from now. */
    private static final long DELAY_S_MAX = 42_949_669;

    private PublishTopics() {}

    /**
     * Returns the message as it is to be stored: {@code $delayed/SECONDS/topic} becomes a delayed message to the topic.
     *
     * @throws PacketRejection if no client may publish to the topic
     */
    static PublishContent resolve(PublishContent content, long nowMs) {
        PublishContent resolved = content.topic().startsWith(DELAYED_PREFIX) ? delayed(content, nowMs) : content;
        String topic = resolved.topic();
        String problem = TopicName.validate(topic);
        if (problem != null) {
            throw new PacketRejection(ReasonCode.TOPIC_INVALID, problem);
        }
        if (topic.charAt(0) == TopicFilter.SYSTEM_PREFIX
                || !MqttRecords.isForApplications(TopicName.of(topic).topic())) {
            throw new PacketRejection(
                    ReasonCode.TOPIC_INVALID, "topic: '" + topic + "' (expected: not a system topic)");
        }
        return resolved;
    }

    private static PublishContent delayed(PublishContent content, long nowMs) {
        Matcher parts = DELAYED.matcher(content.topic());
        if (!parts.matches()) {
            throw new PacketRejection(
                    ReasonCode.TOPIC_INVALID, "topic: '" + content.topic() + "' (expected: $delayed/SECONDS/TOPIC)");
        }
        long seconds = Long.parseLong(parts.group(1));
        long delayMs = TimeUnit.SECONDS.toMillis(seconds) - (seconds > DELAY_S_MAX ? nowMs : 0);
        if (Math.abs(delayMs) > TimeUnit.SECONDS.toMillis(DELAY_S_MAX)) {
            throw new PacketRejection(
                    ReasonCode.TOPIC_INVALID,
                    "delay: " + seconds + " (expected: at most " + DELAY_S_MAX
                            + " seconds, or a Unix time within as many of now)");
        }
        if (content.isRetained() && delayMs > 0) {
            throw new PacketRejection(
                    ReasonCode.IMPLEMENTATION_SPECIFIC, "RETAIN flag: set (expected: not for a delayed message)");
        }
        return content.to(parts.group(2), Math.max(0, delayMs));
    }
}
