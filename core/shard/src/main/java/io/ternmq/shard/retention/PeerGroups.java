package io.ternmq.shard.retention;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Asks the other shards for groups that consume a topic there and have no offsets in this shard yet. */
public interface PeerGroups {
    /** For a server with a single shard: never finds other groups. */
    PeerGroups NONE = known -> CompletableFuture.completedFuture(Set.of());

    /**
     * Starts the search. Runs on the shard thread, and must neither block nor throw.
     *
     * @param known by topic, the groups with offsets in this shard
     * @return the topics that have an additional group; fails if any shard does not respond, and is cancelled on a
     *     timeout
     */
    CompletableFuture<Set<String>> topicsWithOthers(Map<String, Set<String>> known);
}
