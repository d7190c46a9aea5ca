package io.ternmq.shard.legacy;

import io.ternmq.protocol.attribute.TopicSetting;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.record.TopicPut;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Version 0.1 compacts only messages older than the server's retention time. Its topics keep that as their minimum lag. */
public final class CompactionLags {
    private CompactionLags() {}

    /** Call in the command that raises the feature level, because the log cleaner may run directly after it. */
    public static void preserve(Decision decision) {
        List<Topic> changed = new ArrayList<>();
        decision.state().topics().forEach(topic -> {
            if (topic.isCleaned(FeatureLevel.V0_2)) {
                Map<String, String> attributes = new HashMap<>(topic.config().attributes());
                attributes.put(TopicSetting.MIN_COMPACTION_LAG_MS.key(), Long.toString(decision.defaultRetentionMs()));
                changed.add(new Topic(
                        topic.config().withAttributes(attributes),
                        topic.reservedQueueNos(),
                        topic.part(),
                        topic.isTranslated()));
            }
        });
        changed.forEach(topic -> decision.append(TopicPut.of(topic)));
    }
}
