package io.ternmq.shard.tail;

import java.util.Set;

/** Selects the topics to tail. Thread-safe for reading. */
public interface TopicSelection {
    boolean include(String topic);

    /** Returns the selected topics or a superset; empty if all are selected or there are too many to list. */
    Set<String> names();

    /** Returns a counter that changes with the selection. */
    long version();
}
