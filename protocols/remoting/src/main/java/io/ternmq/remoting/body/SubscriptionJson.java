package io.ternmq.remoting.body;

import com.fasterxml.jackson.core.JsonParser;
import io.ternmq.node.messaging.GroupMembers;
import io.ternmq.protocol.member.TopicSubscription;
import java.io.IOException;
import java.util.stream.IntStream;

/** A subscription in RocketMQ's JSON format. */
public final class SubscriptionJson {
    private SubscriptionJson() {}

    static TopicSubscription parse(JsonParser json) throws IOException {
        Builder builder = new Builder();
        JsonStreams.readFields(json, builder::field);
        return TopicSubscription.parse(builder.topic, builder.expressionType, builder.expression, builder.version);
    }

    /** Reads the subscriptions of one body, and stops once they exceed the per-connection memory limit. */
    static final class Reader implements JsonStreams.ElementReader<TopicSubscription> {
        private static final long BYTES_MAX = GroupMembers.CONNECTION_BYTES_MAX;
        private long bytes;

        @Override
        public TopicSubscription element(JsonParser json) throws IOException {
            TopicSubscription topicSubscription = parse(json);
            bytes += topicSubscription.heldBytes();
            if (bytes > BYTES_MAX) {
                throw new BodyFormatException(
                        "subscriptions: too many, or too long (expected: at most " + BYTES_MAX + " bytes together)");
            }
            return topicSubscription;
        }
    }

    public static JsonBody of(TopicSubscription topicSubscription) {
        return JsonObjectBody.of("classFilterMode", false)
                .with(
                        "codeSet",
                        IntStream.of(topicSubscription.tagHashes()).boxed().toList())
                .with("expressionType", topicSubscription.expressionType())
                .with("subString", topicSubscription.expression())
                .with("subVersion", topicSubscription.version())
                .with("tagsSet", topicSubscription.tags())
                .with("topic", topicSubscription.topic());
    }

    private static final class Builder {
        private String topic = "";
        private String expressionType = "";
        private String expression = "";
        private long version;

        void field(String field, JsonParser value) throws IOException {
            switch (field) {
                case "topic" -> topic = value.getText();
                case "expressionType" -> expressionType = value.getText();
                case "subString" -> expression = value.getText();
                case "subVersion" -> version = value.getValueAsLong();
                default -> {}
            }
        }
    }
}
