package io.ternmq.shard.timer;

import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.PropertyNames;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Interprets RocketMQ's timer properties. */
public final class TimerRule {
    /** The maximum delay: ten years. */
    public static final long DELAY_MS_MAX = TimeUnit.DAYS.toMillis(3_653);

    public static final long NOT_TIMED = Long.MIN_VALUE;

    private TimerRule() {}

    /**
     * Reads a message's requested delivery time. A delay in seconds takes precedence over one in milliseconds, and
     * both over a timestamp. A message already delivered by a timer is not timed again.
     *
     * @param property returns the value for a name, or null
     * @param nowMs the shard time
     * @param timeAt converts wall-clock time to shard time
     * @return the due time in shard time, at most {@code nowMs} if already due; or {@link #NOT_TIMED}
     * @throws MalformedMessageException if the property is not a number or is too far ahead
     */
    public static long dueMs(Function<String, @Nullable String> property, long nowMs, LongUnaryOperator timeAt) {
        if (property.apply(PropertyNames.TIMER_OUT_MS) != null) {
            return NOT_TIMED;
        }
        String seconds = property.apply(PropertyNames.TIMER_DELAY_SECONDS);
        if (seconds != null) {
            long secondsMax = TimeUnit.MILLISECONDS.toSeconds(DELAY_MS_MAX);
            return nowMs + TimeUnit.SECONDS.toMillis(number(PropertyNames.TIMER_DELAY_SECONDS, seconds, secondsMax));
        }
        String millis = property.apply(PropertyNames.TIMER_DELAY_MS);
        if (millis != null) {
            return nowMs + number(PropertyNames.TIMER_DELAY_MS, millis, DELAY_MS_MAX);
        }
        String timestamp = property.apply(PropertyNames.TIMER_DELIVER_MS);
        return timestamp == null
                ? NOT_TIMED
                : timeAt.applyAsLong(number(PropertyNames.TIMER_DELIVER_MS, timestamp, nowMs + DELAY_MS_MAX));
    }

    /** Returns the parsed value, or 0 if it is negative and so already due. */
    private static long number(String name, String text, long max) {
        long value;
        try {
            value = Long.parseLong(text.strip());
        } catch (NumberFormatException e) {
            throw new MalformedMessageException(name, "'" + text + "'", "a whole number");
        }
        if (value > max) {
            throw new MalformedMessageException(name, value, "at most " + max + ": ten years from now");
        }
        return Math.max(0, value);
    }

    public static void addDestination(Map<String, String> properties, String topic, int queueId, long dueMs) {
        properties.put(PropertyNames.TIMER_OUT_MS, Long.toString(dueMs));
        properties.put(PropertyNames.REAL_TOPIC, topic);
        properties.put(PropertyNames.REAL_QUEUE_ID, Integer.toString(queueId));
    }

    /** Removes the timer properties, because a delay level takes precedence. */
    public static void removeTimerProperties(Map<String, String> properties) {
        properties.remove(PropertyNames.TIMER_DELAY_SECONDS);
        properties.remove(PropertyNames.TIMER_DELAY_MS);
        properties.remove(PropertyNames.TIMER_DELIVER_MS);
    }
}
