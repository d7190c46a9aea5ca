package io.ternmq.server.diagnostics;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.Merges;
import io.ternmq.admin.NodeReport;
import io.ternmq.admin.NodeReport.CertificateExpiry;
import io.ternmq.admin.problem.NodeRules;
import io.ternmq.admin.problem.ProblemKind;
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
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/** Inspects this process and its machine for the list of problems and for {@code tern doctor}. Thread-safe and blocking. */
public final class NodeInspector {

    /** Counting the open files of a large server takes milliseconds, so frequent health checks share one result. */
    private static final long CHECKED_NS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** How long a slow fsync stays in the list, unless it is measured again. */
    private static final long PROBED_NS_MAX = TimeUnit.MINUTES.toNanos(15);

    private final Supplier<ServerConfig> current;
    private final EpochClock clock;
    private final NanoClock nanoClock;
    private final DiskProbe probe;
    private volatile String fileSystem = "";
    private volatile @Nullable Findings checked;
    private volatile @Nullable Findings probed;

    private record Findings(List<HealthProblem> problems, long atNs) {}

    /** @param current supplies the settings with their live values */
    public NodeInspector(Supplier<ServerConfig> current, EpochClock clock, NanoClock nanoClock) {
        this.current = current;
        this.clock = clock;
        this.nanoClock = nanoClock;
        this.probe = new DiskProbe(nanoClock);
    }

    /** Returns the inspector of a running server. */
    public static NodeInspector ofServer(LiveSettings settings, EpochClock clock, NanoClock nanoClock) {
        return new NodeInspector(settings::current, clock, nanoClock);
    }

    /**
     * Measures everything, including the latency of fsync.
     *
     * @param isServer whether this process is the server; if not, its resource usage is left out
     */
    public NodeReport report(boolean isServer) {
        ServerConfig config = current.get();
        Instant started = Instant.ofEpochMilli(clock.time());
        NodeReport.Disk disk =
                probe.measure(Path.of(config.get(ServerSetting.DATA_DIR)), config.get(ServerSetting.RESERVE_SIZE));
        NodeReport report = report(config, started, disk, isServer);
        probed = new Findings(
                NodeRules.check(report).stream()
                        .filter(ProblemKind.SLOW_FSYNC::matches)
                        .toList(),
                nanoClock.nanoTime());
        checked = null;
        return report;
    }

    /** Returns the problems of this server's process and machine. Only {@link #report} finds a slow fsync. */
    public List<HealthProblem> problems() {
        long nowNs = nanoClock.nanoTime();
        Findings recent = checked;
        if (recent == null || nowNs - recent.atNs() >= CHECKED_NS_MAX) {
            ServerConfig config = current.get();
            Path directory = Path.of(config.get(ServerSetting.DATA_DIR));
            if (fileSystem.isEmpty()) {
                fileSystem = DiskProbe.type(directory);
            }
            NodeReport.Disk disk =
                    DiskProbe.measureSpace(directory, fileSystem, config.get(ServerSetting.RESERVE_SIZE));
            recent = new Findings(
                    NodeRules.check(report(config, Instant.ofEpochMilli(clock.time()), disk, true)), nowNs);
            checked = recent;
        }
        Findings fsync = probed;
        return fsync == null || nowNs - fsync.atNs() >= PROBED_NS_MAX
                ? recent.problems()
                : Merges.concat(recent.problems(), fsync.problems());
    }

    private NodeReport report(ServerConfig config, Instant started, NodeReport.Disk disk, boolean isServer) {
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
