package io.ternmq.client.member;

import com.fasterxml.jackson.core.JsonGenerator;
import io.ternmq.Filter;
import io.ternmq.StartAt;
import io.ternmq.client.json.JsonText;
import io.ternmq.client.message.ExactTagFilter;
import io.ternmq.engine.FilterTags;
import io.ternmq.engine.MemberOptions;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The body of a client's heartbeat.
 *
 * @param consumers the subscriptions of its consumer groups
 * @param version the subscription version, which increases on each change
 */
record HeartbeatBody(
        String clientId, Collection<String> producerGroups, Collection<MemberOptions> consumers, long version) {

    byte[] toBytes() {
        return JsonText.of(this::write);
    }

    /** Returns the body of the request that validates a filter before a member starts. */
    byte[] subscription(String group, String topic, Filter filter) {
        return JsonText.of(json -> {
            json.writeStartObject();
            json.writeStringField("clientId", clientId);
            json.writeStringField("group", group);
            json.writeFieldName("subscriptionData");
            writeSubscription(json, topic, filter);
            json.writeEndObject();
        });
    }

    /**
     * Returns the consumer running info for admin tools. These tools compare the subscribed topics of a group's
     * members, so the group's retry topic is listed too, as RocketMQ's clients do.
     */
    byte[] running(long sinceMs, String threads) {
        return JsonText.of(json -> {
            json.writeStartObject();
            json.writeObjectFieldStart("properties");
            json.writeStringField("PROP_CONSUME_TYPE", "CONSUME_PASSIVELY");
            json.writeStringField("PROP_CONSUMER_START_TIMESTAMP", Long.toString(sinceMs));
            for (MemberOptions consumer : consumers) {
                for (Map.Entry<String, String> setting : consumer.settings().entrySet()) {
                    json.writeStringField(setting.getKey(), setting.getValue());
                }
            }
            json.writeEndObject();
            json.writeArrayFieldStart("subscriptionSet");
            for (MemberOptions consumer : consumers) {
                for (Map.Entry<String, Filter> topic : consumer.topics().entrySet()) {
                    writeSubscription(json, topic.getKey(), topic.getValue());
                }
                if (consumer.mode() != MemberOptions.Mode.BROADCAST) {
                    writeSubscription(json, SubscriptionNames.RETRY_PREFIX + consumer.group(), Filter.all());
                }
            }
            json.writeEndArray();
            json.writeStringField("jstack", threads);
            json.writeEndObject();
        });
    }

    private void write(JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeStringField("clientID", clientId);
        json.writeArrayFieldStart("consumerDataSet");
        for (MemberOptions consumer : onePerGroup()) {
            writeConsumer(json, consumer);
        }
        json.writeEndArray();
        json.writeNumberField("heartbeatFingerprint", 0);
        json.writeArrayFieldStart("producerDataSet");
        for (String group : producerGroups) {
            json.writeStartObject();
            json.writeStringField("groupName", group);
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeBooleanField("withoutSub", false);
        json.writeEndObject();
    }

    /**
     * Merges the subscriptions into one entry per group. A broker keeps one subscription set per client and group, so
     * a second entry for a group would replace the first.
     */
    private Collection<MemberOptions> onePerGroup() {
        Map<String, MemberOptions> byGroup = new LinkedHashMap<>();
        consumers.forEach(consumer -> byGroup.merge(consumer.group(), consumer, HeartbeatBody::union));
        return byGroup.values();
    }

    private static MemberOptions union(MemberOptions first, MemberOptions last) {
        Map<String, Filter> topics = new LinkedHashMap<>(first.topics());
        topics.putAll(last.topics());
        return new MemberOptions(last.group(), last.mode(), topics, last.ordering(), last.lane(), last.start());
    }

    private void writeConsumer(JsonGenerator json, MemberOptions options) throws IOException {
        json.writeStartObject();
        json.writeStringField(
                "consumeFromWhere",
                options.start() == StartAt.EARLIEST ? "CONSUME_FROM_FIRST_OFFSET" : "CONSUME_FROM_LAST_OFFSET");
        json.writeStringField(
                "consumeType", options.mode() == MemberOptions.Mode.LEASED ? "CONSUME_POP" : "CONSUME_PASSIVELY");
        json.writeStringField("groupName", options.group());
        json.writeStringField(
                "messageModel", options.mode() == MemberOptions.Mode.BROADCAST ? "BROADCASTING" : "CLUSTERING");
        json.writeArrayFieldStart("subscriptionDataSet");
        for (Map.Entry<String, Filter> topic : options.topics().entrySet()) {
            writeSubscription(json, topic.getKey(), topic.getValue());
        }
        json.writeEndArray();
        json.writeBooleanField("unitMode", false);
        json.writeEndObject();
    }

    private void writeSubscription(JsonGenerator json, String topic, Filter filter) throws IOException {
        List<String> tags = FilterTags.of(filter);
        json.writeStartObject();
        json.writeBooleanField("classFilterMode", false);
        json.writeArrayFieldStart("codeSet");
        for (String tag : tags) {
            json.writeNumber(tag.hashCode());
        }
        json.writeEndArray();
        json.writeStringField("expressionType", ExactTagFilter.language(filter));
        json.writeStringField("subString", filter.expression());
        json.writeNumberField("subVersion", version);
        json.writeArrayFieldStart("tagsSet");
        for (String tag : tags) {
            json.writeString(tag);
        }
        json.writeEndArray();
        json.writeStringField("topic", topic);
        json.writeEndObject();
    }
}
