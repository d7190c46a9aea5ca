package io.ternmq.shard.legacy;

import io.ternmq.protocol.attribute.TopicSetting;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.record.TopicPut;
import io.ternmq.shard.state.ShardState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Version 0.1 compacted only messages older than the server's retention time. Its topics keep that time as
 * their minimum lag.
 */
public final class CompactionLags {
    /** The added attribute, and the record's row in its entry. */
    private static final int LAG_BYTES = 128;

    private CompactionLags() {}

    /** Returns a generous estimate of what {@link #preserve} writes. */
    public static long bytes(ShardState state) {
        long[] bytes = {0};
        state.topics()
                .forEach(topic ->
                        bytes[0] += topic.isCleaned() ? TopicPut.of(topic).encodedBytes() + LAG_BYTES : 0);
        return bytes[0];
    }

    /** Call in the command that raises the feature level, because the log cleaner may run directly after it. */
    public static void preserve(Decision decision) {
        List<Topic> changed = new ArrayList<>();
        decision.state().topics().forEach(topic -> {
            if (topic.isCleaned()) {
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
