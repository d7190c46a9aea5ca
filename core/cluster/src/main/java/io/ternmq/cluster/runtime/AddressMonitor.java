package io.ternmq.cluster.runtime;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.protocol.net.HostResolver;
import java.util.List;

/**
 * Keeps the addresses of a shard's members current. A follower talks to no other follower, but must know where they are
 * if the leader fails while DNS is down. Single-threaded.
 */
final class AddressMonitor {
    static final long ROUND_MS = 500;
    static final int ROUNDS_PER_LOOKUP = 6;

    private final HostResolver names;
    private long rounds;

    AddressMonitor(HostResolver names) {
        this.names = names;
    }

    void check(List<NodeAddress> members) {
        if (rounds++ % ROUNDS_PER_LOOKUP == 0) {
            members.forEach(member -> names.refresh(member.host()));
        }
    }
}
