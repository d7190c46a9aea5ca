package io.ternmq.http.call;

import io.ternmq.admin.DecodedRecord;
import org.jspecify.annotations.Nullable;

/**
 * A body or key that was written with a schema, in API responses. It has either {@code json} or {@code problem}. The
 * JSON is a string, so that it can be truncated, and so that browsers do not round its numbers.
 */
public record DecodedJson(
        int schemaId,
        DecodedRecord.@Nullable SchemaFormat format,
        @Nullable String json,
        boolean truncated,
        @Nullable String problem) {

    /** Returns null for bytes that were not written with a schema. */
    public static @Nullable DecodedJson of(DecodedRecord record, int charsMax) {
        String text = record.text();
        if (record.outcome() != DecodedRecord.Outcome.DECODED) {
            return record.outcome() == DecodedRecord.Outcome.PLAIN
                    ? null
                    : new DecodedJson(record.schemaId(), record.format(), null, false, text);
        }
        int end = Math.min(text.length(), charsMax);
        if (end > 0 && end < text.length() && Character.isLowSurrogate(text.charAt(end))) {
            end--;
        }
        return new DecodedJson(record.schemaId(), record.format(), text.substring(0, end), end < text.length(), null);
    }
}
