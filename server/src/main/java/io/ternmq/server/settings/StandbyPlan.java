package io.ternmq.server.settings;

import io.ternmq.backup.BackupStore;
import io.ternmq.shard.catalog.Catalog;
import java.nio.file.Path;

/**
 * The settings of a standby.
 *
 * @param source a backup destination, or a site's address
 * @param history empty unless the destination has several
 * @param credentials a file; empty for none
 * @param trust a file or {@code java}; empty for plain text
 * @param node what the standby becomes, which is validated at the standby's start
 */
public record StandbyPlan(
        String source, String history, String credentials, String trust, NodePlan node, ServerConfig config) {
    /** @throws SettingException if settings conflict, or one refers to a file or address that is unusable */
    public static StandbyPlan of(ServerConfig config) {
        var plan = new StandbyPlan(
                config.get(ServerSetting.STANDBY_SOURCE),
                config.get(ServerSetting.STANDBY_HISTORY),
                config.get(ServerSetting.STANDBY_CREDENTIALS),
                config.get(ServerSetting.STANDBY_TRUST),
                NodePlan.of(config),
                config);
        if (!config.get(ServerSetting.STORE_URL).isEmpty()) {
            throw new SettingException("standby.source: set (expected: empty, since store.url is set)");
        }
        if (ServerSetting.isInCluster(config)) {
            NodeTls.requireCredentials(config);
        }
        try {
            if (!plan.isSite()) {
                BackupStore _ = BackupStore.of(plan.source, () -> 0);
            }
        } catch (IllegalArgumentException invalid) {
            throw new SettingException(
                    "standby.source: " + String.valueOf(invalid.getMessage()).replaceFirst("^destination: ", ""));
        }
        // Without the scheme, an address would pass for a directory that never gets a backup.
        if (!plan.isSite() && plan.source.matches("[\\w.-]+:\\d+")) {
            throw new SettingException("standby.source: '" + plan.source + "' (expected: tern://" + plan.source + ")");
        }
        return plan;
    }

    /** Returns whether the source is the first site itself. */
    public boolean isSite() {
        return source.matches("(tern|https?)://.*");
    }

    /**
     * Throws if the promoted server would refuse to start, because the first site would be fenced by then.
     *
     * @param logs the directory of the standby's copy
     */
    public void requireServable(Path logs, Catalog metadata) {
        node.exposure().requireUsersForData(metadata);
        if (!ServerSetting.isInCluster(config)) {
            ListenPorts.checkDistinct(config, SettingsByShard.standaloneCount(config, logs), false);
        }
    }

    public Path data() {
        return node.dataDirectory();
    }
}
