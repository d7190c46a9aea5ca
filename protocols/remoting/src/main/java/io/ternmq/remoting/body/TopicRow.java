package io.ternmq.remoting.body;

import com.fasterxml.jackson.core.JsonParser;
import io.netty.buffer.ByteBuf;
import io.ternmq.admin.TopicAdmin;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * A topic's settings in RocketMQ's format.
 *
 * @param ordered whether the topic is declared as ordered
 * @param attributes the attributes; in a request, a '+' prefix sets one and '-' removes it
 */
public record TopicRow(
        String name, int readQueues, int writeQueues, int permission, boolean ordered, Map<String, String> attributes) {
    private static final int QUEUES_DEFAULT = 16;
    private static final int PERMISSION_DEFAULT = 6;

    public static JsonBody of(TopicAdmin.Settings topic) {
        return JsonObjectBody.of("attributes", topic.attributes())
                .with("order", topic.ordered())
                .with("perm", topic.permission())
                .with("readQueueNums", topic.readQueues())
                .with("topicFilterType", "SINGLE_TAG")
                .with("topicName", topic.name())
                .with("topicSysFlag", 0)
                .with("writeQueueNums", topic.writeQueues());
    }

    public static List<TopicRow> parseList(ByteBuf body) {
        return JsonStreams.readList(body, "topicConfigList", TopicRow::parse);
    }

    private static TopicRow parse(JsonParser json) throws IOException {
        Builder builder = new Builder();
        JsonStreams.readFields(json, builder::field);
        return builder.toRow();
    }

    private static final class Builder {
        private String name = "";
        private int readQueues = QUEUES_DEFAULT;
        private int writeQueues = QUEUES_DEFAULT;
        private int permission = PERMISSION_DEFAULT;
        private boolean ordered;
        private Map<String, String> attributes = Map.of();

        void field(String field, JsonParser value) throws IOException {
            switch (field) {
                case "topicName" -> name = value.getText();
                case "readQueueNums" -> readQueues = value.getValueAsInt();
                case "writeQueueNums" -> writeQueues = value.getValueAsInt();
                case "perm" -> permission = value.getValueAsInt();
                case "order" -> ordered = value.getValueAsBoolean();
                case "attributes" -> attributes = JsonStreams.readStringMap(value);
                default -> {}
            }
        }

        TopicRow toRow() {
            return new TopicRow(name, readQueues, writeQueues, permission, ordered, attributes);
        }
    }
}
