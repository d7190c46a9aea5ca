package io.ternmq.admin;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One shard's sample of the metrics that rules evaluate.
 *
 * @param shard the broker name
 * @param lags by group, only for groups that have lag; null if unknown
 * @param deadLetters the cumulative count by group
 * @param sent message counts by topic
 * @param disk the usage of the data disk
 * @param damage the number of corrupt ranges in the log
 * @param recentDeadLetters by group, the retained ones that count as new; null if unknown
 */
public record Reading(
        String shard,
        @Nullable Map<String, GroupLag> lags,
        Map<String, Long> deadLetters,
        Map<String, Sent> sent,
        State disk,
        State damage,
        @Nullable Map<String, Long> recentDeadLetters) {
    /** For this long, a dead letter counts as new. */
    public static final long DEAD_LETTER_WINDOW_MS = 15 * 60_000;

    /** For a sample without recent dead letters. */
    public Reading(
            String shard,
            @Nullable Map<String, GroupLag> lags,
            Map<String, Long> deadLetters,
            Map<String, Sent> sent,
            State disk,
            State damage) {
        this(shard, lags, deadLetters, sent, disk, damage, null);
    }

    /**
     * @param waitingMs the age of the oldest message
     * @param topic the topic of that message
     * @param retentionPercent the percentage of the retention limit used up by the message that will expire first
     * @param expiringTopic the topic of that message; null if there is none
     * @param members the number of connected consumers
     */
    public record GroupLag(
            long messages,
            long waitingMs,
            @Name String topic,
            int members,
            int retentionPercent,
            @Name @Nullable String expiringTopic) {

        public GroupLag merge(GroupLag other) {
            return new GroupLag(
                    messages + other.messages,
                    Math.max(waitingMs, other.waitingMs),
                    waitingMs >= other.waitingMs ? topic : other.topic,
                    Math.max(members, other.members),
                    Math.max(retentionPercent, other.retentionPercent),
                    retentionPercent >= other.retentionPercent ? expiringTopic : other.expiringTopic);
        }
    }

    /** The number of messages sent to a topic in the last minute, hour and day. */
    public record Sent(long minute, long hour, long day) {
        public Sent merge(Sent other) {
            return new Sent(minute + other.minute, hour + other.hour, day + other.day);
        }
    }

    /**
     * @param value the number that an alert rule compares with its threshold; {@code Long.MAX_VALUE} if the monitored
     *     component has failed
     */
    public record State(long value, String text) {}

    public Reading asUnreachable() {
        return new Reading(shard, lags, deadLetters, sent, disk, new State(Long.MAX_VALUE, "the shard is unreachable"));
    }

    /** Returns an empty sample for a shard that has never responded. */
    public static Reading unknown(String shard) {
        State healthy = new State(0, "");
        return new Reading(shard, Map.of(), Map.of(), Map.of(), healthy, healthy);
    }
}
