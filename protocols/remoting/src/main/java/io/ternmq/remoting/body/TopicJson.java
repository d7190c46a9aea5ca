package io.ternmq.remoting.body;

import com.fasterxml.jackson.core.JsonParser;
import io.netty.buffer.ByteBuf;
import io.ternmq.admin.TopicAdmin;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** A topic's settings in RocketMQ's JSON. In a request, a '+' prefix sets an attribute and '-' removes it. */
public final class TopicJson {

    private static final int QUEUES_DEFAULT = 16;
    private static final int PERMISSION_DEFAULT = 6;

    private TopicJson() {}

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

    public static List<TopicAdmin.Settings> parseList(ByteBuf body) {
        return JsonStreams.readList(body, "topicConfigList", TopicJson::parse);
    }

    private static TopicAdmin.Settings parse(JsonParser json) throws IOException {
        Builder builder = new Builder();
        JsonStreams.readFields(json, builder::field);
        return builder.toSettings();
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

        TopicAdmin.Settings toSettings() {
            return new TopicAdmin.Settings(name, readQueues, writeQueues, permission, ordered, attributes);
        }
    }
}
