package io.ternmq.remoting.body;

import com.fasterxml.jackson.core.JsonParser;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The body of a request to lock or unlock queues. */
public record LockBody(String group, String clientId, List<QueueName> queues) {
    private static final int CLIENT_ID_CHARS_MAX = 255;

    public static LockBody parse(ByteBuf body) {
        Builder builder = new Builder();
        JsonStreams.readObject(body, builder::field);
        if (builder.group.isEmpty() || builder.clientId.isEmpty()) {
            throw new BodyFormatException("consumerGroup and clientId: '" + builder.group + "' and '" + builder.clientId
                    + "' (expected: a group and a client's id)");
        }
        if (builder.clientId.length() > CLIENT_ID_CHARS_MAX) {
            throw new BodyFormatException("clientId: " + builder.clientId.length() + " characters (expected: "
                    + CLIENT_ID_CHARS_MAX + " at most)");
        }
        return new LockBody(builder.group, builder.clientId, builder.queues);
    }

    private static final class Builder {
        private String group = "";
        private String clientId = "";
        private List<QueueName> queues = new ArrayList<>();

        void field(String name, JsonParser value) throws IOException {
            switch (name) {
                case "consumerGroup" -> group = value.getText();
                case "clientId" -> clientId = value.getText();
                case "mqSet" -> queues = JsonStreams.readArray(value, Builder::queue);
                default -> {}
            }
        }

        private static QueueName queue(JsonParser json) throws IOException {
            String[] names = {"", ""};
            int[] queueId = {0};
            JsonStreams.readFields(json, (name, value) -> {
                switch (name) {
                    case "topic" -> names[0] = value.getText();
                    case "brokerName" -> names[1] = value.getText();
                    case "queueId" -> queueId[0] = value.getIntValue();
                    default -> {}
                }
            });
            return new QueueName(names[0], names[1], queueId[0]);
        }
    }
}
