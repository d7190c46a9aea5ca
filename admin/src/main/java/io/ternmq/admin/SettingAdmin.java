package io.ternmq.admin;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a server. A change is stored in the log and applies to every shard and node. A changed value
 * overrides each node's configured value until the setting is reset. Embedded queues and databases reject these
 * operations.
 */
public interface SettingAdmin {
    /** The {@linkplain SettingView#source source} of a value that was changed with {@link #set}. */
    String LIVE = "live";

    /**
     * @param value a duration always has its unit
     * @param source {@code default}, a flag, the name of a file or registry, or {@link #LIVE}
     * @param expected describes the valid values
     * @param warning null, except from a node of 0.6 with a duration that lacks its unit
     * @param configured the value after a {@link #reset}; null unless the source is {@link #LIVE}
     * @param previous the value before a change; null in a list
     */
    record SettingView(
            String key,
            String value,
            String source,
            String doc,
            String expected,
            boolean isLive,
            @Nullable String warning,
            @Nullable String configured,
            @Nullable String previous)
            implements Audited.Result {
        public SettingView after(SettingView before) {
            return new SettingView(key, value, source, doc, expected, isLive, warning, configured, before.value);
        }

        @Override
        public Map<String, String> auditDetails() {
            return previous == null ? Map.of() : Map.of("previous", previous);
        }
    }

    /** Returns the settings of the node that leads the metadata shard, in the order in which they are documented. */
    List<SettingView> list();

    /** Changes a setting. The other nodes of a cluster apply the change within about a second. */
    @Requires(Role.ADMIN)
    @Audited(
            value = "setting set",
            parameters = {"subject", "value"},
            result = "*")
    SettingView set(String key, String value);

    /** Removes the value given with {@link #set}, if any, so that the configured one applies again. */
    @Requires(Role.ADMIN)
    @Audited(value = "setting reset", parameters = "subject", result = "*")
    SettingView reset(String key);
}
