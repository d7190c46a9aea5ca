package io.ternmq.server;

import io.ternmq.node.Node;

/** The services above the shards. Built once per node, before it leads any shard. */
final class NodeServices implements AutoCloseable {
    private final Node node;

    NodeServices(Node node) {
        this.node = node;
    }

    Node node() {
        return node;
    }

    @Override
    public void close() {
        node.close();
    }
}
