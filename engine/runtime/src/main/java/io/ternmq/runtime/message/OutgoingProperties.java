package io.ternmq.runtime.message;

import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.admin.MessageKeys;
import io.ternmq.engine.BinaryProperties;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ReservedProperties;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Converts a message to log properties: its user properties, plus system properties for keys, tag, ordering group,
 * canary lane and priority.
 */
public final class OutgoingProperties {

    private OutgoingProperties() {}

    /**
     * Passes each property except the message id to the sink.
     *
     * @throws InvalidRequestException if a property has a reserved name or a character that cannot be stored
     */
    public static void forEachProperty(Message message, BiConsumer<String, String> sink) {
        forEachProperty(message, sink, value -> false);
    }

    /** Returns the properties of a stored message. Other protocols can store characters that the Java API rejects. */
    public static Map<String, String> unchecked(Message stored) {
        Map<String, String> properties = new LinkedHashMap<>();
        forEachProperty(stored, properties::put, value -> true);
        return properties;
    }

    /** Returns the properties of a stored message after an edit, and checks only the new values. */
    public static Map<String, String> edited(Message message, Map<String, String> stored) {
        Map<String, String> properties = new LinkedHashMap<>();
        forEachProperty(message, properties::put, stored::containsValue);
        return properties;
    }

    private static void forEachProperty(Message message, BiConsumer<String, String> sink, Predicate<String> isStored) {
        if (!message.keys().isEmpty()) {
            String keys = MessageKeys.join(message.keys());
            // a binary key such as the integer 1 is stored as text, as it is for Kafka's producers
            boolean isBinary = message.hasBinaryFields() && keys.indexOf('\u0002') < 0;
            sink.accept(PropertyNames.KEYS, isBinary ? keys : checked("key", keys, isStored));
        }
        put(sink, PropertyNames.TAGS, "tag", message.tag(), isStored);
        put(sink, PropertyNames.SHARDING_KEY, "orderingGroup", message.orderingGroup(), isStored);
        put(sink, PropertyNames.LANE, "lane", message.lane(), isStored);
        if (message.priority() > 0) {
            sink.accept(PropertyNames.PRIORITY, Integer.toString(message.priority()));
        }
        if (message.hasBinaryFields()) {
            BinaryProperties.of(message).forEach(sink);
        } else if (!message.properties().isEmpty()) {
            message.properties().forEach((name, value) -> {
                check(name, value, isStored);
                sink.accept(name, value);
            });
        }
    }

    private static void put(
            BiConsumer<String, String> sink,
            String name,
            String what,
            Optional<String> value,
            Predicate<String> isStored) {
        if (value.isPresent()) {
            sink.accept(name, checked(what, value.get(), isStored));
        }
    }

    private static void check(String name, String value, Predicate<String> isStored) {
        if (ReservedProperties.contains(name)) {
            throw new InvalidRequestException("property: '" + name + "' (expected: a name that is not reserved)");
        }
        String _ = checked("property '" + checked("property", name, any -> false) + "'", value, isStored);
    }

    /** Rejects the characters that separate properties in the log. */
    private static String checked(String what, String text, Predicate<String> isStored) {
        if (BinaryProperties.hasSeparator(text) && !isStored.test(text)) {
            throw new InvalidRequestException(what + ": '" + escape(text)
                    + "' with the character 1 or 2 (expected: a text without these control characters)");
        }
        return text;
    }

    private static String escape(String text) {
        return text.replace("\u0001", "\\u0001").replace("\u0002", "\\u0002");
    }
}
