package io.ternmq.http.call;

import java.util.List;

/**
 * The schema of a response.
 *
 * @param type the record type, or {@link Void} for no body
 * @param form whether the body is one object, a list, a page or text
 * @param mediaTypes the possible media types
 */
public record Shape(Class<?> type, Form form, List<String> mediaTypes) {
    private Shape(Class<?> type, Form form) {
        this(type, form, List.of("application/json"));
    }

    /** No body. */
    public static final Shape NOTHING = new Shape(Void.class, Form.ONE);

    public enum Form {
        ONE,
        /** An object with all {@code items}. */
        LIST,
        /** An object with {@code items}, and {@code next} if there are more. */
        PAGE,
        /** Non-JSON text. */
        TEXT
    }

    public static Shape of(Class<?> type) {
        return new Shape(type, Form.ONE);
    }

    public static Shape list(Class<?> type) {
        return new Shape(type, Form.LIST);
    }

    public static Shape page(Class<?> type) {
        return new Shape(type, Form.PAGE);
    }

    /** Describes a body of one of these media types that is not a single JSON document. */
    public static Shape text(String... mediaTypes) {
        return new Shape(String.class, Form.TEXT, List.of(mediaTypes));
    }
}
