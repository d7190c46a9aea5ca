package io.ternmq.protocol.attribute;

import io.ternmq.admin.text.DurationText;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Derives the attributes of {@link TopicRetention} from Kafka's {@code retention.ms} and {@code retention.bytes}. Those
 * stay as they were given, also while the cleanup policy gives them no effect.
 */
public final class RetentionAliases {
    private static final TopicSetting MS = TopicSetting.RETENTION_MS;
    private static final TopicSetting BYTES = TopicSetting.RETENTION_BYTES;

    private RetentionAliases() {}

    /** Removes from the attributes each limit that is about to be changed under either of its names. */
    public static void clearChanged(Map<String, String> attributes, Predicate<String> isChanged) {
        for (List<String> names : List.of(
                List.of(MS.key(), TopicSetting.RETENTION_TIME.key()),
                List.of(BYTES.key(), TopicSetting.RETENTION_SIZE.key()))) {
            if (names.stream().anyMatch(isChanged)) {
                names.forEach(attributes::remove);
            }
        }
    }

    /** Removes from a topic's attributes each limit that {@link #resolve} derives from its alias. */
    public static void removeDerived(Map<String, String> attributes) {
        if (MS.isSet(attributes)) {
            attributes.remove(TopicSetting.RETENTION_TIME.key());
        }
        if (BYTES.isSet(attributes)) {
            attributes.remove(TopicSetting.RETENTION_SIZE.key());
        }
    }

    /**
     * Returns the attributes with the limits that their aliases stand for. A limit that is being set to another value
     * replaces its alias.
     *
     * @param current the topic's attributes before the change
     */
    public static Map<String, String> resolve(Map<String, String> wanted, Map<String, String> current) {
        Map<String, String> resolved = new TreeMap<>(wanted);
        boolean deletes = CleanupPolicy.of(wanted).deletes();
        long ms = MS.number(wanted);
        long bytes = BYTES.number(wanted);
        String time = ms < 0 || ms > TopicRetention.TIME_MAX.toMillis()
                ? TopicRetention.FOREVER
                : DurationText.portable(DurationText.format(ms));
        String size = bytes < 0 || bytes > TopicRetention.BYTES_MAX ? null : Long.toString(bytes);
        resolve(resolved, current, MS, TopicSetting.RETENTION_TIME.key(), deletes ? time : null);
        resolve(resolved, current, BYTES, TopicSetting.RETENTION_SIZE.key(), deletes ? size : null);
        return resolved;
    }

    private static void resolve(
            Map<String, String> attributes,
            Map<String, String> current,
            TopicSetting alias,
            String name,
            @Nullable String derived) {
        if (!alias.isSet(attributes)) {
            return;
        }
        String given = attributes.get(name);
        if (given != null && !given.equals(derived) && !given.equals(current.get(name))) {
            attributes.remove(alias.key());
        } else if (derived == null) {
            attributes.remove(name);
        } else {
            attributes.put(name, derived);
        }
    }
}
