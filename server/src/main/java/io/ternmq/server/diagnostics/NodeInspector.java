package io.ternmq.server.diagnostics;

import io.ternmq.admin.NodeReport;
import io.ternmq.admin.NodeReport.CertificateExpiry;
import io.ternmq.cli.text.Redaction;
import io.ternmq.server.settings.DataDirectory;
import io.ternmq.server.settings.ListenAddress;
import io.ternmq.server.settings.LiveSettings;
import io.ternmq.server.settings.NodeTls;
import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.Version;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/** Inspects this process and its machine for {@code tern doctor}. Thread-safe and blocking. */
public final class NodeInspector {

    private final Supplier<ServerConfig> current;
    private final EpochClock clock;
    private final NanoClock nanoClock;

    /** @param current supplies the settings with their live values */
    public NodeInspector(Supplier<ServerConfig> current, EpochClock clock, NanoClock nanoClock) {
        this.current = current;
        this.clock = clock;
        this.nanoClock = nanoClock;
    }

    /** Returns the inspector of a running server. */
    public static NodeInspector ofServer(LiveSettings settings, EpochClock clock, NanoClock nanoClock) {
        return new NodeInspector(settings::current, clock, nanoClock);
    }

    /** @param isServer whether this process is the server; if not, its resource usage is left out */
    public synchronized NodeReport report(boolean isServer) {
        ServerConfig config = current.get();
        Instant started = Instant.ofEpochMilli(clock.time());
        NodeReport.Disk disk = DiskProbe.measure(
                Path.of(config.get(ServerSetting.DATA_DIR)), config.get(ServerSetting.RESERVE_SIZE), nanoClock);
        NodeReport.ProcessUse use = isServer ? JvmState.use(config.get(ServerSetting.CONNECTIONS_MAX)) : null;
        InetAddress listen = ListenAddress.of(config.get(ServerSetting.HOST));
        String advertise = config.get(ServerSetting.ADVERTISE);
        boolean isNode = Files.exists(DataDirectory.cluster(Path.of(config.get(ServerSetting.DATA_DIR))));
        var listener = new NodeReport.Listener(
                advertise.isEmpty() ? ListenAddress.advertised(listen) : advertise,
                config.get(ServerSetting.BROKER_PORT),
                !listen.isLoopbackAddress(),
                isNode ? NodeTls.isRequired(config) : null);
        List<CertificateExpiry> certificates = CertificateProbe.inspect(config, started);
        return new NodeReport(
                Version.current(), started, Instant.ofEpochMilli(clock.time()), disk, use, listener, certificates);
    }

    /** Returns the contents of the support files by file name, with credentials removed. */
    public Map<String, String> supportFiles() {
        ServerConfig config = current.get();
        String settings = ServerSetting.all().stream()
                .map(setting -> "# " + config.rawValue(setting).source() + "\n" + setting.key() + "="
                        + config.rawValue(setting).text() + "\n")
                .collect(Collectors.joining());
        return Map.of(
                "server.log", Redaction.apply(RecentLog.OF_PROCESS.text()),
                "settings.properties", Redaction.apply(settings),
                "threads.txt", JvmState.threadDump(),
                "jvm.txt", JvmState.description());
    }
}
