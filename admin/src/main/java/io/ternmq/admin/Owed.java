package io.ternmq.admin;

/**
 * What a group is owed in one topic. Its retries belong to its retry topic, and its dead letters to its dead-letter
 * topic.
 *
 * @param unread the messages that wait for their delivery
 * @param leased those that were delivered but not acknowledged, including those that are retried in their own topic
 * @param retrying the retries that are not due yet, and so have not reached the retry topic
 * @param dead the dead letters that are not resolved
 * @param bytes the estimated size of the unread, leased and dead messages
 * @param ageMs the age of the oldest of them; 0 if there is none
 * @param retentionPercent the highest percentage of its retention that an unread or leased message has used up
 */
public record Owed(
        @Name(Name.Of.GROUP) String group,
        @Name String topic,
        long unread,
        long leased,
        long retrying,
        long dead,
        long bytes,
        long ageMs,
        int retentionPercent) {
    private static final String RETRY_PREFIX = "%RETRY%";

    public static Owed nothing(String group, String topic) {
        return new Owed(group, topic, 0, 0, 0, 0, 0, 0, 0);
    }

    public static Owed retrying(String group, long count) {
        return new Owed(group, retryTopic(group), 0, 0, count, 0, 0, 0, 0);
    }

    public static String retryTopic(String group) {
        return RETRY_PREFIX + group;
    }

    /** Returns the messages that the group could have handled by now. */
    public long lag() {
        return unread + leased;
    }

    /** Returns the messages that the group would never handle if it were deleted. Its dead letters would stay. */
    public long unconsumed() {
        return lag() + retrying;
    }

    public boolean hasMessages() {
        return unconsumed() + dead > 0;
    }

    public boolean inRetryTopic() {
        return topic.startsWith(RETRY_PREFIX);
    }

    /** Adds another partition or shard. */
    public Owed merge(Owed other) {
        return new Owed(
                group,
                topic,
                unread + other.unread,
                leased + other.leased,
                retrying + other.retrying,
                dead + other.dead,
                bytes + other.bytes,
                Math.max(ageMs, other.ageMs),
                Math.max(retentionPercent, other.retentionPercent));
    }
}
