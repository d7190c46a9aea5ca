package io.ternmq.broker.core;

import java.util.Collection;
import java.util.Map;
import java.util.Set;

/** Looks up what consumer groups consume in the other shards. */
public interface PeerConsumption {

    PeerConsumption NONE = groups -> Map.of();

    /**
     * Returns, by group, the topics in which another shard has both the group and offsets of it. Blocks briefly, and
     * leaves out the shards that do not respond.
     */
    Map<String, Set<String>> topics(Collection<String> groups);
}
