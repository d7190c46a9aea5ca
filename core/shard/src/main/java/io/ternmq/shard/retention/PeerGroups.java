package io.ternmq.shard.retention;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Asks the other shards for groups that consume a topic there and have no offsets in this shard yet. */
public interface PeerGroups {
    /** For a queue with a single shard: never finds other groups. */
    PeerGroups NONE = new PeerGroups() {
        @Override
        public boolean hasPeers() {
            return false;
        }

        @Override
        public CompletableFuture<Map<String, String>> otherGroups(Map<String, Set<String>> known) {
            return CompletableFuture.completedFuture(Map.of());
        }
    };

    default boolean hasPeers() {
        return true;
    }

    /**
     * Starts the search. Runs on the shard thread, and must neither block nor throw.
     *
     * @param known by topic, the groups that this shard knows
     * @return by topic, an additional group, or an empty name if its shard does not name it. Fails if any shard does
     *     not respond, and is cancelled on a timeout
     */
    CompletableFuture<Map<String, String>> otherGroups(Map<String, Set<String>> known);
}
