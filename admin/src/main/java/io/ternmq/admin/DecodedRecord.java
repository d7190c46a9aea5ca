package io.ternmq.admin;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A body or key, decoded with its schema from a schema registry.
 *
 * @param format null unless the caller may see the schema
 * @param text the record as JSON if it is {@link Outcome#DECODED}; otherwise the reason why it is not
 * @param cost the work that decoding took, measured in characters of JSON, so that a search can limit its time
 */
public record DecodedRecord(
        Outcome outcome, int schemaId, @Nullable SchemaFormat format, String text, int cost) {
    /** A zero byte and the schema's id precede the data. */
    public static final int HEADER_BYTES = 5;

    /** Larger records are not decoded. */
    public static final int BYTES_MAX = 1024 * 1024;

    public static final DecodedRecord PLAIN = new DecodedRecord(Outcome.PLAIN, 0, null, "", 0);

    public enum SchemaFormat {
        AVRO,
        PROTOBUF,
        JSON_SCHEMA
    }

    public enum Outcome {
        /** The bytes were not written with a schema. */
        PLAIN,
        DECODED,
        /** The schema is being fetched, so the caller should ask again in a moment. */
        PENDING,
        /** The registry does not respond, or responds with an error. */
        UNAVAILABLE,
        /** Asking again will not help: the schema is unknown or hidden, or the record is malformed or too large. */
        UNDECODABLE
    }

    /** Returns the schema id with which the bytes begin; 0 if they are not in Confluent's wire format. */
    public static int schemaIdOf(byte[] bytes) {
        return bytes.length < HEADER_BYTES || bytes[0] != 0
                ? 0
                : Math.max(0, ByteBuffer.wrap(bytes).getInt(1));
    }

    public static DecodedRecord failed(Outcome outcome, int schemaId, String reason) {
        return new DecodedRecord(outcome, schemaId, null, reason, 0);
    }

    /** Returns the result for a record of more than {@link #BYTES_MAX}. */
    public static DecodedRecord tooLarge(int schemaId) {
        return failed(Outcome.UNDECODABLE, schemaId, "the record has over " + BYTES_MAX + " bytes");
    }

    public static AdminException noRegistry() {
        return AdminException.unsupported("schema-registry.url: none (expected: a server with a schema registry)");
    }
}
