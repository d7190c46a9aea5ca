package io.ternmq.registry;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A lenient view of a registry's response. Every scalar reads as a string, since etcd encodes numbers as strings too.
 * Missing or mistyped values count as empty.
 *
 * @param value from {@link JsonTree}
 */
record RegistryJson(@Nullable Object value) {
    private static final JsonFactory FACTORY = new JsonFactory();

    /** @throws IOException if the body is not JSON */
    static RegistryJson read(String body) throws IOException {
        try (JsonParser parser = FACTORY.createParser(body)) {
            return new RegistryJson(parser.nextToken() == null ? null : JsonTree.read(parser));
        }
    }

    private Map<?, ?> members() {
        return value instanceof Map<?, ?> map ? map : Map.of();
    }

    RegistryJson get(String member) {
        return new RegistryJson(members().get(member));
    }

    List<RegistryJson> elements() {
        return value instanceof List<?> list
                ? list.stream().map(RegistryJson::new).toList()
                : List.of();
    }

    String text(String member) {
        return texts().getOrDefault(member, "");
    }

    /** Returns 0 if the member is missing or not a number. */
    int number(String member) {
        try {
            return Integer.parseInt(text(member));
        } catch (NumberFormatException none) {
            return 0;
        }
    }

    /** Returns the members of an object that are scalars. */
    Map<String, String> texts() {
        Map<String, String> texts = new LinkedHashMap<>();
        members().forEach((name, member) -> {
            if (!(member instanceof Map || member instanceof List)) {
                texts.put(name.toString(), member.toString());
            }
        });
        return texts;
    }
}
