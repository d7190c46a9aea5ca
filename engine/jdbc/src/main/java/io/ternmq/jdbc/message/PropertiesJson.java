package io.ternmq.jdbc.message;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;

/** Properties as one flat JSON object. */
public final class PropertiesJson {

    private static final JsonFactory JSON = new JsonFactory();
    private static final String NONE = "{}";

    private PropertiesJson() {}

    public static String write(Map<String, String> properties) {
        if (properties.isEmpty()) {
            return NONE;
        }
        StringWriter text = new StringWriter(64);
        try (JsonGenerator json = JSON.createGenerator(text)) {
            json.writeStartObject();
            for (Map.Entry<String, String> each : properties.entrySet()) {
                json.writeStringField(each.getKey(), each.getValue());
            }
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    /**
     * Parses leniently, because any SQL client may have written the row. Scalar values that are not strings are read
     * as text. Nested objects and arrays are skipped.
     */
    public static Map<String, String> read(String text) {
        Map<String, String> properties = new LinkedHashMap<>();
        if (text.equals(NONE)) {
            return properties;
        }
        try (JsonParser json = JSON.createParser(text)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                return properties;
            }
            for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
                if (json.nextToken().isStructStart()) {
                    json.skipChildren();
                } else {
                    properties.put(name, json.getText());
                }
            }
        } catch (IOException e) {
            return properties;
        }
        return properties;
    }
}
