package io.ternmq.broker.admin;

import java.util.Collections;
import java.util.SortedMap;

/**
 * The stored form of {@link RedriveMarks}.
 *
 * @param fenceOffset negative if there is no fence
 * @param ahead the log position of each redriven letter above the floor, by offset
 */
public record RedrivenLetters(long floor, long fenceOffset, long fencePosition, SortedMap<Long, Long> ahead) {

    public static final RedrivenLetters NONE = new RedrivenLetters(0, -1, 0, Collections.emptySortedMap());
}
