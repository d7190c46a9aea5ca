package io.ternmq.shard.state;

import java.util.stream.IntStream;
import org.agrona.collections.Long2LongHashMap;

/** A sparse bit set of queue numbers. Its memory use does not depend on how large the numbers are. Not thread-safe. */
final class QueueNumberSet {
    private static final int WORD_SHIFT = 6;

    private final Long2LongHashMap words = new Long2LongHashMap(0);

    boolean contains(int queueNo) {
        return (words.get((long) queueNo >>> WORD_SHIFT) & (1L << queueNo)) != 0;
    }

    void set(int queueNo, boolean isContained) {
        long wordNo = (long) queueNo >>> WORD_SHIFT;
        long word = isContained ? words.get(wordNo) | (1L << queueNo) : words.get(wordNo) & ~(1L << queueNo);
        if (word == 0) {
            words.remove(wordNo);
        } else {
            words.put(wordNo, word);
        }
    }

    /** Returns how many aligned blocks of 64 consecutive numbers contain at least one member of the set. */
    int runCount() {
        return words.size();
    }

    /** Returns the members in ascending order. */
    int[] toArray() {
        IntStream.Builder members = IntStream.builder();
        words.forEachLong((wordNo, word) -> {
            for (long left = word; left != 0; left &= left - 1) {
                members.add((int) (wordNo << WORD_SHIFT) + Long.numberOfTrailingZeros(left));
            }
        });
        return members.build().sorted().toArray();
    }
}
