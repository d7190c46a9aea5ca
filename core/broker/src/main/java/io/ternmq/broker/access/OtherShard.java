package io.ternmq.broker.access;

import io.ternmq.broker.catalog.Catalog;

/**
 * Another shard of the same cluster, which clients take for another broker.
 *
 * @param number of the shard; the first one is 0
 * @param brokerName that clients see
 * @param address where the node answers RocketMQ's clients that leads it, HOST:PORT
 * @param detour the address of a node that forwards requests to the leader; the same address when there is no other node
 * @param portsAbove by how much its ports are above those of this shard; may be negative
 * @param catalog its committed topics, groups and settings, as this node has them
 */
public record OtherShard(
        int number, String brokerName, String address, String detour, int portsAbove, Catalog catalog) {}
