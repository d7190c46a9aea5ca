package io.ternmq.protocol.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Changes a message's properties so that its {@link BinaryFields} and their text views still agree. */
public final class FieldEdits {

    private FieldEdits() {}

    /**
     * Returns a mutable copy with these fields. A key replaces all keys. Headers replace those of the same name, and
     * follow the others.
     *
     * @throws MalformedMessageException if the headers are too large
     */
    public static Map<String, String> with(Map<String, String> properties, BinaryFields fields) {
        Map<String, String> all = new LinkedHashMap<>(properties);
        if (fields.key() != null) {
            all.remove(PropertyNames.KEYS);
            all.remove(PropertyNames.BINARY_KEY);
        }
        Set<String> names = new HashSet<>();
        fields.headers().forEach(header -> names.add(header.name()));
        replaceHeaders(all, names, fields.headers());
        all.putAll(new BinaryFields(fields.key(), fields.isBodyNull(), List.of()).toProperties());
        return all;
    }

    /**
     * Like {@link ResentProperties#edited}. Also, a changed property replaces the headers of its name, a text key
     * replaces a binary one, and a body with content is no longer null.
     *
     * @param newBody null if the body stays
     */
    public static Map<String, String> edited(
            Map<String, String> properties, @Nullable Map<String, String> changes, byte @Nullable [] newBody) {
        Map<String, String> all = ResentProperties.edited(properties, changes);
        if (newBody != null && newBody.length > 0) {
            all.remove(PropertyNames.NULL_BODY);
        }
        if (changes == null) {
            return all;
        }
        if (!changes.getOrDefault(PropertyNames.KEYS, "").isEmpty()) {
            all.remove(PropertyNames.BINARY_KEY);
        }
        String headers = properties.get(PropertyNames.BINARY_HEADERS);
        if (headers != null && headers.equals(all.get(PropertyNames.BINARY_HEADERS))) {
            Set<String> names = new HashSet<>();
            List<BinaryFields.Header> added = new ArrayList<>();
            changes.forEach((name, value) -> {
                boolean isHeader = !ReservedProperties.contains(name) && !name.equals(PropertyNames.REDRIVEN_FROM);
                if (isHeader && !value.equals(properties.get(name))) {
                    names.add(name);
                    if (!value.isEmpty()) {
                        added.add(new BinaryFields.Header(name, value.getBytes(UTF_8)));
                    }
                }
            });
            replaceHeaders(all, names, added);
        }
        return all;
    }

    static void replaceHeaders(Map<String, String> all, Set<String> names, List<BinaryFields.Header> added) {
        if (names.isEmpty()) {
            return;
        }
        List<BinaryFields.Header> headers = new ArrayList<>(BinaryFields.of(all).headers());
        headers.removeIf(header -> names.contains(header.name()));
        headers.addAll(added);
        all.remove(PropertyNames.BINARY_HEADERS);
        headers.stream()
                .map(BinaryFields.Header::name)
                .filter(name -> !ReservedProperties.contains(name))
                .forEach(all::remove);
        all.putAll(new BinaryFields(null, false, headers).toProperties());
    }
}
