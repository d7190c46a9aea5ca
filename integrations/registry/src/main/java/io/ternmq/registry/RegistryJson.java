package io.ternmq.registry;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Lenient JSON for registry APIs. Objects are read as maps, arrays as lists and all other values as strings, since
 * etcd encodes numbers as strings too. Missing or mistyped values count as empty.
 */
record RegistryJson(Object value) {

    private static final JsonFactory FACTORY = new JsonFactory();

    /** @throws IOException if the body is not JSON */
    static RegistryJson read(String body) throws IOException {
        try (JsonParser parser = FACTORY.createParser(body)) {
            return new RegistryJson(parser.nextToken() == null ? "" : value(parser));
        }
    }

    /** Reads a value recursively. The recursion is bounded, because Jackson limits the nesting depth. */
    private static Object value(JsonParser parser) throws IOException {
        if (parser.currentToken() == JsonToken.START_OBJECT) {
            Map<String, Object> members = new LinkedHashMap<>();
            while (parser.nextToken() != JsonToken.END_OBJECT) {
                String name = parser.currentName();
                parser.nextToken();
                members.put(name, value(parser));
            }
            return members;
        }
        if (parser.currentToken() == JsonToken.START_ARRAY) {
            List<Object> elements = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                elements.add(value(parser));
            }
            return elements;
        }
        return parser.currentToken() == JsonToken.VALUE_NULL ? "" : parser.getText();
    }

    private Map<?, ?> members() {
        return value instanceof Map<?, ?> map ? map : Map.of();
    }

    RegistryJson get(String member) {
        return new RegistryJson(Objects.requireNonNullElse(members().get(member), ""));
    }

    List<RegistryJson> elements() {
        return value instanceof List<?> list
                ? list.stream().map(RegistryJson::new).toList()
                : List.of();
    }

    String text(String member) {
        return members().get(member) instanceof String text ? text : "";
    }

    /** Returns 0 if the member is missing or not a number. */
    int number(String member) {
        try {
            return Integer.parseInt(text(member));
        } catch (NumberFormatException none) {
            return 0;
        }
    }

    /** Returns the string-valued members of an object. */
    Map<String, String> texts() {
        Map<String, String> texts = new LinkedHashMap<>();
        members().forEach((name, member) -> {
            if (member instanceof String text) {
                texts.put((String) name, text);
            }
        });
        return texts;
    }

    /** @param value a tree of maps, lists, strings, integers and booleans */
    static String write(Object value) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = FACTORY.createGenerator(text)) {
            write(json, value);
        } catch (IOException e) {
            throw new IllegalStateException("failed to write JSON to a string", e);
        }
        return text.toString();
    }

    private static void write(JsonGenerator json, Object value) throws IOException {
        if (value instanceof Map<?, ?> map) {
            json.writeStartObject();
            for (Map.Entry<?, ?> member : map.entrySet()) {
                json.writeFieldName(String.valueOf(member.getKey()));
                write(json, member.getValue());
            }
            json.writeEndObject();
        } else if (value instanceof List<?> list) {
            json.writeStartArray();
            for (Object element : list) {
                write(json, element);
            }
            json.writeEndArray();
        } else {
            json.writeObject(value);
        }
    }
}
