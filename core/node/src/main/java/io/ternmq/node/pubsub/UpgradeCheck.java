package io.ternmq.node.pubsub;

import org.jspecify.annotations.Nullable;

/** A service of a cluster node's metadata shard: whether every node that could lead it can read MQTT's pages. */
@FunctionalInterface
public interface UpgradeCheck {
    /** Returns null if they all can, or else which node may not. Blocks while it asks them. */
    @Nullable
    String problem();
}
