package io.ternmq.admin.definition;

import java.lang.reflect.RecordComponent;
import java.time.Instant;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts a document's records to trees of maps, lists and scalars, and trees to JSON. */
public final class DefinitionValues {

    private static final ClassValue<RecordComponent[]> COMPONENTS = new ClassValue<>() {
        @Override
        protected RecordComponent[] computeValue(Class<?> type) {
            return type.getRecordComponents();
        }
    };

    private DefinitionValues() {}

    /** Returns the tree of an export, in which text that would be read as a reference is escaped. */
    public static Object exported(DefinitionDocument document) {
        return tree(document, "", References::escape);
    }

    /** Returns an entry's fields that are set. */
    static Map<?, ?> fields(Object entry) {
        return (Map<?, ?>) tree(entry, "", (field, text) -> text);
    }

    static RecordComponent[] components(Class<?> type) {
        return COMPONENTS.get(type);
    }

    private static Object tree(Object value, String field, BiFunction<String, String, String> texts) {
        return switch (value) {
            case String text -> texts.apply(field, text);
            case Enum<?> constant -> name(constant);
            case Instant time -> time.toString();
            case BodyValue body -> tree(body.tree(), field, texts);
            case Literal literal -> literal;
            case Collection<?> items ->
                items.stream().map(item -> tree(item, field, texts)).toList();
            case Map<?, ?> map -> {
                Map<Object, Object> entries = new LinkedHashMap<>();
                // Sorted, so that equal documents have the same text in every process.
                new TreeMap<Object, Object>(map).forEach((key, item) -> entries.put(key, tree(item, field, texts)));
                yield entries;
            }
            case Record components -> ofRecord(components, texts);
            default -> value;
        };
    }

    private static Map<String, Object> ofRecord(Record value, BiFunction<String, String, String> texts) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (RecordComponent component : components(value.getClass())) {
            try {
                Object field = component.getAccessor().invoke(value);
                if (field != null) {
                    fields.put(component.getName(), tree(field, component.getName(), texts));
                }
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot read " + component, e);
            }
        }
        return fields;
    }

    static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns a tree as JSON on one line. Every application loads this module, so it has no JSON library. */
    public static String json(@Nullable Object tree) {
        return switch (tree) {
            case null -> "null";
            case Literal literal -> literal.json();
            case String text -> quoted(text);
            case List<?> items -> items.stream().map(DefinitionValues::json).collect(Collectors.joining(",", "[", "]"));
            case Map<?, ?> map ->
                map.entrySet().stream()
                        .map(each -> json(each.getKey()) + ":" + json(each.getValue()))
                        .collect(Collectors.joining(",", "{", "}"));
            default -> tree.toString();
        };
    }

    private static String quoted(String text) {
        var json = new StringBuilder("\"");
        text.chars()
                .forEach(c -> json.append(
                        switch (c) {
                            case '"' -> "\\\"";
                            case '\\' -> "\\\\";
                            case '\n' -> "\\n";
                            case '\r' -> "\\r";
                            case '\t' -> "\\t";
                            default ->
                                c < ' '
                                        ? "\\u" + HexFormat.of().withUpperCase().toHexDigits((char) c)
                                        : Character.toString(c);
                        }));
        return json.append('"').toString();
    }
}
