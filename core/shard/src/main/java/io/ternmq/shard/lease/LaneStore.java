package io.ternmq.shard.lease;

import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.lease.Lane.LaneKey;
import io.ternmq.shard.state.Settings;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Persists the active canary lanes within a second of a change, as one setting per lane. After a restart the lanes are
 * restored, so that their messages wait while their consumers reconnect. Shard thread only.
 */
final class LaneStore {
    private static final String NAMESPACE = "TERN_LANES";
    private static final String OPEN = "open";
    private static final char SEPARATOR = ' ';

    private final Set<LaneKey> changed = new LinkedHashSet<>();

    void changed(LaneKey lane) {
        changed.add(lane);
    }

    boolean isEmpty() {
        return changed.isEmpty();
    }

    void persist(Lanes lanes, Decision decision) {
        Settings settings = decision.state().settings();
        for (LaneKey lane : changed) {
            SettingKey key =
                    new SettingKey(NAMESPACE, lane.group() + SEPARATOR + lane.topic() + SEPARATOR + lane.lane());
            if (!lanes.isAlive(lane.group(), lane.topic(), lane.lane())) {
                settings.decideDelete(key).ifPresent(decision::append);
            } else if (!settings.isFull()) {
                settings.decidePut(key, OPEN).ifPresent(decision::append);
            }
        }
        changed.clear();
    }

    static void forEach(Settings settings, Consumer<LaneKey> action) {
        settings.forEach((key, value) -> {
            String[] names = key.key().split(String.valueOf(SEPARATOR), 3);
            if (key.namespace().equals(NAMESPACE) && names.length == 3 && !names[2].isEmpty()) {
                action.accept(new LaneKey(names[0], names[1], names[2]));
            }
        });
    }
}
