package io.ternmq.server.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.ternmq.admin.DecodedRecord;
import java.io.IOException;
import java.util.Set;

/** A record of a JSON Schema is JSON already. It is not validated, because invalid records are the ones to look at. */
record JsonFormat(Set<String> recordNames) implements RecordFormat {
    /** Otherwise the factory would keep the property names of all records. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    /** Serializers take the schema's title as the name of its records. */
    static JsonFormat parse(String schema) throws IOException {
        try (JsonParser in = JSON.createParser(schema)) {
            in.nextToken();
            for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
                if (in.nextToken() == JsonToken.VALUE_STRING && name.equals("title")) {
                    return new JsonFormat(Set.of(in.getText()));
                }
                in.skipChildren();
            }
        }
        return new JsonFormat(Set.of());
    }

    @Override
    public DecodedRecord.SchemaFormat format() {
        return DecodedRecord.SchemaFormat.JSON_SCHEMA;
    }

    @Override
    public void write(byte[] record, BoundedJson out) throws IOException {
        int length = record.length - DecodedRecord.HEADER_BYTES;
        try (JsonParser in = JSON.createParser(record, DecodedRecord.HEADER_BYTES, length)) {
            do {
                JsonToken token = in.nextToken();
                out.count();
                if (token == null) {
                    throw new IOException("it is empty");
                } else if (token.isNumeric()) {
                    out.generator().writeNumber(in.getText()); // as it is written, without rounding
                } else {
                    out.generator().copyCurrentEvent(in);
                }
            } while (!in.getParsingContext().inRoot());
            if (in.nextToken() != null) {
                throw new IOException("more data follows its end");
            }
        }
    }
}
