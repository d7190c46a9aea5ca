package io.ternmq.protocol.batch;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ternmq.protocol.message.BinaryFields;
import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.PropertyNames;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** The record headers that reach what Kafka's protocol lacks. Consumers get them like any other header. */
public final class ExtensionHeaders {

    public static final String TAG = "tern-tag";

    /** Marks a body that a RocketMQ client has compressed and that the server could not decompress. */
    public static final String COMPRESSED = "tern-compressed";

    /** Consumers do not get this one, because a client that forwards headers would delay the record again. */
    public static final String DELAY_MS = "tern-delay-ms";

    public static final String ID = "tern-id";

    private static final String DELIVER_AT = "tern-deliver-at";

    private static final byte[] PREFIX = "tern-".getBytes(US_ASCII);

    private ExtensionHeaders() {}

    /** Returns whether the current record may have one of these headers. */
    static boolean mayBeIn(RecordCursor record) {
        for (int i = 0; i < record.headerCount; i++) {
            int at = record.nameIndex(i);
            if (record.nameLength(i) > PREFIX.length
                    && Arrays.equals(record.bytes, at, at + PREFIX.length, PREFIX, 0, PREFIX.length)) {
                return true;
            }
        }
        return false;
    }

    /** Adds the properties that the headers stand for. */
    static void apply(List<BinaryFields.Header> headers, Map<String, String> properties) {
        for (BinaryFields.Header header : headers) {
            switch (header.name()) {
                case TAG -> properties.put(PropertyNames.TAGS, text(header));
                case ID -> properties.put(PropertyNames.UNIQUE_KEY, text(header));
                case DELAY_MS -> properties.put(PropertyNames.TIMER_DELAY_MS, number(header));
                case DELIVER_AT -> properties.put(PropertyNames.TIMER_DELIVER_MS, number(header));
                default -> {}
            }
        }
    }

    private static String text(BinaryFields.Header header) {
        String text = BinaryFields.text(header.value());
        if (text == null) {
            throw new MalformedMessageException("header " + header.name(), "empty or binary", "text in UTF-8");
        }
        return text;
    }

    private static String number(BinaryFields.Header header) {
        String text = text(header);
        if (!text.matches("[0-9]{1,18}")) {
            throw new MalformedMessageException(
                    "header " + header.name(), "'" + text + "'", "milliseconds, in decimal digits");
        }
        return text;
    }
}
