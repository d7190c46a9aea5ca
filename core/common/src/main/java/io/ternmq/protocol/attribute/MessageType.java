package io.ternmq.protocol.attribute;

import io.ternmq.protocol.message.PropertyNames;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The message types. A topic may restrict itself to one with {@link TopicSetting#MESSAGE_TYPE}. */
public enum MessageType {
    /** Consumable as soon as it is stored, with no ordering guarantee. */
    NORMAL,
    /** Consumed in order with other messages of the same key. */
    FIFO,
    /** Consumable from its delivery time. */
    DELAY,
    /** Consumable once its producer commits it. */
    TRANSACTION,
    /** Consumed before messages of lower priority, if the topic declares this type; see {@link Priority}. */
    PRIORITY;

    /**
     * The types accepted by a topic that declares none. PRIORITY is excluded, because older clients cannot parse a
     * route that lists that type.
     */
    private static final Set<MessageType> ALL = Collections.unmodifiableSet(EnumSet.complementOf(EnumSet.of(PRIORITY)));

    /** RocketMQ's names for "any message type". */
    private static final Set<String> ANY_TYPE = Set.of("UNSPECIFIED", "MIXED");

    private static final Set<MessageType> PRIORITY_OR_NONE = Collections.unmodifiableSet(EnumSet.of(NORMAL, PRIORITY));

    /**
     * Returns the types that the topic accepts. A topic that declares no type accepts all types except
     * {@code PRIORITY}.
     */
    public static Set<MessageType> acceptedBy(Map<String, String> topicAttributes) {
        String declared = topicAttributes.get(TopicSetting.MESSAGE_TYPE.key());
        if (declared == null) {
            return ALL;
        }
        MessageType type = parse(declared);
        if (type == PRIORITY) {
            return PRIORITY_OR_NONE; // a message without a priority gets the lowest
        }
        return type == null ? ALL : Collections.unmodifiableSet(EnumSet.of(type));
    }

    static boolean isValid(String value) {
        return parse(value) != null || ANY_TYPE.contains(value.toUpperCase(Locale.ROOT));
    }

    /** Returns the type with that name, ignoring case, or null. */
    public static @Nullable MessageType parse(String name) {
        String upper = name.trim().toUpperCase(Locale.ROOT);
        return Arrays.stream(values())
                .filter(type -> type.name().equals(upper))
                .findFirst()
                .orElse(null);
    }

    public static MessageType of(Map<String, String> properties) {
        if ("true".equals(properties.get(PropertyNames.TRANSACTION_PREPARED))) {
            return TRANSACTION;
        }
        if (properties.containsKey(PropertyNames.DELAY_LEVEL)
                || properties.containsKey(PropertyNames.TIMER_DELIVER_MS)
                || properties.containsKey(PropertyNames.TIMER_DELAY_SECONDS)
                || properties.containsKey(PropertyNames.TIMER_DELAY_MS)) {
            return DELAY;
        }
        if (properties.containsKey(PropertyNames.SHARDING_KEY)) {
            return FIFO;
        }
        return properties.containsKey(PropertyNames.PRIORITY) ? PRIORITY : NORMAL;
    }
}
