package io.ternmq.http.call;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import java.io.IOException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A JSON parser that estimates how much heap data binding allocates for the parsed tokens, and reports the estimate as
 * parsing proceeds. Skipped values are not counted.
 */
final class MeteredParser extends JsonParserDelegate {
    /** The estimated heap size of a short string, including its share of two hash map entries. */
    private static final int STRING_BYTES = 96;

    private static final int OTHER_TOKEN_BYTES = 32;
    private static final int REPORT_BYTES = 16 * 1024;

    private final byte[] source;
    private final LongConsumer charge;
    private int unreportedBytes;

    /**
     * @param source the parser's input
     * @param charge receives byte counts, and throws to abort
     */
    MeteredParser(JsonParser parser, byte[] source, LongConsumer charge) {
        super(parser);
        this.source = source;
        this.charge = charge;
    }

    @Override
    public @Nullable JsonToken nextToken() throws IOException {
        JsonToken token = super.nextToken();
        boolean isString = token == JsonToken.FIELD_NAME || token == JsonToken.VALUE_STRING;
        unreportedBytes += isString ? STRING_BYTES : OTHER_TOKEN_BYTES;
        if (unreportedBytes >= REPORT_BYTES) {
            charge.accept(unreportedBytes);
            unreportedBytes = 0;
        }
        return token;
    }

    /** Skips the current member value, and returns it unparsed. */
    RawJson captureValue() throws IOException {
        return RawJson.capture(delegate, source);
    }
}
