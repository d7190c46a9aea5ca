package io.ternmq.server;

import io.ternmq.admin.NodeReport;
import io.ternmq.admin.NodeReport.CertificateExpiry;
import io.ternmq.cli.text.Redaction;
import io.ternmq.server.diagnostics.DiskProbe;
import io.ternmq.server.diagnostics.JvmState;
import io.ternmq.server.diagnostics.RecentLog;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/** Inspects this process and its machine for {@code tern doctor}. Thread-safe and blocking. */
public final class NodeInspector {
    private static final Pattern PEM_CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*+-----END CERTIFICATE-----");

    private final Supplier<ServerConfig> current;
    private final EpochClock clock;
    private final NanoClock nanoClock;

    /** @param current supplies the settings with their live values */
    public NodeInspector(Supplier<ServerConfig> current, EpochClock clock, NanoClock nanoClock) {
        this.current = current;
        this.clock = clock;
        this.nanoClock = nanoClock;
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
        var listener = new NodeReport.Listener(
                advertise.isEmpty() ? ListenAddress.advertised(listen) : advertise,
                config.get(ServerSetting.BROKER_PORT),
                !listen.isLoopbackAddress());
        List<CertificateExpiry> certificates = ServerSetting.all().stream()
                .filter(setting ->
                        setting.key().endsWith("certificate") || setting.key().endsWith("authorities"))
                .filter(setting -> !List.of("", "java").contains(String.valueOf(config.get(setting))))
                .map(setting -> expiry(setting.key(), Path.of(String.valueOf(config.get(setting)))))
                .toList();
        return new NodeReport(
                Version.current(), started, Instant.ofEpochMilli(clock.time()), disk, use, listener, certificates);
    }

    /**
     * Finds when the file's certificates expire. For a chain, the earliest expiry counts; for a set of CAs, the latest.
     */
    private static CertificateExpiry expiry(String setting, Path file) {
        try {
            var factory = CertificateFactory.getInstance("X.509");
            List<X509Certificate> certificates = new ArrayList<>();
            Matcher blocks = PEM_CERTIFICATE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
            while (blocks.find()) {
                var block = new ByteArrayInputStream(blocks.group().getBytes(StandardCharsets.ISO_8859_1));
                certificates.add((X509Certificate) factory.generateCertificate(block));
            }
            Comparator<X509Certificate> byExpiry = Comparator.comparing(X509Certificate::getNotAfter);
            X509Certificate decisive = certificates.stream()
                    .min(setting.endsWith("authorities") ? byExpiry.reversed() : byExpiry)
                    .orElseThrow(() -> new CertificateException("no PEM certificate"));
            return new CertificateExpiry(
                    setting,
                    decisive.getNotAfter().toInstant(),
                    decisive.getSubjectX500Principal().getName());
        } catch (IOException | CertificateException unreadable) {
            return new CertificateExpiry(setting, null, file + ": " + unreadable);
        }
    }

    /** Returns the contents of the support files by file name, with credentials removed. */
    Map<String, String> supportFiles() {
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
