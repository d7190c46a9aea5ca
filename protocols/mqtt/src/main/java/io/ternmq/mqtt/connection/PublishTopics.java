package io.ternmq.mqtt.connection;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.mqtt.message.PublishContent;
import io.ternmq.node.messaging.MqttRecords;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.mqtt.TopicName;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decides which topic a client's message or will goes to, and when. */
final class PublishTopics {
    private static final String DELAYED_PREFIX = "$delayed/";
    private static final Pattern DELAYED = Pattern.compile("\\$delayed/(\\d{1,12})/(.+)", Pattern.DOTALL);

    /**
     * The maximum delay in seconds. As in EMQX, a larger number is a Unix time, which may be at most this far from now.
     */
    private static final long DELAY_S_MAX = 42_949_669;

    private PublishTopics() {}

    /**
     * Returns the message as it is to be stored: {@code $delayed/SECONDS/topic} becomes a delayed message to the topic.
     *
     * @throws PacketRejection if no client may publish to the topic, or the message exceeds a limit
     */
    static PublishContent resolve(PublishContent content, String clientId, MqttConnections server) {
        PublishContent resolved = content.topic().startsWith(DELAYED_PREFIX)
                ? delayed(content, server.pubSub().nowMs())
                : content;
        String topic = resolved.topic();
        String tooDeep = server.limits().levelsProblem("topic", topic, 0);
        String problem = tooDeep == null ? TopicName.validate(topic) : tooDeep;
        if (problem != null) {
            throw new PacketRejection(ReasonCode.TOPIC_INVALID, problem);
        }
        if (topic.charAt(0) == TopicFilter.SYSTEM_PREFIX
                || !MqttRecords.isForApplications(TopicName.of(topic).topic())) {
            throw new PacketRejection(
                    ReasonCode.TOPIC_INVALID, "topic: '" + topic + "' (expected: not a system topic)");
        }
        checkSize(resolved, clientId, server);
        return resolved;
    }

    private static void checkSize(PublishContent content, String clientId, MqttConnections server) {
        // These are stored twice, which might not fit one entry of the log, or the limit at a later time.
        boolean isCopied = content.isRetained() || content.delayMs() > 0;
        int payloadBytesMax =
                isCopied ? MessageRecordLayout.BODY_BYTES_MAX : server.pubSub().payloadBytesMax();
        if (content.payload().length > payloadBytesMax) {
            server.pubSub().memory().limits().hit(LimitKind.MESSAGE_SIZE, clientId);
            throw new PacketRejection(
                    ReasonCode.IMPLEMENTATION_SPECIFIC,
                    "payload: " + content.payload().length + " bytes (expected: at most " + payloadBytesMax
                            + (isCopied
                                    ? " in a retained or delayed message)"
                                    : "; more needs a higher mqtt.packet-size-max and a finalized upgrade)"));
        }
        int bytesMax = server.limits().propertiesBytesMax();
        if (content.storedPropertyBytesMax(clientId) > bytesMax) {
            TopicName target = server.pubSub().mapping().place(content.topic(), firstLevel -> true);
            long bytes = content.storedPropertyBytes(target, clientId);
            if (bytes > bytesMax) {
                server.pubSub().memory().limits().hit(LimitKind.MQTT_PROPERTIES_SIZE, clientId);
                throw new PacketRejection(
                        ReasonCode.IMPLEMENTATION_SPECIFIC,
                        "topic name and properties: " + bytes + " bytes as stored (expected: at most " + bytesMax
                                + "; see mqtt.properties-size-max)");
            }
        }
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
        return content.to(parts.group(2), Math.max(0, delayMs));
    }
}
