package io.ternmq.http.shards;

/**
 * The HTTP address of a shard.
 *
 * @param broker the shard's broker name, as clients see it
 * @param host this node, which proxies to the shard's leader
 * @param port the shard's port on this node
 */
public record ShardAddress(String broker, String host, int port) {}
