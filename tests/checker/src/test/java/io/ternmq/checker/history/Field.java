package io.ternmq.checker.history;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A part of a message besides its body. An operation lists those that its client can set or see, empty if absent. */
public enum Field {
    ID,
    KEY,
    SECOND_KEY,
    TAG,
    /** A property that filters test. */
    REGION,
    /** A property with spaces and characters beyond ASCII. */
    NOTE,
    /** A header of Kafka that is not text, in hexadecimal. */
    BINARY,
    ORDERING_KEY,
    LANE,
    PRIORITY,
    /** Present if the body is empty, which deletes the key in a compacted topic. */
    TOMBSTONE,
    /** The compression of its record batch, which only the sender knows. */
    CODEC,
    /** The id of the message from which it was computed, which only the sender knows. */
    INPUT,
    SENT_AT,
    /** The fire time of a schedule's message. */
    SCHEDULED_FOR;

    public static final List<Field> PROPERTIES = List.of(REGION, NOTE);

    /** Returns the name of the property or header that carries it. */
    public String property() {
        return name().toLowerCase(Locale.ROOT);
    }

    static String encode(Map<Field, String> fields) {
        return fields.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(field -> field.getKey() + "=" + field.getValue().replace(';', ','))
                .collect(Collectors.joining(";"));
    }

    static Map<Field, String> decode(String text) {
        return Stream.of(text.split(";", -1))
                .map(field -> field.split("=", 2))
                .filter(parts -> parts.length == 2)
                .collect(Collectors.toMap(parts -> valueOf(parts[0]), parts -> parts[1].intern()));
    }
}
