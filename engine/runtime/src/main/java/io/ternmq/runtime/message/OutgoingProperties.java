package io.ternmq.runtime.message;

import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.admin.MessageKeys;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ReservedProperties;
import java.util.Optional;
import java.util.function.BiConsumer;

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
        if (!message.keys().isEmpty()) {
            sink.accept(PropertyNames.KEYS, checked("key", MessageKeys.join(message.keys())));
        }
        put(sink, PropertyNames.TAGS, "tag", message.tag());
        put(sink, PropertyNames.SHARDING_KEY, "orderingGroup", message.orderingGroup());
        put(sink, PropertyNames.LANE, "lane", message.lane());
        if (message.priority() > 0) {
            sink.accept(PropertyNames.PRIORITY, Integer.toString(message.priority()));
        }
        if (!message.properties().isEmpty()) {
            message.properties().forEach((name, value) -> {
                check(name, value);
                sink.accept(name, value);
            });
        }
    }

    private static void put(BiConsumer<String, String> sink, String name, String what, Optional<String> value) {
        if (value.isPresent()) {
            sink.accept(name, checked(what, value.get()));
        }
    }

    private static void check(String name, String value) {
        if (ReservedProperties.contains(name)) {
            throw new InvalidRequestException("property: '" + name + "' (expected: a name that is not reserved)");
        }
        String unused = checked("property '" + checked("property", name) + "'", value);
    }

    /** Rejects the characters that separate properties in the log. */
    private static String checked(String what, String text) {
        if (hasSeparator(text)) {
            throw new InvalidRequestException(what + ": '" + escape(text)
                    + "' with the character 1 or 2 (expected: a text without these control characters)");
        }
        return text;
    }

    private static String escape(String text) {
        return text.replace("\u0001", "\\u0001").replace("\u0002", "\\u0002");
    }

    private static boolean hasSeparator(String text) {
        return text.indexOf('\u0001') >= 0 || text.indexOf('\u0002') >= 0;
    }
}
