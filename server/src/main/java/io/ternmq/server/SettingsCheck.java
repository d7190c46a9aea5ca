package io.ternmq.server;

import io.ternmq.admin.NodeReport.CertificateExpiry;
import io.ternmq.backup.standby.StandbyDirectory;
import io.ternmq.cli.argument.DatabaseUrl;
import io.ternmq.jdbc.JdbcProvider;
import io.ternmq.log.DataFormat;
import io.ternmq.server.diagnostics.CertificateProbe;
import io.ternmq.server.settings.AdvertisedHostResolver;
import io.ternmq.server.settings.DataDirectory;
import io.ternmq.server.settings.Exposure;
import io.ternmq.server.settings.ListenPorts;
import io.ternmq.server.settings.NodePlan;
import io.ternmq.server.settings.NodeStart;
import io.ternmq.server.settings.NodeTls;
import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.SettingException;
import io.ternmq.server.settings.SettingsByShard;
import io.ternmq.server.settings.StandbyPlan;
import io.ternmq.server.settings.StorePlan;
import io.ternmq.server.settings.StoredNode;
import io.ternmq.server.wiring.InitialDefinitions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * What a start with some settings would do. The check derives the same plans as a start, but writes no file, takes no
 * lock, opens no port and connects to no node or database. It can therefore run beside a server on the same directory.
 *
 * @param starts describes the kind of server
 * @param logins says who must log in; empty unless other machines can reach the server
 * @param warnings about settings that are valid, but probably mistakes
 */
public record SettingsCheck(String starts, String logins, List<String> warnings) {
    /**
     * Validates the settings, the files that they name, and whether they fit the data directory.
     *
     * @throws SettingException if a setting would stop the start
     * @throws IOException if the data directory would
     */
    public static SettingsCheck run(ServerConfig config, Instant now) throws IOException {
        Path data = Path.of(config.get(ServerSetting.DATA_DIR));
        List<String> warnings = new ArrayList<>();
        requireWritable(data);
        ListenPorts.checkHost(config);
        String starts;
        if (!config.get(ServerSetting.STANDBY_SOURCE).isEmpty()) {
            StandbyPlan standby = StandbyPlan.of(config);
            standby.node().exposure().requireUsersForData(StandbyDirectory.logs(data));
            starts = "a standby in "
                    + standby.data().toAbsolutePath().normalize()
                    + ", or its server once it is promoted";
        } else if (!config.get(ServerSetting.STORE_URL).isEmpty()) {
            starts = checkStore(config);
        } else if (ServerSetting.isInCluster(config)) {
            starts = checkNode(config, warnings);
        } else {
            starts = checkStandalone(config, data);
        }
        checkDefinitions(config, data, warnings);
        for (CertificateExpiry certificate : CertificateProbe.inspect(config, now)) {
            Instant notAfter = certificate.notAfter();
            if (notAfter == null || notAfter.isBefore(now)) {
                warnings.add(certificate.setting() + ": " + certificate.description()
                        + (notAfter == null ? "" : " expired at " + notAfter));
            }
        }
        return new SettingsCheck(starts, Exposure.of(config).describe(), List.copyOf(warnings));
    }

    private static void requireWritable(Path data) throws IOException {
        Path existing = data.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (!Files.isDirectory(existing) || !Files.isWritable(existing)) {
            throw new IOException(existing + " (expected: a directory that this user may write)");
        }
    }

    private static String checkStore(ServerConfig config) {
        DatabaseUrl.requireDriver(config.get(ServerSetting.STORE_URL));
        StorePlan plan = StorePlan.of(config);
        try {
            JdbcProvider.checkSettings(plan.engineSettings());
        } catch (IllegalArgumentException invalid) {
            throw new SettingException(ServerSetting.STORE_SETTINGS.key() + ": " + invalid.getMessage());
        }
        return "a server for the queue in "
                + config.rawValue(ServerSetting.STORE_URL).text();
    }

    private static String checkNode(ServerConfig config, List<String> warnings) throws IOException {
        NodeStart start = NodeStart.check(config);
        ListenPorts.checkDistinct(config, start.config().cluster().shard().count(), true);
        NodeTls.warning(start.config()).ifPresent(warnings::add);
        StoredNode stored = start.stored();
        String node = "the node " + start.config().cluster().own();
        if (stored != null) {
            warnings.addAll(stored.ignored(config));
            return node + ", which resumes as a member of the cluster of " + stored.nodes();
        }
        return config.get(ServerSetting.CLUSTER_JOIN).isEmpty()
                ? node + ", which bootstraps or joins the cluster of "
                        + start.config().cluster().bootstrapNodes()
                : node + ", which joins the cluster of "
                        + start.config().cluster().join();
    }

    private static String checkStandalone(ServerConfig config, Path data) throws IOException {
        AdvertisedHostResolver.check(config);
        DataFormat.checkStandalone(data);
        NodePlan.of(config).exposure().requireUsersForData(data);
        ListenPorts.checkDistinct(config, SettingsByShard.standaloneCount(config), false);
        return "a standalone server on " + (isNew(data) ? "the new directory " : "the data in ")
                + data.toAbsolutePath().normalize();
    }

    private static boolean isNew(Path data) {
        return !Files.exists(DataDirectory.shard(data));
    }

    /** A start reads the file only if there are no topics or groups yet, which is certain only for a new server. */
    private static void checkDefinitions(ServerConfig config, Path data, List<String> warnings) {
        String file = config.get(ServerSetting.DEFINITIONS);
        try {
            if (!file.isEmpty()) {
                InitialDefinitions.check(Path.of(file));
            }
        } catch (IllegalArgumentException invalid) {
            String problem = ServerSetting.DEFINITIONS.key() + ": " + invalid.getMessage();
            if (isNew(data) && config.get(ServerSetting.STORE_URL).isEmpty()) {
                throw new SettingException(problem);
            }
            warnings.add(problem + ". This stops a server that has no topics and no groups");
        }
    }
}
