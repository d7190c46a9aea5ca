package io.ternmq.server.settings;

import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.tls.CertificateTls;
import io.ternmq.tls.ReloadingIdentity;
import io.ternmq.tls.TlsFiles;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The certificates that a server has loaded. All its shards and listeners share them, so that a shard that starts
 * after a faulty renewal serves the working certificate too, and the server can report what it serves. Thread-safe.
 */
public final class Certificates {
    private final Map<TlsFiles, ReloadingIdentity> forClients = new ConcurrentHashMap<>();
    private final Map<TlsFiles, CertificateTls> forNodes = new ConcurrentHashMap<>();

    Certificates() {}

    /**
     * Returns what is served under {@code tls.certificate} or {@code grpc.tls-certificate}.
     *
     * @throws IllegalArgumentException if the files have never been usable
     */
    public static ReloadingIdentity forClients(ServerConfig config, Setting<String> certificate, Setting<String> key) {
        return config.certificates()
                .forClients
                .computeIfAbsent(
                        files(config, certificate, key, ServerSetting.TLS_CLIENT_AUTHORITIES),
                        files -> new ReloadingIdentity(files, hosts(config)));
    }

    private static Set<String> hosts(ServerConfig config) {
        Stream<String> external = Stream.of(ServerSetting.EXTERNAL_ADDRESS, ServerSetting.EXTERNAL_KAFKA_ADDRESS)
                .flatMap(setting -> HostPort.parse(config.get(setting)).stream())
                .map(HostPort::host);
        Stream<String> own = Stream.of(ServerSetting.HOST, ServerSetting.ADVERTISE, ServerSetting.HTTP_HOST_NAMES)
                .flatMap(setting -> Stream.of(config.get(setting).split(",", -1)));
        return Stream.concat(own, external).filter(host -> !host.isEmpty()).collect(Collectors.toSet());
    }

    /** @throws IllegalArgumentException if the files have never been usable */
    public static CertificateTls forNodes(ServerConfig config) {
        TlsFiles files = files(
                config,
                ServerSetting.CLUSTER_TLS_CERTIFICATE,
                ServerSetting.CLUSTER_TLS_KEY,
                ServerSetting.CLUSTER_TLS_AUTHORITIES);
        return config.certificates().forNodes.computeIfAbsent(files, CertificateTls::new);
    }

    private static TlsFiles files(
            ServerConfig config, Setting<String> certificate, Setting<String> key, Setting<String> authorities) {
        return new TlsFiles(
                Path.of(config.get(certificate)),
                Path.of(config.get(key)),
                optional(config.get(authorities)),
                optional(config.get(ServerSetting.TLS_KEY_PASSWORD_FILE)));
    }

    private static Optional<Path> optional(String file) {
        return file.isEmpty() ? Optional.empty() : Optional.of(Path.of(file));
    }
}
