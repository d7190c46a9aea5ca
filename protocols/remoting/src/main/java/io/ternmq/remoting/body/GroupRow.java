package io.ternmq.remoting.body;

import com.fasterxml.jackson.core.JsonParser;
import io.netty.buffer.ByteBuf;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupAdmin.Backoff;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group's settings in RocketMQ's format.
 *
 * @param consumeEnabled whether members receive messages
 * @param broadcastEnabled whether members may use broadcasting mode
 * @param ordered whether the group is declared as an ordered consumer
 * @param retryMax the maximum number of retries of a failed message
 * @param notifyMembers whether members are notified of membership changes
 * @param attributes the attributes; in a request, a '+' prefix sets one and '-' removes it
 * @param retryPolicy the retry backoff; null if the client does not support retry policies
 */
public record GroupRow(
        String name,
        boolean consumeEnabled,
        boolean broadcastEnabled,
        boolean ordered,
        int retryQueues,
        int retryMax,
        boolean notifyMembers,
        Map<String, String> attributes,
        @Nullable Backoff retryPolicy) {
    private static final int RETRY_MAX_DEFAULT = 16;

    public static JsonBody of(GroupAdmin.Settings group) {
        return JsonObjectBody.of("attributes", group.attributes())
                .with("brokerId", 0)
                .with("consumeBroadcastEnable", group.broadcastEnabled())
                .with("consumeEnable", group.consumeEnabled())
                .with("consumeFromMinEnable", true)
                .with("consumeMessageOrderly", group.ordered())
                .with("consumeTimeoutMinute", 15)
                .with("groupName", group.name())
                .with("groupRetryPolicy", RetryPolicyJson.of(group.retryDelays()))
                .with("groupSysFlag", 0)
                .with("notifyConsumerIdsChangedEnable", group.notifyMembers())
                .with("retryMaxTimes", group.retriesMax())
                .with("retryQueueNums", group.retryQueues())
                .with("whichBrokerWhenConsumeSlowly", 1);
    }

    public static GroupRow parse(ByteBuf body) {
        Builder builder = new Builder();
        JsonStreams.readObject(body, builder::field);
        return builder.toRow();
    }

    public static List<GroupRow> parseList(ByteBuf body) {
        return JsonStreams.readList(body, "groupConfigList", GroupRow::parse);
    }

    private static GroupRow parse(JsonParser json) throws IOException {
        Builder builder = new Builder();
        JsonStreams.readFields(json, builder::field);
        return builder.toRow();
    }

    private static final class Builder {
        private String name = "";
        private boolean consumeEnabled = true;
        private boolean broadcastEnabled = true;
        private boolean ordered;
        private int retryQueues = 1;
        private int retryMax = RETRY_MAX_DEFAULT;
        private boolean notifyMembers = true;
        private Map<String, String> attributes = Map.of();
        private @Nullable Backoff retryPolicy;

        void field(String field, JsonParser value) throws IOException {
            switch (field) {
                case "groupName" -> name = value.getText();
                case "consumeEnable" -> consumeEnabled = value.getValueAsBoolean();
                case "consumeBroadcastEnable" -> broadcastEnabled = value.getValueAsBoolean();
                case "consumeMessageOrderly" -> ordered = value.getValueAsBoolean();
                case "retryQueueNums" -> retryQueues = value.getValueAsInt();
                case "retryMaxTimes" -> retryMax = value.getValueAsInt();
                case "notifyConsumerIdsChangedEnable" -> notifyMembers = value.getValueAsBoolean();
                case "groupRetryPolicy" -> retryPolicy = RetryPolicyJson.parse(value);
                case "attributes" -> attributes = JsonStreams.readStringMap(value);
                default -> {}
            }
        }

        GroupRow toRow() {
            return new GroupRow(
                    name,
                    consumeEnabled,
                    broadcastEnabled,
                    ordered,
                    retryQueues,
                    retryMax,
                    notifyMembers,
                    attributes,
                    retryPolicy);
        }
    }
}
