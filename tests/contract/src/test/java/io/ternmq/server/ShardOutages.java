package io.ternmq.server;

import io.ternmq.node.ShardHandle;
import java.util.Objects;

/** Takes a shard away from a server in the test's process. */
public final class ShardOutages {
    private ShardOutages() {}

    /** Leaves the shard without a leader, until the server restarts. */
    public static void begin(TernServer server, int shard) {
        ShardHandle handle = server.node().router().shard(shard);
        handle.resign(Objects.requireNonNull(handle.local()));
    }
}
