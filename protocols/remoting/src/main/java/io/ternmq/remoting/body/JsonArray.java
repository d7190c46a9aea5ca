package io.ternmq.remoting.body;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.List;

/** A body that is a JSON array. */
public record JsonArray(List<JsonBody> elements) implements JsonBody {
    @Override
    public void writeTo(JsonGenerator json) throws IOException {
        json.writeStartArray();
        for (JsonBody element : elements) {
            element.writeTo(json);
        }
        json.writeEndArray();
    }
}
