package io.ternmq.protocol.batch;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ternmq.protocol.message.IdRange;
import io.ternmq.protocol.message.UniqueKeys;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** The ids of a batch's messages. Without a trailer, they count up from the first. Not thread-safe. */
final class BatchIds {
    static final byte[] DIGITS = "0123456789ABCDEF".getBytes(US_ASCII);
    static final int DIGIT_BITS = 4;

    final @Nullable BatchTrailer trailer;
    private final byte[] id;
    private final long firstNumber;

    /** @param firstId in the format of {@link UniqueKeys} */
    BatchIds(String firstId, @Nullable BatchTrailer trailer) {
        this.trailer = trailer;
        this.id = firstId.getBytes(US_ASCII);
        this.firstNumber = HexFormat.fromHexDigitsToLong(firstId, BatchTrailer.PREFIX_BYTES, UniqueKeys.LENGTH);
    }

    /** Overwrites the digits after the prefix of the id that begins at the index. */
    static void writeNumber(long number, byte[] bytes, int index) {
        long rest = number;
        for (int i = UniqueKeys.LENGTH - 1; i >= BatchTrailer.PREFIX_BYTES; i--, rest >>>= DIGIT_BITS) {
            bytes[index + i] = DIGITS[(int) rest & 0xF];
        }
    }

    long number(int index) {
        return trailer == null ? firstNumber + index : trailer.idNumber(index);
    }

    /** Returns a message's id, which is valid until the next call. */
    byte[] of(int index) {
        writeNumber(number(index), id, 0);
        return id;
    }

    /** Returns whether the message is in another {@link IdRange} than the previous one. */
    boolean beginsRange(int index) {
        return index == 0 || number(index) / IdRange.IDS_MAX != number(index - 1) / IdRange.IDS_MAX;
    }
}
