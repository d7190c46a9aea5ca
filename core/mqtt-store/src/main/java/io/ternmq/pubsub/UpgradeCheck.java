package io.ternmq.pubsub;

import org.jspecify.annotations.Nullable;

/** Checks whether every node that could lead the metadata shard can read the on-disk pages of MQTT state. */
@FunctionalInterface
public interface UpgradeCheck {
    /** Returns null if all nodes can, or else describes a node that may be too old. Blocks while it asks them. */
    @Nullable
    String problem();
}
