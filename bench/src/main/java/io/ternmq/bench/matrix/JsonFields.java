package io.ternmq.bench.matrix;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The values of the fields that the matrix reads, at any depth of a series of JSON documents. */
final class JsonFields {
    private static final JsonFactory JSON = new JsonFactory();

    private final Map<String, List<String>> values = new HashMap<>();

    JsonFields(byte[] documents) throws IOException {
        List.of("body", "lease", "next", "id", "state", "running").forEach(name -> values.put(name, new ArrayList<>()));
        try (JsonParser parser = JSON.createParser(documents)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                List<String> found = values.get(parser.currentName());
                if (found != null
                        && (token.isStructStart() || (token.isScalarValue() && token != JsonToken.VALUE_NULL))) {
                    found.add(parser.getText());
                }
            }
        }
    }

    List<String> all(String name) {
        return values.getOrDefault(name, List.of());
    }

    List<byte[]> bodies() {
        return all("body").stream().map(body -> body.getBytes(UTF_8)).toList();
    }
}
