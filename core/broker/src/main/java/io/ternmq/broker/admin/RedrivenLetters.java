package io.ternmq.broker.admin;

import io.ternmq.broker.legacy.RedrivenLettersText;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import java.util.Collections;
import java.util.SortedMap;

/**
 * The stored form of {@link RedriveMarks}.
 *
 * @param fenceOffset negative if there is no fence
 * @param ahead the log position of each redriven letter above the floor, by offset
 */
public record RedrivenLetters(long floor, long fenceOffset, long fencePosition, SortedMap<Long, Long> ahead) {
    /** By dead-letter topic, broker and queue id. */
    static final StateType<RedrivenLetters> TYPE =
            StateType.of(StateKind.REDRIVE_MARKS, RedrivenLetters.class, new RedrivenLettersText());

    public static final RedrivenLetters NONE = new RedrivenLetters(0, -1, 0, Collections.emptySortedMap());
}
