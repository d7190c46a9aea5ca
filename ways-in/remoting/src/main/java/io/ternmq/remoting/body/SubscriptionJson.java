package io.ternmq.remoting.body;

import com.fasterxml.jackson.core.JsonParser;
import io.ternmq.broker.member.MemberMemory;
import io.ternmq.broker.member.Subscription;
import java.io.IOException;
import java.util.stream.IntStream;

/** A subscription in RocketMQ's JSON format. */
public final class SubscriptionJson {
    private SubscriptionJson() {}

    static Subscription parse(JsonParser json) throws IOException {
        Draft draft = new Draft();
        Json.readFields(json, draft::field);
        return Subscription.parse(draft.topic, draft.expressionType, draft.expression, draft.version);
    }

    /** Reads the subscriptions of one body, and stops once they exceed the per-connection memory limit. */
    static final class Reader implements Json.ElementReader<Subscription> {
        private static final long BYTES_MAX = MemberMemory.DEFAULT.connectionBytesMax();
        private long bytes;

        @Override
        public Subscription element(JsonParser json) throws IOException {
            Subscription subscription = parse(json);
            bytes += subscription.heldBytes();
            if (bytes > BYTES_MAX) {
                throw new BodyFormatException(
                        "subscriptions: too many, or too long (expected: at most " + BYTES_MAX + " bytes together)");
            }
            return subscription;
        }
    }

    public static JsonBody of(Subscription subscription) {
        return JsonObject.of("classFilterMode", false)
                .with("codeSet", IntStream.of(subscription.tagHashes()).boxed().toList())
                .with("expressionType", subscription.expressionType())
                .with("subString", subscription.expression())
                .with("subVersion", subscription.version())
                .with("tagsSet", subscription.tags())
                .with("topic", subscription.topic());
    }

    private static final class Draft {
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
