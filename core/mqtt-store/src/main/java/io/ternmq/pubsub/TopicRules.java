package io.ternmq.pubsub;

import io.ternmq.node.messaging.MqttRecords;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.mqtt.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of {@link TopicMapping}.
 *
 * @param rules the mapping rules; the first match wins
 * @param topicsMax once this many topics exist, no more topics are auto-created for new first levels of MQTT topic
 *     names
 */
public record TopicRules(List<MappingRule> rules, int topicsMax) {
    public static final TopicRules DEFAULT = new TopicRules(List.of(), 5_000);

    public static final int RULES_MAX = 100;

    public TopicRules {
        rules = List.copyOf(rules);
    }

    /** Stores the MQTT topics that match the filter in one broker topic. */
    public record MappingRule(TopicFilter filter, String topic) {
        /** Parses {@code FILTER=TOPIC}. Returns null if the text is invalid or names an internal topic. */
        public static @Nullable MappingRule parse(String text) {
            int equals = text.lastIndexOf('=');
            String filter = text.substring(0, Math.max(0, equals)).strip();
            String name = text.substring(equals + 1).strip();
            String topic = TopicName.encode(name);
            boolean isValid = TopicFilter.validate(filter) == null
                    && filter.charAt(0) != TopicFilter.SYSTEM_PREFIX
                    && TopicName.validate(name) == null
                    && name.indexOf(TopicName.SEPARATOR) < 0
                    && topic.length() <= TopicName.CREATED_CHARS_MAX
                    && MqttRecords.isForApplications(topic);
            return isValid ? new MappingRule(TopicFilter.of(filter), topic) : null;
        }

        @Override
        public String toString() {
            return filter + "=" + TopicName.of(topic, null);
        }
    }

    /** Parses comma-separated rules. Returns empty if one is invalid or there are too many. */
    public static Optional<List<MappingRule>> parse(String text) {
        List<MappingRule> rules = new ArrayList<>();
        for (String part : text.isBlank() ? new String[0] : text.split(",", -1)) {
            MappingRule rule = MappingRule.parse(part);
            if (rule == null || rules.size() == RULES_MAX) {
                return Optional.empty();
            }
            rules.add(rule);
        }
        return Optional.of(rules);
    }
}
