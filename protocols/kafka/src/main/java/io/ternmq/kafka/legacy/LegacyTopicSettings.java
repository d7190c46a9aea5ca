package io.ternmq.kafka.legacy;

import io.ternmq.protocol.attribute.CleanupPolicy;
import io.ternmq.protocol.attribute.SendRules;
import io.ternmq.protocol.attribute.TopicSetting;
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reduces Kafka's topic settings to the attributes that version 0.1 knows. As in that version, a setting is ignored if
 * no record is lost or changed without it.
 *
 * @param ignored the settings that are not stored, each with the reason
 */
public record LegacyTopicSettings(Map<String, String> attributes, List<String> ignored) {
    /** The settings whose defaults hold in that version too. */
    public static final List<TopicSetting> LISTED =
            List.of(TopicSetting.RETENTION_BYTES, TopicSetting.MESSAGE_TIMESTAMP_TYPE);

    private static final String UNTIL = " (not stored before 'tern upgrade finalize')";

    /**
     * @param wanted the attributes that the newest feature level would store
     * @param current the topic's attributes
     * @param uncompactedMs how long the server keeps a record before compaction may remove it
     * @throws io.ternmq.protocol.request.RejectedException if a setting cannot be ignored
     */
    public static LegacyTopicSettings of(
            Map<String, String> wanted, Map<String, String> current, FeatureLevel level, long uncompactedMs) {
        Map<String, String> attributes = new TreeMap<>(wanted);
        List<String> ignored = new ArrayList<>();
        CleanupPolicy policy = CleanupPolicy.of(wanted);
        if (policy == CleanupPolicy.COMPACTION_AND_DELETE) {
            attributes.put(TopicSetting.CLEANUP_POLICY.key(), CleanupPolicy.DELETE.name());
            ignored.add("compact in " + TopicSetting.CLEANUP_POLICY.key() + UNTIL);
        }
        if (CleanupPolicy.of(current).compacts()
                && policy.deletes()
                && !wanted.containsKey(TopicSetting.RETENTION_TIME.key())) {
            level.require(
                    Feature.KAFKA_TOPIC_SETTINGS, "adding the policy delete without retention.ms in the same request");
        }
        for (TopicSetting setting : TopicSetting.in(TopicSetting.Scope.KAFKA)) {
            String value = attributes.remove(setting.key());
            if (value != null && isEssential(setting, wanted, uncompactedMs)) {
                level.require(Feature.KAFKA_TOPIC_SETTINGS, setting.key() + ": " + value);
            }
            boolean isRetention = setting == TopicSetting.RETENTION_MS || setting == TopicSetting.RETENTION_BYTES;
            if (value != null && !(isRetention && policy.deletes())) {
                ignored.add(setting.key() + UNTIL);
            }
        }
        return new LegacyTopicSettings(attributes, ignored);
    }

    private static boolean isEssential(TopicSetting setting, Map<String, String> wanted, long uncompactedMs) {
        return switch (setting) {
            case DELETE_RETENTION_MS, MIN_COMPACTION_LAG_MS -> setting.number(wanted) > uncompactedMs;
            case MESSAGE_TIMESTAMP_TYPE -> SendRules.of(wanted).usesAppendTime();
            default -> false;
        };
    }
}
