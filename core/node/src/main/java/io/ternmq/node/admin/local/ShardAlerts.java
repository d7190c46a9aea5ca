package io.ternmq.node.admin.local;

import io.ternmq.admin.AlertAdmin;

/** The alerts of the metadata shard. The server {@linkplain io.ternmq.node.Node#provide provides} them. */
public interface ShardAlerts extends AlertAdmin {
    /**
     * Validates a channel of a definitions document, which has no secrets.
     *
     * @return false if the channel cannot be created without its secret address
     */
    boolean canImport(String name, ChannelChange channel);
}
