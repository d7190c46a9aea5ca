package io.ternmq.client.offset;

import io.ternmq.Partition;
import io.ternmq.engine.ReadRequest;
import io.ternmq.protocol.remoting.HostPort;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the follower that a server has suggested for a reader's next pull, and the followers that failed.
 * Thread-safe.
 */
final class FollowerChoice {

    private static final Logger LOG = LoggerFactory.getLogger(FollowerChoice.class);

    private static final long AVOID_NS = TimeUnit.SECONDS.toNanos(30);

    /**
     * The maximum number of entries in each map. A full map is cleared, which at worst sends each reader's next pull to
     * the leader.
     */
    private static final int ENTRIES_MAX = 16_384;

    private final NanoClock clock;
    private final Map<Reading, HostPort> suggested = new ConcurrentHashMap<>();
    private final Map<HostPort, Long> failedNs = new ConcurrentHashMap<>();

    private record Reading(String group, Partition partition) {}

    FollowerChoice(NanoClock clock) {
        this.clock = clock;
    }

    /** Returns the follower to pull from, or null to pull from the leader. A suggestion applies to one pull. */
    @Nullable
    HostPort next(ReadRequest request) {
        HostPort follower =
                suggested.isEmpty() ? null : suggested.remove(new Reading(request.group(), request.partition()));
        if (follower == null) {
            return null;
        }
        failedNs.values().removeIf(sinceNs -> clock.nanoTime() - sinceNs >= AVOID_NS);
        return failedNs.containsKey(follower) ? null : follower;
    }

    void onResponse(ReadRequest request, @Nullable String address) {
        if (address != null) {
            if (suggested.size() >= ENTRIES_MAX) {
                suggested.clear();
            }
            HostPort.parse(address)
                    .ifPresent(follower -> suggested.put(new Reading(request.group(), request.partition()), follower));
        }
    }

    void onFailure(HostPort follower) {
        if (failedNs.put(follower, clock.nanoTime()) == null) {
            LOG.warn(
                    "Failed to read from the follower {}; reading from the leader for {} s",
                    follower,
                    TimeUnit.NANOSECONDS.toSeconds(AVOID_NS));
        }
    }
}
