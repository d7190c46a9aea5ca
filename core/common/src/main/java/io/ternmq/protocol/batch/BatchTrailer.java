package io.ternmq.protocol.batch;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.UniqueKeys;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Follows a batch of TernMQ's client, with the fields that Kafka's consumers do not get. It is not compressed, so a
 * follower learns the ids cheaply. Immutable.
 * <pre>
 *   trailer   version 1 · the prefix of all ids 20 · one item per message
 *   item      varint: (the id's number - the previous one) * 8 + flags · [length, ordering key] · [length, lane]
 * </pre>
 * An id is the prefix and its number in 12 hexadecimal digits.
 */
public final class BatchTrailer {
    /** The most messages in a batch with a trailer. */
    public static final int COUNT_MAX = 4_096;

    static final byte VERSION = 1;
    static final int PREFIX_BYTES = 20;
    static final int FLAG_BITS = 3;
    static final int ORDERING_MASK = 3;

    /** The record's key is the ordering key, and the message has no key. */
    static final int ONLY_ORDERING_KEY = 1;

    static final int KEY_IS_ORDERING_KEY = 2;
    static final int ORDERING_KEY_FOLLOWS = 3;
    static final int LANE_FOLLOWS = 4;

    private static final int NUMBER_BITS = 48;

    /** For each message: the index and length of its ordering key, and those of its lane. */
    private static final int INTS_PER_ITEM = 4;

    final byte[] bytes;
    private final long[] items;
    private int[] texts = {};

    /** @throws MalformedMessageException unless the bytes are exactly a trailer for that many messages */
    BatchTrailer(byte[] bytes, int count) {
        if (count < 1 || count > COUNT_MAX) {
            throw new MalformedMessageException("record count", count, "1.." + COUNT_MAX);
        }
        if (bytes.length <= PREFIX_BYTES
                || bytes[0] != VERSION
                || !MessageKeyText.isVisibleAscii(bytes, 1, PREFIX_BYTES)) {
            throw new MalformedMessageException(
                    "trailer", bytes.length + " bytes", "version 1 and the prefix of the ids");
        }
        this.bytes = bytes;
        this.items = new long[count];
        RecordCursor in = RecordCursor.ofFields(bytes, 1 + PREFIX_BYTES);
        long number = 0;
        for (int i = 0; i < count; i++) {
            long item = in.varint(Long.SIZE);
            number += item >> FLAG_BITS;
            if (number >>> NUMBER_BITS != 0) {
                throw new MalformedMessageException("id", number, "12 hexadecimal digits");
            }
            items[i] = (number << FLAG_BITS) | (item & (ORDERING_MASK | LANE_FOLLOWS));
            if ((item & ORDERING_MASK) == ORDERING_KEY_FOLLOWS) {
                readText(in, i * INTS_PER_ITEM);
            }
            if ((item & LANE_FOLLOWS) != 0) {
                readText(in, i * INTS_PER_ITEM + 2);
            }
        }
        if (in.skip(0) != bytes.length) {
            throw new MalformedMessageException("trailer", bytes.length + " bytes", in.skip(0) + " bytes");
        }
    }

    /** Returns whether one of a valid trailer's first messages has an ordering key or a lane. Allocates no items. */
    static boolean hasFlags(byte[] bytes, int count) {
        RecordCursor in = RecordCursor.ofFields(bytes, 1 + PREFIX_BYTES);
        for (int i = 0; i < count; i++) {
            if ((in.varint(Long.SIZE) & (ORDERING_MASK | LANE_FOLLOWS)) != 0) {
                return true;
            }
        }
        return false;
    }

    private void readText(RecordCursor in, int slot) {
        if (texts.length == 0) {
            texts = new int[items.length * INTS_PER_ITEM];
        }
        texts[slot + 1] = in.length("text length", 1);
        texts[slot] = in.skip(texts[slot + 1]);
    }

    public int count() {
        return items.length;
    }

    /** Returns the bytes of a trailer in which these messages have only their ids. */
    byte[] withoutTexts(BitSet deleted) {
        var out = new VarintOutput();
        out.put(bytes, 0, 1 + PREFIX_BYTES);
        for (int i = 0; i < items.length; i++) {
            int flags = deleted.get(i) ? 0 : flags(i);
            out.varint(((idNumber(i) - (i == 0 ? 0 : idNumber(i - 1))) << FLAG_BITS) | flags);
            if ((flags & ORDERING_MASK) == ORDERING_KEY_FOLLOWS) {
                out.sized(bytes, orderingKeyIndex(i), orderingKeyLength(i));
            }
            if ((flags & LANE_FOLLOWS) != 0) {
                out.sized(bytes, laneIndex(i), laneLength(i));
            }
        }
        return Arrays.copyOf(out.bytes, out.length);
    }

    String firstId() {
        byte[] id = new byte[UniqueKeys.LENGTH];
        writeId(0, id);
        return new String(id, US_ASCII);
    }

    /** Writes the {@link UniqueKeys#LENGTH} bytes of a message's id. */
    public void writeId(int i, byte[] id) {
        System.arraycopy(bytes, 1, id, 0, PREFIX_BYTES);
        BatchIds.writeNumber(idNumber(i), id, 0);
    }

    long idNumber(int i) {
        return items[i] >>> FLAG_BITS;
    }

    int flags(int i) {
        return (int) items[i] & (ORDERING_MASK | LANE_FOLLOWS);
    }

    /** Returns whether the message has an ordering key. */
    public boolean isOrdered(int i) {
        return (flags(i) & ORDERING_MASK) != 0;
    }

    int orderingKeyIndex(int i) {
        return texts[i * INTS_PER_ITEM];
    }

    int orderingKeyLength(int i) {
        return texts[i * INTS_PER_ITEM + 1];
    }

    int laneIndex(int i) {
        return texts[i * INTS_PER_ITEM + 2];
    }

    int laneLength(int i) {
        return texts[i * INTS_PER_ITEM + 3];
    }

    int heapBytes() {
        return bytes.length + items.length * Long.BYTES + texts.length * Integer.BYTES;
    }
}
