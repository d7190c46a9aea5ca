package io.ternmq.shard.retention;

import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.command.Decision;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The end of a retry topic's queue that its group has yet to consume. The group has committed the offsets of the
 * originals, so these copies must last as long as the originals would have.
 *
 * @param offset the first of them
 * @param timeMs the longest retention time of the group's topics
 */
record UnconsumedRetries(long offset, long timeMs) {
    /** Returns them by queue number, for the groups that consume a topic with a retention time of its own. */
    static Map<Integer, UnconsumedRetries> find(Decision decision, Map<String, TopicTally> topics) {
        Map<String, Long> timesMs = new HashMap<>();
        decision.progress().forEach((group, name) -> {
            TopicTally topic = topics.get(name);
            if (topic != null
                    && topic.retention().timeMs() != TopicRetention.DEFAULT
                    && topics.containsKey(Names.retryTopic(group))) {
                timesMs.merge(group, topic.retention().timeMs(), Math::max);
            }
        });
        Map<Integer, UnconsumedRetries> byQueueNo = new HashMap<>();
        timesMs.forEach((group, timeMs) -> {
            var retries =
                    Objects.requireNonNull(topics.get(Names.retryTopic(group))).topic();
            for (int queueId = 0; queueId < retries.queueCount(); queueId++) {
                long committed = decision.progress().get(group, retries.name(), queueId);
                byQueueNo.put(retries.queueNo(queueId), new UnconsumedRetries(Math.max(0, committed), timeMs));
            }
        });
        return byQueueNo;
    }
}
