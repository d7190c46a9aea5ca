package io.ternmq.broker.core;

import io.ternmq.shard.catalog.Catalog;

/**
 * Another shard of the same cluster, which clients see as another broker.
 *
 * @param number the shard number; 0 is the metadata shard
 * @param brokerName the name that clients see
 * @param address HOST:PORT of the peer's leader for RocketMQ clients
 * @param proxyAddress the address of a node that proxies requests to the leader; the leader's address if there is no
 *     other node; empty without a cluster
 * @param portOffset the peer's port numbers minus those of the local shard; may be negative
 * @param catalog this node's view of the peer's committed topics, groups and settings
 */
public record PeerShard(
        int number, String brokerName, String address, String proxyAddress, int portOffset, Catalog catalog) {}
