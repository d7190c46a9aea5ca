package io.ternmq.broker.admin;

import java.util.Map;

/**
 * A topic.
 *
 * @param partitions the number of readable partitions
 * @param messages the number of retained messages
 * @param bytes their approximate size in the log
 * @param sentPerSecond the send rate over the last minute
 * @param groups the number of groups that consume or have consumed it
 * @param waiting the lag summed over all groups
 * @param type the only message type that it accepts, or "any"
 * @param compacted whether the newest message of each key is retained
 * @param attributes its settings by name
 */
public record TopicView(
        String name,
        Topics.Purpose purpose,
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
        Map<String, String> attributes) {}
