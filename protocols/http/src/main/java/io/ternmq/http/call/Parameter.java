package io.ternmq.http.call;

import io.ternmq.admin.text.DurationText;
import io.ternmq.admin.text.InstantText;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A path or query parameter with its parser and schema.
 *
 * @param type the JSON Schema type
 * @param expected the type, unit and range in a few words, for error messages
 * @param doc the OpenAPI description
 * @param parser returns null or throws {@link NumberFormatException} for invalid text
 * @param schema further JSON Schema keywords
 */
public record Parameter<T>(
        String name,
        String type,
        String expected,
        String doc,
        Function<String, @Nullable T> parser,
        Map<String, Object> schema,
        boolean isRequired) {
    public Parameter(String name, String type, String expected, String doc, Function<String, @Nullable T> parser) {
        this(name, type, expected, doc, parser, Map.of(), false);
    }

    public Parameter<T> required() {
        return new Parameter<>(name, type, expected, doc, parser, schema, true);
    }

    private Parameter<T> withSchema(Map<String, Object> keywords) {
        return new Parameter<>(name, type, expected, doc, parser, keywords, isRequired);
    }

    public static Parameter<String> text(String name, String doc) {
        return new Parameter<>(name, "string", "text", doc, text -> text);
    }

    /** Creates a text parameter that narrows a request. An empty one, as from an unset variable, is rejected. */
    public static Parameter<String> filter(String name, String doc) {
        return new Parameter<>(
                name,
                "string",
                "text that is not empty; for no filter, leave it out",
                doc,
                text -> text.isEmpty() ? null : text);
    }

    /** Creates a parameter for bytes in standard or URL-safe Base64. */
    public static Parameter<byte[]> bytes(String name, String doc) {
        return new Parameter<>(name, "string", "Base64", doc, Parameter::fromBase64);
    }

    /** Returns null for invalid text. */
    static byte @Nullable [] fromBase64(String text) {
        try {
            return Base64.getDecoder().decode(text.replace('-', '+').replace('_', '/'));
        } catch (IllegalArgumentException invalid) {
            return null;
        }
    }

    public static Parameter<Integer> number(String name, int min, int max, String doc) {
        return new Parameter<Integer>(name, "integer", "a number, " + min + ".." + max, doc, text -> {
                    int value = Integer.parseInt(text);
                    return value >= min && value <= max ? value : null;
                })
                .withSchema(Map.of("format", "int32", "minimum", min, "maximum", max));
    }

    public static Parameter<Long> count(String name, String doc) {
        return new Parameter<Long>(name, "integer", "a number, 0 or more", doc, text -> {
                    long value = Long.parseLong(text);
                    return value >= 0 ? value : null;
                })
                .withSchema(Map.of("format", "int64", "minimum", 0));
    }

    /** Creates a boolean parameter; the name without a value means true. */
    public static Parameter<Boolean> flag(String name, String doc) {
        return new Parameter<>(name, "boolean", "true or false", doc, text -> switch (text) {
            case "true", "" -> true;
            case "false" -> false;
            default -> null;
        });
    }

    /** Creates a time parameter: ISO 8601 or epoch milliseconds. */
    public static Parameter<Instant> time(String name, String doc) {
        return new Parameter<>(name, "string", "a time such as 2026-01-31T08:30:00Z", doc, InstantText::ofField);
    }

    /** Creates a duration parameter, such as 90s or PT1M30S. */
    public static Parameter<Duration> duration(String name, Duration max, String doc) {
        String expected = "a duration such as 90s or PT1M30S, at most " + formatLimit(max);
        return new Parameter<>(
                name,
                "string",
                expected,
                doc,
                text -> DurationText.parse(text, max)
                        .filter(duration -> duration.compareTo(max) <= 0)
                        .orElseThrow(
                                () -> ProblemException.invalid(name, text, expected + DurationText.cause(text, max))));
    }

    /** Formats a duration in whole hours, seconds or milliseconds. */
    private static String formatLimit(Duration duration) {
        if (duration.toHours() > 0 && duration.equals(Duration.ofHours(duration.toHours()))) {
            return duration.toHours() + "h";
        }
        return duration.toSeconds() > 0 ? duration.toSeconds() + "s" : duration.toMillis() + "ms";
    }

    public static <E extends Enum<E>> Parameter<E> oneOf(String name, Class<E> type, String doc) {
        List<E> values = Arrays.asList(type.getEnumConstants());
        String names = values.stream().map(Parameter::apiName).collect(Collectors.joining(", "));
        return new Parameter<>(
                name,
                "string",
                "one of " + names,
                doc,
                text -> values.stream()
                        .filter(value -> apiName(value).equals(text))
                        .findFirst()
                        .orElse(null),
                Map.of("enum", values.stream().map(Parameter::apiName).toList()),
                false);
    }

    /** Returns the constant's name in the API: lower case with hyphens. */
    public static String apiName(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Parses a value; rejects invalid text. */
    public T parse(String text) {
        T value;
        try {
            value = parser.apply(text);
        } catch (DateTimeException | NumberFormatException e) {
            value = null;
        }
        if (value == null) {
            throw ProblemException.invalid(name, text, expected);
        }
        return value;
    }
}
