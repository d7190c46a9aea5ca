package io.ternmq.protocol.message;

import io.ternmq.protocol.naming.Names;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Decides which properties a stored message keeps when it is resent, retried or redriven. */
public final class ResentProperties {
    private static final Set<String> REMOVED = Set.of(
            // these properties are added by failed deliveries
            PropertyNames.RETRY_TOPIC,
            PropertyNames.RETRY_GROUP,
            PropertyNames.ORIGIN_MESSAGE_ID,
            PropertyNames.DEAD_LETTER_ORIGIN_TOPIC,
            PropertyNames.DEAD_LETTER_ORIGIN_MESSAGE_ID,
            PropertyNames.DEAD_LETTER_RETRIES,
            PropertyNames.ORIGIN_DELETED,
            PropertyNames.ORIGIN_QUEUE_ID,
            PropertyNames.RECONSUME_TIME,
            PropertyNames.MAX_RECONSUME_TIMES,
            PropertyNames.FIRST_POP_TIME,
            PropertyNames.POP_CHECK,
            PropertyNames.FAILURE,
            PropertyNames.FAILURE_MS,
            // an expired message would expire again at once
            PropertyNames.EXPIRES_AT_MS,
            // these properties would delay the new delivery
            PropertyNames.DELAY_LEVEL,
            PropertyNames.REAL_TOPIC,
            PropertyNames.REAL_QUEUE_ID,
            PropertyNames.TIMER_DELIVER_MS,
            PropertyNames.TIMER_DELAY_SECONDS,
            PropertyNames.TIMER_DELAY_MS,
            PropertyNames.TIMER_OUT_MS,
            PropertyNames.TRANSACTION_PREPARED,
            PropertyNames.PAYER,
            PropertyNames.RESCHEDULED);

    /** With these, a consumer would drop the copy of a request, because its caller no longer waits. */
    private static final Set<String> OF_REQUEST =
            Set.of(PropertyNames.CORRELATION_ID, PropertyNames.REPLY_TO_CLIENT, PropertyNames.TTL);

    private ResentProperties() {}

    /** Returns whether no resent message keeps this property. */
    public static boolean isRemoved(String name) {
        return REMOVED.contains(name);
    }

    /** Returns a mutable copy of the properties that are kept. */
    public static Map<String, String> kept(Map<String, String> stored) {
        Map<String, String> kept = new LinkedHashMap<>(stored);
        kept.keySet().removeAll(REMOVED);
        if (ReservedProperties.isRequest(stored)) {
            kept.keySet().removeAll(OF_REQUEST);
        }
        return kept;
    }

    /**
     * Returns a mutable copy with changes.
     *
     * @param changes an empty value removes a property; null for none
     */
    public static Map<String, String> edited(Map<String, String> properties, @Nullable Map<String, String> changes) {
        Map<String, String> edited = new LinkedHashMap<>(properties);
        if (changes != null) {
            edited.putAll(changes);
            edited.entrySet().removeIf(each -> "".equals(changes.get(each.getKey())));
        }
        return edited;
    }

    /** Returns the topic that a dead letter was first sent to, or null if it is unknown. */
    public static @Nullable String originTopic(Function<String, @Nullable String> property) {
        String origin = property.apply(PropertyNames.DEAD_LETTER_ORIGIN_TOPIC);
        return origin == null ? property.apply(PropertyNames.RETRY_TOPIC) : origin;
    }

    /** Returns the dead-letter topic from which a failed message's group has received it; null for any other topic. */
    public static @Nullable String deadLetterSource(Function<String, @Nullable String> property) {
        String source = property.apply(PropertyNames.RETRY_TOPIC);
        return source != null && Names.isDeadLetterTopic(source) ? source : null;
    }
}
