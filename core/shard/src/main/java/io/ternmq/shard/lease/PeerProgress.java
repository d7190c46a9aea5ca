package io.ternmq.shard.lease;

import io.ternmq.protocol.partition.Fences;
import io.ternmq.protocol.partition.Unfinished;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Asks the other shards what a group has left before a topic's {@linkplain Fences fences}. */
public interface PeerProgress {
    /** For a server with a single shard. */
    PeerProgress NONE = (group, topic, epochs) ->
            CompletableFuture.completedFuture(Collections.nCopies(epochs.size(), Unfinished.NONE));

    /**
     * Starts the query. Runs on the shard thread, and must neither block nor throw.
     *
     * @return the sum over all other shards, for each epoch; fails if any shard does not respond, and is cancelled on a
     *     timeout
     */
    CompletableFuture<List<Unfinished>> unfinished(String group, String topic, List<Integer> epochs);
}
