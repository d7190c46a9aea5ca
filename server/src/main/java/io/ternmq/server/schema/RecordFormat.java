package io.ternmq.server.schema;

import io.ternmq.admin.DecodedRecord;
import java.io.IOException;
import java.util.Set;

/** A parsed schema, which converts its records to JSON. Thread-safe. */
interface RecordFormat {
    /** @param name what other schemas call this one, such as the path in a Protobuf import */
    record SchemaText(String name, String text) {}

    DecodedRecord.SchemaFormat format();

    /** Returns the names of the schema's records, which serializers may use in subjects. */
    Set<String> recordNames();

    /**
     * @param record with its header; not trusted
     * @throws IOException or any RuntimeException if the record is malformed
     */
    void write(byte[] record, BoundedJson out) throws IOException;
}
