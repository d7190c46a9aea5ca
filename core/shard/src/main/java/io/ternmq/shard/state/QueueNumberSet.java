package io.ternmq.shard.state;

import java.util.stream.IntStream;
import org.agrona.collections.Long2LongHashMap;

/** A set of queue numbers whose size does not depend on how high they are: a sparse bit set. Not thread-safe. */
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

    /** Returns how many aligned runs of 64 numbers have a member. */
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
