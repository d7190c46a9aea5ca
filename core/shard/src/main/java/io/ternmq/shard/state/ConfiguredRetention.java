package io.ternmq.shard.state;

import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import java.util.OptionalLong;

/**
 * The retention time that was last configured for this data. It applies when a process without that setting opens the
 * data, such as a restored server or a promoted standby.
 */
public final class ConfiguredRetention {
    /** By name, the settings that the metadata shard stores, as text. Every version ignores the names that it lacks. */
    public static final StateType<String> SETTINGS = StateType.of(StateKind.LIVE_SETTING, String.class);

    public static final StateKey<String> TIME_MS = SETTINGS.key("configured-retention-ms");

    private ConfiguredRetention() {}

    /** Thread-safe. */
    public static OptionalLong timeMs(StateTable metadata) {
        String stored = metadata.get(TIME_MS);
        return stored == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(stored));
    }
}
