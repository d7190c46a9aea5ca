package io.ternmq.protocol.batch;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ReservedProperties;
import java.util.Arrays;

/** Recognizes the properties that a batch of TernMQ's client may carry as headers. Not thread-safe. */
final class ClientHeaderNames {
    static final int COUNT_MAX = 64;
    static final byte[] TAG = ExtensionHeaders.TAG.getBytes(UTF_8);

    /** The last accepted name at each place. A producer's messages mostly repeat them. */
    private final byte[][] accepted = new byte[COUNT_MAX][0];

    /** Returns whether the name means nothing to the broker. */
    boolean isOrdinary(int header, byte[] bytes, int index, int length) {
        if (header >= COUNT_MAX || length == 0) {
            return false;
        }
        if (Arrays.equals(bytes, index, index + length, accepted[header], 0, accepted[header].length)) {
            return true;
        }
        String name = new String(bytes, index, length, UTF_8);
        boolean isOrdinary = name.chars().allMatch(c -> c >= ' ')
                && !ReservedProperties.contains(name)
                && !name.startsWith("tern-")
                && !name.equals(PropertyNames.COPIED_FROM)
                && !name.equals(PropertyNames.REDRIVEN_FROM);
        if (isOrdinary) {
            accepted[header] = Arrays.copyOfRange(bytes, index, index + length);
        }
        return isOrdinary;
    }

    static boolean isTag(RecordCursor record, int header) {
        int at = record.nameIndex(header);
        return Arrays.equals(record.bytes, at, at + record.nameLength(header), TAG, 0, TAG.length);
    }
}
