package io.ternmq;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The settings of a consumer group.
 *
 * @param enabled whether its members may consume
 * @param ordered whether HTTP and gRPC consumers receive in order; consumers of this API use
 *     {@link ConsumerBuilder#ordered}
 * @param attempts the total number of attempts before a message is dead-lettered, unless the consumer's {@link Retry}
 *     sets a number
 * @param retryDelays the back-off before the second attempt, the third and so on. The last delay repeats. Empty selects
 *     the delays of {@link Retry#classic}. Consumers of this API use their own {@link Retry} instead
 * @param attributes further settings by name
 */
public record GroupSettings(
        boolean enabled, boolean ordered, int attempts, List<Duration> retryDelays, Map<String, String> attributes) {

    /** Validates the number of attempts and copies the collections. */
    public GroupSettings {
        if (attempts < 1) {
            throw new IllegalArgumentException("attempts: " + attempts + " (expected: 1 or more)");
        }
        retryDelays = List.copyOf(retryDelays);
        attributes = Map.copyOf(attributes);
    }

    /**
     * Pauses or resumes the group in all processes.
     *
     * @param isEnabled false to deliver nothing to the group
     * @return a modified copy
     */
    public GroupSettings enabled(boolean isEnabled) {
        return new GroupSettings(isEnabled, ordered, attempts, retryDelays, attributes);
    }

    /**
     * Sets whether HTTP and gRPC consumers receive in order.
     *
     * @param isOrdered true for one message of an ordering group at a time
     * @return a modified copy
     */
    public GroupSettings ordered(boolean isOrdered) {
        return new GroupSettings(enabled, isOrdered, attempts, retryDelays, attributes);
    }

    /**
     * Sets the total number of attempts.
     *
     * @param count 1 or more
     * @return a modified copy
     */
    public GroupSettings attempts(int count) {
        return new GroupSettings(enabled, ordered, count, retryDelays, attributes);
    }

    /**
     * Sets the delays before retries.
     *
     * @param delays none negative; empty for the default
     * @return a modified copy
     */
    public GroupSettings retryDelays(List<Duration> delays) {
        return new GroupSettings(enabled, ordered, attempts, delays, attributes);
    }

    /**
     * Sets or removes an attribute.
     *
     * @param name the attribute name
     * @param value its value; empty to remove it
     * @return a modified copy
     */
    public GroupSettings attribute(String name, String value) {
        Map<String, String> changed = new HashMap<>(attributes);
        changed.put(name, value);
        changed.remove(name, "");
        return new GroupSettings(enabled, ordered, attempts, retryDelays, changed);
    }
}
