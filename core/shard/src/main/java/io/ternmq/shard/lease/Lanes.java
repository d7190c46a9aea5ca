package io.ternmq.shard.lease;

import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.delivery.Deadlines;
import io.ternmq.shard.lease.Lane.LaneKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the active canary lanes per group and topic. A lane opens with a member's first request. It ends when its
 * last member leaves, or when no member is in a long poll and none has received, acknowledged or renewed for
 * {@link #ALIVE_MS}. Only shard time is used, so the behaviour is deterministic.
 *
 * <p>Active lanes are persisted, but their members are not. After a restart each lane stays active for
 * {@link #ALIVE_MS}, so that its consumers can reconnect before its messages go to the consumers without a lane. Shard
 * thread only.
 */
final class Lanes {
    /** The inactivity timeout of a member that is not in a long poll. */
    static final long ALIVE_MS = 30_000;
    /** The maximum active lanes per group and topic; further members get {@code TOO_MANY_WAIT}. */
    static final int LANES_MAX = 64;
    /** The maximum members per lane and topic; further members get {@code TOO_MANY_WAIT}. */
    static final int MEMBERS_MAX = 10_000;

    private final Deadlines deadlines;
    private final Consumer<LaneKey> ended;
    private final LaneStore store = new LaneStore();
    private final Map<String, Map<String, Map<String, Lane>>> groups = new HashMap<>();

    /** @param ended notified when a lane loses its last member */
    Lanes(Deadlines deadlines, Consumer<LaneKey> ended) {
        this.deadlines = deadlines;
        this.ended = ended;
    }

    Deadlines deadlines() {
        return deadlines;
    }

    /**
     * Returns whether the group has active canary lanes on the topic. If the topic is a retry topic, the group's lanes
     * on all topics count.
     */
    boolean isUsed(String group, String topic) {
        if (groups.isEmpty()) {
            return false;
        }
        Map<String, Map<String, Lane>> topics = groups.get(group);
        return topics != null && (topics.containsKey(topic) || Names.isRetryTopic(topic));
    }

    boolean isAlive(String group, String topic, String lane) {
        Map<String, Map<String, Lane>> topics = groups.get(group);
        return topics != null && topics.getOrDefault(topic, Map.of()).containsKey(lane);
    }

    /** Registers a member that requests messages. Returns its membership, or null if a limit is reached. */
    @Nullable
    LaneMembership join(String group, String topic, LaneMember member, long nowMs) {
        Map<String, Lane> ofTopic =
                groups.computeIfAbsent(group, name -> new HashMap<>()).computeIfAbsent(topic, name -> new HashMap<>());
        Lane lane = ofTopic.get(member.lane());
        if (lane == null) {
            if (ofTopic.size() >= LANES_MAX) {
                return null;
            }
            lane = new Lane(this, new LaneKey(group, topic, member.lane()));
            ofTopic.put(member.lane(), lane);
            store.changed(lane.key());
        }
        return lane.join(member.name(), nowMs, deadlines);
    }

    /** Removes a member from all lanes. Its leases remain valid until they end. */
    void leave(String group, String member) {
        List<Lane> left = groups.getOrDefault(group, Map.of()).values().stream()
                .flatMap(lanes -> lanes.values().stream())
                .filter(lane -> lane.leave(member))
                .toList();
        left.forEach(this::ended);
    }

    /** Removes a member from one lane of one topic. */
    void leave(String group, String topic, LaneMember member) {
        Lane lane = groups.getOrDefault(group, Map.of())
                .getOrDefault(topic, Map.of())
                .get(member.lane());
        if (lane != null && lane.leave(member.name())) {
            ended(lane);
        }
    }

    void ended(Lane lane) {
        lane.cancelTimer(deadlines);
        LaneKey key = lane.key();
        groups.computeIfPresent(key.group(), (group, topics) -> {
            topics.computeIfPresent(key.topic(), (topic, ofTopic) -> {
                ofTopic.remove(key.lane());
                return ofTopic.isEmpty() ? null : ofTopic;
            });
            return topics.isEmpty() ? null : topics;
        });
        store.changed(key);
        ended.accept(key);
    }

    /** Reopens the persisted lanes after a restart, for one inactivity timeout. */
    void restore(StateTable table, long nowMs) {
        LaneStore.forEach(table, key -> {
            var _ = join(key.group(), key.topic(), new LaneMember(key.lane(), ""), nowMs);
        });
    }

    boolean isChanged() {
        return !store.isEmpty();
    }

    void persist(Decision decision) {
        store.persist(this, decision);
    }
}
