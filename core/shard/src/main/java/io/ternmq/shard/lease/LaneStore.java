package io.ternmq.shard.lease;

import io.ternmq.protocol.legacy.LegacyFlag;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.lease.Lane.LaneKey;
import io.ternmq.shard.state.Settings;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Persists the active canary lanes within a second of a change, as one row per lane. After a restart the lanes are
 * restored, so that their messages wait while their consumers reconnect. Shard thread only.
 */
public final class LaneStore {
    /** The open lanes, by group, topic and lane. */
    public static final StateType<Boolean> LANES = StateType.of(StateKind.LANE, Boolean.class, new LegacyFlag("open"));

    private final Set<LaneKey> changed = new LinkedHashSet<>();

    LaneStore() {}

    void changed(LaneKey lane) {
        changed.add(lane);
    }

    boolean isEmpty() {
        return changed.isEmpty();
    }

    void persist(Lanes lanes, Decision decision) {
        Settings settings = decision.state().settings();
        for (LaneKey lane : changed) {
            StateKey<Boolean> key = LANES.key(lane.group(), lane.topic(), lane.lane());
            if (!lanes.isAlive(lane.group(), lane.topic(), lane.lane())) {
                decision.delete(key);
            } else if (!settings.isFull()) {
                decision.put(key, true);
            }
        }
        changed.clear();
    }

    static void forEach(StateTable table, Consumer<LaneKey> action) {
        for (StateKey<Boolean> key : table.keys(LANES)) {
            if (!key.name(2).isEmpty()) {
                action.accept(new LaneKey(key.name(0), key.name(1), key.name(2)));
            }
        }
    }
}
