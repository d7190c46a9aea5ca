package io.ternmq.remoting.body;

import com.fasterxml.jackson.core.JsonParser;
import io.netty.buffer.ByteBuf;
import io.ternmq.node.messaging.GroupMembers;
import io.ternmq.protocol.member.ConsumerKind;
import io.ternmq.protocol.member.TopicSubscription;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The heartbeat that a client sends every 30 seconds.
 *
 * @param fingerprint a hash of the subscriptions; 0 if the client does not support it
 * @param abridged whether the subscriptions are omitted because they are unchanged
 */
public record HeartbeatRequestBody(
        String clientId, int fingerprint, boolean abridged, List<String> producerGroups, List<Consumer> consumers) {

    public static HeartbeatRequestBody parse(ByteBuf body) {
        Builder builder = new Builder();
        JsonStreams.readObject(body, builder::field);
        if (builder.clientId.isEmpty()) {
            throw new BodyFormatException("clientID: missing (expected: the client's id)");
        }
        return new HeartbeatRequestBody(
                builder.clientId, builder.fingerprint, builder.abridged, builder.producerGroups, builder.consumers);
    }

    /**
     * Returns the subscription that a consumer wants validated before its first heartbeat, or null if there is none.
     */
    public static @Nullable TopicSubscription subscriptionOf(ByteBuf body) {
        TopicSubscription[] found = {null};
        JsonStreams.readObject(body, (name, value) -> {
            if (name.equals("subscriptionData")) {
                found[0] = SubscriptionJson.parse(value);
            }
        });
        return found[0];
    }

    /**
     * Reads an array of groups. Fails as soon as the per-connection group limit is exceeded, because a body can hold
     * hundreds of thousands of groups.
     */
    private static <T> List<T> readGroups(JsonParser json, JsonStreams.ElementReader<T> reader) throws IOException {
        return JsonStreams.readArray(json, GroupMembers.GROUPS_PER_CONNECTION_MAX, reader);
    }

    private static String parseProducer(JsonParser json) throws IOException {
        String[] group = {""};
        JsonStreams.readFields(json, (name, value) -> {
            if (name.equals("groupName")) {
                group[0] = value.getText();
            }
        });
        return group[0];
    }

    /** One consumer group of the client. */
    public record Consumer(String group, ConsumerKind kind, List<TopicSubscription> subscriptions) {
        private static Consumer parse(JsonParser json, SubscriptionJson.Reader reader) throws IOException {
            ConsumerDataBuilder builder = new ConsumerDataBuilder(reader);
            JsonStreams.readFields(json, builder::field);
            ConsumerKind kind = new ConsumerKind(builder.fetch, builder.sharing, builder.start);
            return new Consumer(builder.group, kind, builder.subscriptions);
        }
    }

    private static final class Builder {
        private String clientId = "";
        private int fingerprint;
        private boolean abridged;
        private List<String> producerGroups = List.of();
        private List<Consumer> consumers = List.of();
        private final SubscriptionJson.Reader reader = new SubscriptionJson.Reader();

        void field(String field, JsonParser value) throws IOException {
            switch (field) {
                case "clientID" -> clientId = value.getText();
                case "heartbeatFingerprint" -> fingerprint = value.getValueAsInt();
                case "withoutSub" -> abridged = value.getValueAsBoolean();
                case "producerDataSet" -> producerGroups = readGroups(value, HeartbeatRequestBody::parseProducer);
                case "consumerDataSet" -> consumers = readGroups(value, json -> Consumer.parse(json, reader));
                default -> {}
            }
        }
    }

    private static final class ConsumerDataBuilder {
        private final SubscriptionJson.Reader reader;
        private String group = "";
        private ConsumerKind.Fetch fetch = ConsumerKind.DEFAULT.fetch();
        private ConsumerKind.Sharing sharing = ConsumerKind.DEFAULT.sharing();
        private ConsumerKind.Start start = ConsumerKind.DEFAULT.start();
        private List<TopicSubscription> subscriptions = List.of();

        ConsumerDataBuilder(SubscriptionJson.Reader reader) {
            this.reader = reader;
        }

        void field(String field, JsonParser value) throws IOException {
            switch (field) {
                case "groupName" -> group = value.getText();
                case "consumeType" -> fetch = ConsumerEnumNames.fetch(value.getText());
                case "messageModel" -> sharing = ConsumerEnumNames.sharing(value.getText());
                case "consumeFromWhere" -> start = ConsumerEnumNames.start(value.getText());
                case "subscriptionDataSet" -> subscriptions = JsonStreams.readArray(value, reader);
                default -> {}
            }
        }
    }
}
