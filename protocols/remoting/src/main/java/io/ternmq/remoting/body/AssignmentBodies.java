package io.ternmq.remoting.body;

import com.fasterxml.jackson.core.JsonParser;
import io.netty.buffer.ByteBuf;
import java.io.IOException;

/** Parses the request bodies for server-side queue assignment. */
public final class AssignmentBodies {
    private AssignmentBodies() {}

    /**
     * How a group consumes a topic.
     *
     * @param mode the request mode as sent by the client, PULL or POP
     * @param sharedCount the number of other members that a member shares its queues with
     */
    public record Mode(String topic, String group, String mode, int sharedCount) {}

    public record Query(String topic, String group, String clientId, String strategy, boolean isBroadcasting) {}

    public static Query query(ByteBuf body) {
        Builder builder = Builder.read(body);
        if (builder.topic.isEmpty() || builder.group.isEmpty()) {
            throw new BodyFormatException("topic and consumerGroup: '" + builder.topic + "' and '" + builder.group
                    + "' (expected: a topic and a group)");
        }
        return new Query(builder.topic, builder.group, builder.clientId, builder.strategy, builder.isBroadcasting);
    }

    public static Mode mode(ByteBuf body) {
        Builder builder = Builder.read(body);
        return new Mode(builder.topic, builder.group, builder.mode, builder.sharedCount);
    }

    private static final class Builder {
        private String topic = "";
        private String group = "";
        private String clientId = "";
        private String strategy = "";
        private String mode = "";
        private int sharedCount;
        private boolean isBroadcasting;

        static Builder read(ByteBuf body) {
            Builder builder = new Builder();
            JsonStreams.readObject(body, builder::field);
            return builder;
        }

        void field(String name, JsonParser value) throws IOException {
            switch (name) {
                case "topic" -> topic = value.getText();
                case "consumerGroup" -> group = value.getText();
                case "clientId" -> clientId = value.getText();
                case "strategyName" -> strategy = value.getText();
                case "messageModel" -> isBroadcasting = value.getText().equals("BROADCASTING");
                case "mode" -> mode = value.getText();
                case "popShareQueueNum" -> sharedCount = value.getIntValue();
                default -> {}
            }
        }
    }
}
