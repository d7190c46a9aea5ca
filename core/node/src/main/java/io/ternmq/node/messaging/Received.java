package io.ternmq.node.messaging;

import java.util.List;

/**
 * The result of a receive.
 *
 * @param deliveries all from one shard; empty if no message arrived in time
 * @param missing if there are no deliveries, the broker names of the shards that could not be asked
 */
public record Received(List<Delivery> deliveries, List<String> missing) {
    static final Received NOTHING = new Received(List.of(), List.of());
}
