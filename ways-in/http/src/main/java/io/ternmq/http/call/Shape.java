package io.ternmq.http.call;

import java.util.List;

/**
 * What an answer looks like.
 *
 * @param type the record that is written, or {@link Void} for nothing
 * @param form how many of them
 * @param mediaTypes that the response can have
 */
public record Shape(Class<?> type, Form form, List<String> mediaTypes) {
    private Shape(Class<?> type, Form form) {
        this(type, form, List.of("application/json"));
    }

    /** Nothing but the status. */
    public static final Shape NOTHING = new Shape(Void.class, Form.ONE);

    /** How many. */
    public enum Form {
        /** One object. */
        ONE,
        /** All of them: an object with {@code items}. */
        LIST,
        /** Some of them: an object with {@code items}, and {@code next} when there are more. */
        PAGE,
        /** Text that is no JSON. */
        TEXT
    }

    /** @return one object */
    public static Shape of(Class<?> type) {
        return new Shape(type, Form.ONE);
    }

    /** @return an object with all items */
    public static Shape list(Class<?> type) {
        return new Shape(type, Form.LIST);
    }

    /** @return an object with a page of items */
    public static Shape page(Class<?> type) {
        return new Shape(type, Form.PAGE);
    }

    /** @return a body that is no single JSON document, of one of these media types */
    public static Shape text(String... mediaTypes) {
        return new Shape(String.class, Form.TEXT, List.of(mediaTypes));
    }
}
