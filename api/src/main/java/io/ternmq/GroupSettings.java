package io.ternmq;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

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

    private static final String TOPICS = "topics";
    private static final String FAIR = "fair.";
    private static final String HEADER = FAIR + "header";
    private static final String WEIGHT = FAIR + "weight";
    private static final String CONCURRENCY = FAIR + "concurrency";
    private static final String RATE = FAIR + "rate";
    private static final String PAUSED = FAIR + "paused";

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
     * Declares the group for topics, which need not exist yet. They keep every message for the group from now on, even
     * before its first consumer starts. Where the group has no offset, it starts at the first message, whatever
     * {@link ConsumerBuilder#startAt} says. A topic that is no longer named keeps its offsets until
     * {@link Admin#removeTopicFromGroup}.
     *
     * @param names at most 100; they replace the earlier ones
     * @return a modified copy
     */
    public GroupSettings topics(List<String> names) {
        for (String name : names) {
            if (name.isBlank() || name.contains(",")) {
                throw new IllegalArgumentException("topic: '" + name + "' (expected: the name of one topic)");
            }
        }
        return attribute(TOPICS, String.join(",", new TreeSet<>(names)));
    }

    /**
     * Returns the topics that the group is declared for.
     *
     * @return empty if there are none
     */
    public List<String> topics() {
        String names = attributes.getOrDefault(TOPICS, "");
        return names.isEmpty() ? List.of() : List.of(names.strip().split("\\s*,\\s*", -1));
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

    /**
     * Shares the consumers among the values of a header, which are the group's <em>fair keys</em>. The keys take turns,
     * so that one key's backlog does not delay the others. Messages without the header share the empty key.
     *
     * <p>This applies to all consumers that lease messages, but not to those with {@link ConsumerBuilder#allocate} or
     * {@link ConsumerBuilder#broadcast}. Up to 1,000 keys can have settings of their own. {@link Admin#configureGroup}
     * rejects a value that is out of range, and a limit for a group that is not fair.
     *
     * @param header the name of a header or property, of 1 to 64 characters without spaces
     * @return a modified copy
     */
    public GroupSettings fairBy(String header) {
        if (header.isEmpty()) {
            throw new IllegalArgumentException("header: empty (expected: a name, or a call of withoutFairKeys)");
        }
        return attribute(HEADER, header);
    }

    /**
     * Returns the header whose values are the fair keys.
     *
     * @return empty if the group is not fair
     */
    public Optional<String> fairBy() {
        return Optional.ofNullable(attributes.get(HEADER));
    }

    /**
     * Turns fair keys off, and removes all their limits, weights and pauses.
     *
     * @return a modified copy
     */
    public GroupSettings withoutFairKeys() {
        Map<String, String> others = new HashMap<>(attributes);
        others.keySet().removeIf(name -> name.startsWith(FAIR));
        return new GroupSettings(enabled, ordered, attempts, retryDelays, others);
    }

    /**
     * Limits how many messages of each fair key are leased at once, over all topics and processes of the group. A
     * message that waits for a retry does not count, nor does one whose lease has expired.
     *
     * @param count 1 to 1,000,000, or 0 for no limit
     * @return a modified copy
     */
    public GroupSettings concurrencyPerKey(int count) {
        return attribute(CONCURRENCY, count == 0 ? "" : Integer.toString(count));
    }

    /**
     * Returns the concurrency limit of the fair keys that have none of their own.
     *
     * @return 0 for no limit
     */
    public int concurrencyPerKey() {
        return Integer.parseInt(attributes.getOrDefault(CONCURRENCY, "0"));
    }

    /**
     * Limits the delivery rate of each fair key, over all topics and processes of the group.
     *
     * @param perSecond 0.001 to 1,000,000 messages, or 0 for no limit
     * @return a modified copy
     */
    public GroupSettings ratePerKey(double perSecond) {
        return attribute(RATE, perSecond == 0 ? "" : rateText(perSecond));
    }

    /**
     * Returns the rate limit of the fair keys that have none of their own.
     *
     * @return messages per second; 0 for no limit
     */
    public double ratePerKey() {
        return Double.parseDouble(attributes.getOrDefault(RATE, "0"));
    }

    /**
     * Gives one fair key a larger share while other keys wait too.
     *
     * @param key a value of the header, of at most 128 characters; empty for the messages without it
     * @param weight how many messages it gets for each one of an ordinary key; 1 to 1,000
     * @return a modified copy
     */
    public GroupSettings keyWeight(String key, int weight) {
        return attribute(ofKey(WEIGHT, key), weight == 1 ? "" : Integer.toString(weight));
    }

    /**
     * Returns a fair key's weight.
     *
     * @param key a value of the header
     * @return 1 unless it was set
     */
    public int keyWeight(String key) {
        return Integer.parseInt(attributes.getOrDefault(ofKey(WEIGHT, key), "1"));
    }

    /**
     * Replaces {@link #concurrencyPerKey(int)} for one fair key.
     *
     * @param key a value of the header, of at most 128 characters; empty for the messages without it
     * @param count 1 to 1,000,000, or 0 for no limit
     * @return a modified copy
     */
    public GroupSettings keyConcurrency(String key, int count) {
        return attribute(ofKey(CONCURRENCY, key), Integer.toString(count));
    }

    /**
     * Returns a fair key's own concurrency limit, or else the group's.
     *
     * @param key a value of the header
     * @return 0 for no limit
     */
    public int keyConcurrency(String key) {
        String own = attributes.get(ofKey(CONCURRENCY, key));
        return own == null ? concurrencyPerKey() : Integer.parseInt(own);
    }

    /**
     * Replaces {@link #ratePerKey(double)} for one fair key.
     *
     * @param key a value of the header, of at most 128 characters; empty for the messages without it
     * @param perSecond 0.001 to 1,000,000 messages, or 0 for no limit
     * @return a modified copy
     */
    public GroupSettings keyRate(String key, double perSecond) {
        return attribute(ofKey(RATE, key), rateText(perSecond));
    }

    /**
     * Returns a fair key's own rate limit, or else the group's.
     *
     * @param key a value of the header
     * @return messages per second; 0 for no limit
     */
    public double keyRate(String key) {
        String own = attributes.get(ofKey(RATE, key));
        return own == null ? ratePerKey() : Double.parseDouble(own);
    }

    /**
     * Pauses or resumes one fair key. Messages that are already leased are still handled. The others wait in their
     * topic, whose retention still applies to them.
     *
     * @param key a value of the header, of at most 128 characters; empty for the messages without it
     * @param isPaused true to deliver none of its messages
     * @return a modified copy
     */
    public GroupSettings keyPaused(String key, boolean isPaused) {
        return attribute(ofKey(PAUSED, key), isPaused ? "true" : "");
    }

    /**
     * Returns whether a fair key is paused.
     *
     * @param key a value of the header
     * @return false unless it was set
     */
    public boolean keyPaused(String key) {
        return Boolean.parseBoolean(attributes.get(ofKey(PAUSED, key)));
    }

    /**
     * Removes a fair key's own weight, limits and pause, so that the group's settings apply to it.
     *
     * @param key a value of the header
     * @return a modified copy
     */
    public GroupSettings withoutKeySettings(String key) {
        return keyWeight(key, 1)
                .keyPaused(key, false)
                .attribute(ofKey(CONCURRENCY, key), "")
                .attribute(ofKey(RATE, key), "");
    }

    /** Percent-encodes the characters with which attributes are separated. The engines accept only this spelling. */
    private static String ofKey(String setting, String key) {
        StringBuilder name = new StringBuilder(setting).append('.');
        for (int i = 0; i < key.length(); i++) {
            char each = key.charAt(i);
            if (each <= ' ' || each == 0x7F || "%,=".indexOf(each) >= 0) {
                name.append('%').append(HexFormat.of().withUpperCase().toHexDigits((byte) each));
            } else {
                name.append(each);
            }
        }
        return name.toString();
    }

    private static String rateText(double perSecond) {
        return Double.isFinite(perSecond)
                ? BigDecimal.valueOf(perSecond).stripTrailingZeros().toPlainString()
                : Double.toString(perSecond);
    }
}
