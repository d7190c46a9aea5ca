package io.ternmq.shard.lease;

import io.ternmq.shard.delivery.Deadlines;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An active canary lane of a group and topic. It exists as long as it has a member. Shard thread only. */
final class Lane implements Deadlines.Timed {
    private final Lanes lanes;
    private final LaneKey key;
    private final Map<String, LaneMembership> memberships = new HashMap<>();
    private long timerId = Deadlines.NONE;

    record LaneKey(String group, String topic, String lane) {}

    Lane(Lanes lanes, LaneKey key) {
        this.lanes = lanes;
        this.key = key;
    }

    LaneKey key() {
        return key;
    }

    /** Adds or refreshes a member. Returns null if the lane is full. */
    @Nullable
    LaneMembership join(String member, long nowMs, Deadlines deadlines) {
        LaneMembership membership = memberships.get(member);
        if (membership == null && memberships.size() < Lanes.MEMBERS_MAX) {
            membership = new LaneMembership(nowMs);
            memberships.put(member, membership);
        } else if (membership != null) {
            membership.heartbeat(nowMs);
        }
        if (timerId == Deadlines.NONE) {
            checkLater(nowMs + Lanes.ALIVE_MS, deadlines);
        }
        return membership;
    }

    /** Removes a member, and returns whether it was the last. */
    boolean leave(String member) {
        LaneMembership membership = memberships.remove(member);
        if (membership == null) {
            return false;
        }
        membership.leave();
        return memberships.isEmpty();
    }

    void cancelTimer(Deadlines deadlines) {
        deadlines.cancel(timerId);
        timerId = Deadlines.NONE;
    }

    @Override
    public void due(long nowMs) {
        timerId = Deadlines.NONE;
        memberships.values().removeIf(membership -> membership.untilMs(nowMs) <= nowMs);
        if (memberships.isEmpty()) {
            lanes.ended(this);
        } else {
            long nextMs = memberships.values().stream()
                    .mapToLong(membership -> membership.untilMs(nowMs))
                    .max()
                    .orElse(nowMs);
            checkLater(nextMs, lanes.deadlines());
        }
    }

    private void checkLater(long atMs, Deadlines deadlines) {
        timerId = deadlines.schedule(this, atMs);
    }
}
