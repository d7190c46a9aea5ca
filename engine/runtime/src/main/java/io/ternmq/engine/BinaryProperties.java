package io.ternmq.engine;

import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.MessageHeader;
import io.ternmq.protocol.message.BinaryFields;
import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ReservedProperties;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Converts between the API's binary keys, headers and null bodies, and the properties of {@link BinaryFields}. */
public final class BinaryProperties {
    /** The reserved properties that hold these fields. */
    public static final Set<String> NAMES = Set.of(
            PropertyNames.BINARY_KEY, PropertyNames.BINARY_HEADERS, PropertyNames.NULL_BODY, PropertyNames.EMPTY_BODY);

    /** The properties that can hold a message's routing key. The first one that is present does. */
    public static final List<String> KEY_NAMES =
            List.of(PropertyNames.SHARDING_KEY, PropertyNames.KEYS, PropertyNames.BINARY_KEY);

    private BinaryProperties() {}

    /**
     * Returns what is stored in place of the user properties of a message that {@linkplain Message#hasBinaryFields has
     * such fields}. Text keys are not included.
     *
     * @throws InvalidRequestException if the headers are too large
     */
    public static Map<String, String> of(Message message) {
        List<MessageHeader> headers = message.headers();
        Map<String, String> all = textView(message);
        List<BinaryFields.Header> encoded = new ArrayList<>();
        if (all.size() < headers.size()) {
            all.clear();
            headers.forEach(each -> encoded.add(
                    new BinaryFields.Header(each.name(), each.value().orElse(null))));
        }
        byte[] key = message.keys().isEmpty() ? message.binaryKey().orElse(null) : null;
        try {
            all.putAll(new BinaryFields(key, message.isBodyNull(), encoded).toProperties());
        } catch (MalformedMessageException tooLarge) {
            throw new InvalidRequestException(String.valueOf(tooLarge.getMessage()), tooLarge);
        }
        return all;
    }

    /** Returns the message with the fields that are encoded in these properties. */
    public static Message restore(Message message, Map<String, String> properties) {
        Message restored = key(properties).map(message::binaryKey).orElse(message);
        if (hasHeaders(properties)) {
            restored = restored.headers(headers(properties, message.properties()));
        }
        return message.body() instanceof byte[] body && isBodyNull(body, properties) ? restored.nullBody() : restored;
    }

    public static boolean hasHeaders(Map<String, String> reserved) {
        return reserved.containsKey(PropertyNames.BINARY_HEADERS);
    }

    public static boolean isBodyNull(byte[] body, Map<String, String> reserved) {
        return body.length == 0 && reserved.containsKey(PropertyNames.NULL_BODY);
    }

    /** Returns whether the text has a character that separates properties in the log. */
    public static boolean hasSeparator(String text) {
        return text.indexOf('\u0001') >= 0 || text.indexOf('\u0002') >= 0;
    }

    /** Returns the key if it is not text. */
    public static Optional<byte[]> key(Map<String, String> reserved) {
        return Optional.ofNullable(decode(reserved, PropertyNames.BINARY_KEY).key());
    }

    /** Returns the encoded headers, and then the properties that are not among them, such as a dead letter's failure. */
    static List<MessageHeader> headers(Map<String, String> reserved, Map<String, String> userProperties) {
        List<MessageHeader> headers = new ArrayList<>();
        Map<String, String> others = new LinkedHashMap<>(userProperties);
        for (BinaryFields.Header header :
                decode(reserved, PropertyNames.BINARY_HEADERS).headers()) {
            headers.add(MessageHeader.of(header.name(), header.value()));
            others.remove(header.name());
        }
        others.forEach((name, value) -> headers.add(MessageHeader.ofText(name, value)));
        return List.copyOf(headers);
    }

    /** Returns a mutable map of the headers that can be stored as ordinary properties. */
    public static Map<String, String> textView(Message message) {
        Map<String, String> view = new LinkedHashMap<>(message.properties());
        view.entrySet()
                .removeIf(each -> ReservedProperties.contains(each.getKey())
                        || hasSeparator(each.getKey())
                        || each.getValue().indexOf('\u0002') >= 0);
        return view;
    }

    private static BinaryFields decode(Map<String, String> reserved, String name) {
        String value = reserved.getOrDefault(name, "");
        return BinaryFields.of(value.isEmpty() ? Map.of() : Map.of(name, value));
    }
}
