package io.ternmq.protocol.limit;

import java.util.LinkedHashMap;
import java.util.Map;

/** The rate limiters of one connection: one for sending and one per consumer group. Thread-safe. */
public final class ClientThrottles {
    /** The maximum number of group limiters per connection; the least recently used is evicted. */
    static final int GROUPS_MAX = 64;

    /**
     * The limiters shared by all clients that have no connection. Their sends are unlimited. For a group's per-member
     * rate limit, all these clients together count as one member.
     */
    public static final ClientThrottles UNLIMITED = new ClientThrottles(Rate.UNLIMITED, 0);

    private volatile Throttle sending;
    private final Map<String, Throttle> receiving = new LinkedHashMap<>(4, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Throttle> eldest) {
            return size() > GROUPS_MAX;
        }
    };

    public ClientThrottles(Rate sendRate, long nowMs) {
        this.sending = Throttle.UNLIMITED;
        setSendRate(sendRate, nowMs);
    }

    /** Changes the send rate limit. If the rate differs, the token bucket starts full. */
    public void setSendRate(Rate sendRate, long nowMs) {
        if (!sending.rate().equals(sendRate)) {
            sending = sendRate.isUnlimited() ? Throttle.UNLIMITED : new Throttle(sendRate, nowMs);
        }
    }

    public boolean limitsSends() {
        return sending != Throttle.UNLIMITED;
    }

    public void chargeSend(int messages, long bytes, long nowMs) {
        sending.charge(messages, bytes, nowMs);
    }

    /** Returns how long the connection must pause to be within its send rate again. */
    public long sendWaitMs(long nowMs) {
        return limitsSends() ? sending.waitMs(nowMs) : 0;
    }

    public Throttle receiving(String group, Rate rate, long nowMs) {
        if (rate.isUnlimited()) {
            return Throttle.UNLIMITED;
        }
        synchronized (receiving) {
            return receiving.compute(
                    group,
                    (name, known) -> known != null && known.rate().equals(rate) ? known : new Throttle(rate, nowMs));
        }
    }
}
