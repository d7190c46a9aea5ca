package io.ternmq.shard.command;

/** The callback of a command that may wait in the shard, as a long poll. Called on the shard thread. */
public interface PollOutcome<T> extends Outcome<T> {

    /** Returns whether nobody waits for the outcome any more. Abandoned polls are removed lazily. */
    default boolean isAbandoned() {
        return false;
    }

    /** Returns the heap that the caller's side of the request holds, beyond the {@linkplain Command#heapBytes usual}. */
    default int heapBytes() {
        return 0;
    }
}
