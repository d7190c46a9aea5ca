package io.ternmq.shard.retention;

import java.util.function.Predicate;

/**
 * Messages that the server's retention time must not delete yet, because MQTT sessions have them queued. Size limits and
 * a topic's own retention still apply.
 *
 * @param sinceMs the store time from which messages are held
 * @param topics tests a topic's name; thread-safe
 */
public record HeldTopics(long sinceMs, Predicate<String> topics) {
    public static final HeldTopics NONE = new HeldTopics(Long.MAX_VALUE, topic -> false);

    /** The source of the holds has not responded yet. Retention and compaction wait for it. */
    public static final HeldTopics UNKNOWN = new HeldTopics(Long.MIN_VALUE, topic -> true);

    boolean isKnown() {
        return sinceMs != UNKNOWN.sinceMs;
    }

    boolean holds(String topic, long storedMs) {
        return storedMs >= sinceMs && topics.test(topic);
    }
}
