package io.ternmq.admin.definition;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.definition.DefinitionDocument.UserEntry;
import io.ternmq.admin.text.InstantText;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts a tree to a document's records, resolves its references, and rejects whatever it would have to ignore. */
final class DefinitionBinder {

    /** Keys with this prefix hold anchors and notes, as in a Compose file. */
    static final String IGNORED_PREFIX = "x-";

    private long chars;

    /** A string of a tree, with the references of the file that it comes from. */
    record Text(String value, References references) {}

    <T extends Record> T bind(Class<T> type, @Nullable Object tree, String path) {
        Map<?, ?> fields = map(tree, path);
        RecordComponent[] components = DefinitionValues.components(type);
        List<String> names = Stream.of(components).map(RecordComponent::getName).toList();
        for (Object key : fields.keySet()) {
            if (!names.contains(key) && !key.toString().startsWith(IGNORED_PREFIX)) {
                throw AdminException.invalidValue(
                        child(path, key), "unknown", "one of " + String.join(", ", new TreeSet<>(names)));
            }
        }
        @Nullable Object[] values = new Object[components.length];
        for (int i = 0; i < values.length; i++) {
            String name = names.get(i);
            boolean isCredential = type == UserEntry.class && (name.equals("password") || name.equals("secret"));
            if (isCredential && fields.get(name) instanceof Text(String value, References references)) {
                references.requireNoCredential(child(path, name), value);
            }
            values[i] = fields.containsKey(name)
                    ? value(components[i].getGenericType(), fields.get(name), child(path, name), name)
                    : null;
        }
        try {
            return type.getConstructor(
                            Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new))
                    .newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot create a " + type, e);
        }
    }

    private static String child(String path, Object key) {
        return path.isEmpty() ? key.toString() : path + "." + key;
    }

    private @Nullable Object value(Type type, @Nullable Object tree, String path, String field) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            return generic.getRawType() == List.class
                    ? items(arguments[0], tree, path, field)
                    : texts(tree, path, field);
        } else if (type == BodyValue.class) {
            Object body = resolved(tree, path);
            return body instanceof String text ? BodyValue.ofText(text) : BodyValue.ofJson(DefinitionValues.json(body));
        } else if (tree == null) {
            return null;
        }
        Class<?> plain = (Class<?>) type;
        return plain.isRecord()
                ? bind(plain.asSubclass(Record.class), tree, path)
                : scalar(plain, text(tree, path, field), path);
    }

    private List<Object> items(Type type, @Nullable Object tree, String path, String field) {
        List<Object> items = new ArrayList<>();
        for (Object item : list(tree, path)) {
            String itemPath = path + ".[" + items.size() + "]";
            items.add(required(value(type, item, itemPath, field), itemPath));
        }
        return items;
    }

    private Map<String, String> texts(@Nullable Object tree, String path, String field) {
        Map<String, String> texts = new LinkedHashMap<>();
        if (tree != null) {
            map(tree, path)
                    .forEach((key, value) -> texts.put(
                            key.toString(), text(required(value, child(path, key)), child(path, key), field)));
        }
        return texts;
    }

    private @Nullable Object resolved(@Nullable Object body, String path) {
        return switch (body) {
            case Text text -> text(text, path, "body");
            case List<?> items ->
                items.stream().map(item -> resolved(item, path)).toList();
            case Map<?, ?> map -> {
                Map<Object, @Nullable Object> entries = new LinkedHashMap<>();
                map.forEach((key, item) -> entries.put(key, resolved(item, path)));
                yield entries;
            }
            case null, default -> body;
        };
    }

    String text(Object tree, String path, String field) {
        String text = switch (tree) {
            case Text(String value, References references) -> references.resolve(path, field, value);
            case Literal(String json) -> json;
            default -> throw AdminException.invalidValue(path, "wrong type", "a single value");
        };
        chars += text.length();
        if (chars > DefinitionSource.CHARS_MAX) {
            throw AdminException.invalidValue(
                    path, "too much text", "at most " + DefinitionSource.CHARS_MAX + " characters in all values");
        }
        return text;
    }

    /** Returns null for the empty default of a reference, in a field that is no text. */
    private static @Nullable Object scalar(Class<?> type, String text, String path) {
        if (type == String.class) {
            return text;
        }
        String word = text.strip().toLowerCase(Locale.ROOT).replace('_', '-');
        if (word.isEmpty()) {
            return null;
        } else if (type == Instant.class) {
            return Optional.ofNullable(InstantText.ofField(text))
                    .orElseThrow(() -> AdminException.invalidValue(path, text, "a time such as 2026-01-31T08:30:00Z"));
        } else if (type == Boolean.class) {
            return oneOf(List.of("false", "true"), word, path) == 1;
        } else if (type.isEnum()) {
            Object[] constants = type.getEnumConstants();
            List<String> names = Stream.of(constants)
                    .map(constant -> DefinitionValues.name((Enum<?>) constant))
                    .toList();
            return constants[oneOf(names, word, path)];
        }
        try {
            return type == Long.class ? (Object) Long.valueOf(text.strip()) : (Object) Integer.valueOf(text.strip());
        } catch (NumberFormatException invalid) {
            throw AdminException.invalidValue(path, text, "a whole number");
        }
    }

    private static int oneOf(List<String> names, String word, String path) {
        if (!names.contains(word)) {
            throw AdminException.invalidValue(path, word, "one of " + String.join(", ", names));
        }
        return names.indexOf(word);
    }

    /** A key with nothing below it is an empty list, as it is after the last item has been deleted. */
    static List<?> list(@Nullable Object tree, String path) {
        return switch (tree) {
            case null -> List.of();
            case List<?> items -> items;
            default -> throw AdminException.invalidValue(path, "wrong type", "a list");
        };
    }

    static Map<?, ?> map(@Nullable Object tree, String path) {
        String field = path.isEmpty() ? "document" : path;
        if (required(tree, field) instanceof Map<?, ?> map) {
            return map;
        }
        throw AdminException.invalidValue(field, "wrong type", "keys with values");
    }

    private static Object required(@Nullable Object value, String path) {
        if (value == null) {
            throw AdminException.invalidValue(path, "null", "a value");
        }
        return value;
    }
}
