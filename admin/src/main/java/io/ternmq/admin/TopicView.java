package io.ternmq.admin;

import java.util.Map;
import java.util.TreeMap;

/**
 * A topic.
 *
 * @param partitions the number of partitions in each shard, without removed ones that are still readable
 * @param messages the number of retained messages
 * @param bytes their approximate size in the log
 * @param sentPerSecond the send rate over the last minute
 * @param groups the number of groups that consume or have consumed it
 * @param waiting the lag summed over all groups
 * @param type the only message type that it accepts, or "any"
 * @param compacted whether the newest message of each key is retained
 * @param totalPartitions the number of partitions in all shards together, without removed ones; 0 from a server of
 *     version 0.1
 */
public record TopicView(
        @Name String name,
        TopicAdmin.Purpose purpose,
        int partitions,
        long messages,
        long bytes,
        double sentPerSecond,
        long sentLastHour,
        int groups,
        long waiting,
        String type,
        boolean compacted,
        boolean readable,
        boolean writable,
        Map<String, String> attributes,
        int totalPartitions)
        implements Audited.Result {

    /** For a queue with one shard. */
    public TopicView(
            String name,
            TopicAdmin.Purpose purpose,
            int partitions,
            long messages,
            long bytes,
            double sentPerSecond,
            long sentLastHour,
            int groups,
            long waiting,
            String type,
            boolean compacted,
            boolean readable,
            boolean writable,
            Map<String, String> attributes) {
        this(
                name,
                purpose,
                partitions,
                messages,
                bytes,
                sentPerSecond,
                sentLastHour,
                groups,
                waiting,
                type,
                compacted,
                readable,
                writable,
                attributes,
                partitions);
    }

    public TopicView merge(TopicView other) {
        return new TopicView(
                name,
                purpose,
                partitions == 0 ? other.partitions : partitions,
                messages + other.messages,
                bytes + other.bytes,
                sentPerSecond + other.sentPerSecond,
                sentLastHour + other.sentLastHour,
                Math.max(groups, other.groups),
                waiting + other.waiting,
                type,
                compacted,
                readable,
                writable,
                attributes,
                totalPartitions == 0 ? other.totalPartitions : totalPartitions);
    }

    @Override
    public Map<String, String> auditDetails() {
        return new TreeMap<>(Map.of(
                "messages", Long.toString(messages),
                "partitions", Integer.toString(totalPartitions),
                "attributes", new TreeMap<>(attributes).toString()));
    }
}
