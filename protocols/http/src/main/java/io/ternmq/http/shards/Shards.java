package io.ternmq.http.shards;

import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.PeerShard;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.command.RejectedException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * The shards of a cluster, as seen from the local shard.
 *
 * @param shards indexed by number
 * @param localNumber the local shard's number
 * @param broker provides the other shards' metadata
 * @param executor runs work that is too slow for an event loop
 */
record Shards(List<ShardAddress> shards, int localNumber, ShardClient client, Broker broker, Executor executor) {
    /** Sends a request to one shard. */
    CompletableFuture<ShardResponse> request(ShardAddress shard, ShardRequest request) {
        return client.request(shard, request);
    }

    ShardAddress metadataShard() {
        return shards.get(0);
    }

    /** Returns the shard with this broker name; rejects an unknown name. */
    ShardAddress find(String name) {
        return shards.stream()
                .filter(shard -> shard.broker().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new ProblemException(Problem.invalidValue(ShardRequest.BROKER, name, "one of " + brokers())));
    }

    /** Returns all broker names, for error messages. */
    String brokers() {
        return shards.stream().map(ShardAddress::broker).collect(Collectors.joining(", "));
    }

    /** Returns this node's copy of a shard's topics and groups. */
    Catalog catalog(ShardAddress shard) {
        return shard.equals(shards.get(localNumber))
                ? broker.catalog()
                : broker.peerShards().stream()
                        .filter(other -> other.brokerName().equals(shard.broker()))
                        .findFirst()
                        .map(PeerShard::catalog)
                        .orElseThrow(RejectedException::busy);
    }
}
