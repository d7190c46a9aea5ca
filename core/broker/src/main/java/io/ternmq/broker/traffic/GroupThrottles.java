package io.ternmq.broker.traffic;

import io.ternmq.protocol.limit.ClientThrottles;
import io.ternmq.protocol.limit.Rate;
import io.ternmq.protocol.limit.Throttle;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.GroupRates;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.concurrent.EpochClock;

/** The rate limiters of the groups that have a limit. Thread-safe. */
public final class GroupThrottles {
    /** At this size the cache is cleared, which gives each group a fresh one-second burst. */
    static final int COUNT_MAX = 4_096;

    private final EpochClock clock;
    private final ConcurrentHashMap<String, Limited> limited = new ConcurrentHashMap<>();

    private record Limited(Map<String, String> attributes, GroupRates rates, Throttle throttle) {}

    public GroupThrottles(EpochClock clock) {
        this.clock = clock;
    }

    /**
     * Returns the limiter for a member of the group.
     *
     * @param group the current configuration; changed attributes reset the limiter
     * @param client the limiters of the member's connection
     */
    public ConsumeLimiter limiter(GroupConfig group, ClientThrottles client) {
        if (group.attributes().isEmpty()) {
            return ConsumeLimiter.UNLIMITED;
        }
        Limited found = limited.get(group.name());
        if (found == null || !found.attributes().equals(group.attributes())) {
            found = put(group);
        }
        return found.rates().isUnlimited()
                ? ConsumeLimiter.UNLIMITED
                : new ConsumeLimiter(
                        found.throttle(),
                        client.receiving(group.name(), found.rates().client(), clock.time()),
                        null);
    }

    int count() {
        return limited.size();
    }

    private Limited put(GroupConfig group) {
        GroupRates rates = ratesOf(group);
        Rate rate = rates.group();
        Limited created = new Limited(
                group.attributes(), rates, rate.isUnlimited() ? Throttle.UNLIMITED : new Throttle(rate, clock.time()));
        if (limited.size() >= COUNT_MAX) {
            limited.clear();
        }
        limited.put(group.name(), created);
        return created;
    }

    /**
     * Parses the group's rate limits; unlimited if they are malformed. Attributes are validated when they are written,
     * but those stored by a version without rate limits may be malformed.
     */
    private static GroupRates ratesOf(GroupConfig group) {
        try {
            return GroupRates.of(group);
        } catch (IllegalArgumentException e) {
            return GroupRates.UNLIMITED;
        }
    }
}
