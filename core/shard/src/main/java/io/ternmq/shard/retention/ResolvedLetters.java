package io.ternmq.shard.retention;

import io.ternmq.log.ReadScratch;
import io.ternmq.shard.catalog.Topic;

/** Tells retention which dead letters have been retried or redriven. Called on the log's background thread. */
public interface ResolvedLetters {
    ResolvedLetters NONE = (topic, scratch) -> 0;

    /** Returns the offset before which all messages of the topic's first queue are resolved. May read the log. */
    long end(Topic topic, ReadScratch scratch);
}
