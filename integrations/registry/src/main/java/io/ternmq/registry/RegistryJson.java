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

/**
 * Lenient JSON for registry APIs. Objects are read as maps, arrays as lists and all other values as strings, since
 * etcd encodes numbers as strings too. Missing or mistyped values count as empty.
 */
final class RegistryJson {

    private static final JsonFactory FACTORY = new JsonFactory();

    private RegistryJson() {}

    /** @throws IOException if the body is not JSON */
    static Object read(String body) throws IOException {
        try (JsonParser parser = FACTORY.createParser(body)) {
            return parser.nextToken() == null ? "" : value(parser);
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

    static Map<?, ?> object(Object value) {
        return value instanceof Map<?, ?> map ? map : Map.of();
    }

    static Map<?, ?> object(Object value, String member) {
        return object(member(value, member));
    }

    static List<?> list(Object value) {
        return value instanceof List<?> list ? list : List.of();
    }

    static String text(Object value, String member) {
        return member(value, member) instanceof String text ? text : "";
    }

    static Object member(Object value, String member) {
        Object found = object(value).get(member);
        return found == null ? "" : found;
    }

    /** Returns 0 if the member is missing or not a number. */
    static int number(Object value, String member) {
        try {
            return Integer.parseInt(text(value, member));
        } catch (NumberFormatException none) {
            return 0;
        }
    }

    /** Returns the string-valued members of an object. */
    static Map<String, String> texts(Object value) {
        Map<String, String> texts = new LinkedHashMap<>();
        object(value).forEach((name, member) -> {
            if (name instanceof String key && member instanceof String text) {
                texts.put(key, text);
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
        } else if (value instanceof Integer number) {
            json.writeNumber(number);
        } else if (value instanceof Boolean flag) {
            json.writeBoolean(flag);
        } else {
            json.writeString(String.valueOf(value));
        }
    }
}
