package io.ternmq.node.messaging;

import io.ternmq.broker.member.Pollers;
import io.ternmq.node.LocalShard;
import java.util.Map;
import java.util.Set;

/**
 * A consumer without a persistent connection to the shards, as shown in member lists.
 *
 * @param clientId identifies the consumer within its group
 */
public record PollingMember(Profile profile, String clientId, String address) {
    void seen(LocalShard shard, String group, String topic, long waitMs) {
        shard.broker()
                .membership()
                .pollers()
                .seen(
                        new Pollers.Poller(
                                group, clientId, address, profile.protocol(), Set.of(topic), false, Map.of()),
                        waitMs);
    }
}
