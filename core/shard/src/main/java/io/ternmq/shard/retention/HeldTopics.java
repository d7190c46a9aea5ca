package io.ternmq.shard.retention;

import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Messages that MQTT sessions have queued. Only a limit on their topic, or on the log's size, deletes them.
 *
 * @param sinceMs the earliest store time from which messages are held
 * @param sinceMsOfTopic returns that time for one topic, or {@link Long#MAX_VALUE} if it is not held; thread-safe
 * @param clientIdOfTopic returns the session that holds a topic's oldest message, or null if unknown; thread-safe
 * @param hasSessions whether there are persistent sessions, which may have queued messages that are not held yet
 */
public record HeldTopics(
        long sinceMs,
        ToLongFunction<String> sinceMsOfTopic,
        Function<String, @Nullable String> clientIdOfTopic,
        boolean hasSessions) {
    public static final HeldTopics NONE = new HeldTopics(Long.MAX_VALUE, topic -> Long.MAX_VALUE, topic -> null, false);

    /** The source of the holds has not responded yet. Retention and compaction wait for it. */
    public static final HeldTopics UNKNOWN =
            new HeldTopics(Long.MIN_VALUE, topic -> Long.MIN_VALUE, topic -> null, true);

    /** Covers the time between storing a message and holding it for a session. */
    static final long MARGIN_MS = 60_000;

    boolean isKnown() {
        return sinceMs != UNKNOWN.sinceMs;
    }

    /** Returns the store time from which the topic's messages are held, or {@link Long#MAX_VALUE}. */
    long sinceMs(String topic) {
        return Math.max(sinceMs, sinceMsOfTopic.applyAsLong(topic));
    }
}
