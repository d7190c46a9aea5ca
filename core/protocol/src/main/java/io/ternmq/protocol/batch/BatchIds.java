package io.ternmq.protocol.batch;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ternmq.protocol.message.IdRange;
import io.ternmq.protocol.message.UniqueKeys;
import java.util.HexFormat;

/** The ids of a batch's messages, which count up from the first in the last four digits. Not thread-safe. */
final class BatchIds {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final int COUNTER = UniqueKeys.LENGTH - 4;
    private static final int DIGIT_BITS = 4;

    private final byte[] id;
    private final int firstCounter;

    /** @param firstId in the format of {@link UniqueKeys} */
    BatchIds(String firstId) {
        this.id = firstId.getBytes(US_ASCII);
        this.firstCounter = HexFormat.fromHexDigits(firstId, COUNTER, UniqueKeys.LENGTH);
    }

    /** Returns a message's id, which is valid until the next call. */
    byte[] of(int index) {
        int counter = firstCounter + index;
        for (int i = UniqueKeys.LENGTH - 1; i >= COUNTER; i--, counter >>>= DIGIT_BITS) {
            id[i] = (byte) HEX.toLowHexDigit(counter);
        }
        return id;
    }

    /** Returns whether the message is the batch's first in its {@link IdRange}. */
    boolean beginsRange(int index) {
        return index == 0 || (firstCounter + index) % IdRange.IDS_MAX == 0;
    }
}
