package io.ternmq.server;

import io.ternmq.cli.text.TextFile;
import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.registry.RegistryAccess;
import io.ternmq.registry.RegistryRegistration;
import io.ternmq.registry.ServiceAddress;
import io.ternmq.registry.ServiceInstance;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Registers the server in the configured service registry. Without one, no registry classes are loaded. */
public final class ServiceRegistration {

    private static final int GRPC = 3;
    private static final int HTTP = 4;

    private final ServerConfig serverConfig;
    private final ServiceAddress address;
    private final RegistryAccess access;

    private ServiceRegistration(ServerConfig serverConfig, ServiceAddress address, RegistryAccess access) {
        this.serverConfig = serverConfig;
        this.address = address;
        this.access = access;
    }

    /**
     * Reads the registry settings and the files they name, without connecting.
     *
     * @return empty if no registry is configured
     * @throws SettingException if a file cannot be used
     */
    public static Optional<ServiceRegistration> of(ServerConfig serverConfig) {
        String address = serverConfig.get(ServerSetting.REGISTRY_ADDRESS);
        if (address.isEmpty()) {
            return Optional.empty();
        }
        try {
            ServiceAddress parsed = ServiceAddress.parse(address);
            RegistryAccess access = RegistryAccess.read(access(serverConfig));
            parsed.check(access);
            return Optional.of(new ServiceRegistration(serverConfig, parsed, access));
        } catch (IllegalArgumentException invalid) {
            throw new SettingException(String.valueOf(invalid.getMessage()));
        }
    }

    /** Registers a started standalone server. Close the result before the server. */
    public RegistryRegistration add(TernServer server) {
        String advertise = serverConfig.get(ServerSetting.ADVERTISE);
        String host = advertise.isEmpty()
                ? ListenAddress.advertised(ListenAddress.of(serverConfig.get(ServerSetting.HOST)))
                : advertise;
        List<Integer> httpPorts = server.httpPorts();
        Map<String, String> metadata = metadata(server.grpcPort(), httpPorts.isEmpty() ? 0 : httpPorts.get(0));
        metadata.put(ServiceInstance.ROLE, ServiceInstance.LEADER);
        return start(() -> new ServiceInstance(host, server.brokerPort(), server.isReady(), metadata));
    }

    /** Registers a started cluster node and keeps its role up to date. Close the result before the server. */
    public RegistryRegistration add(ClusteredServer server) {
        ClusterSettings cluster = server.config().cluster();
        Map<String, String> staticMetadata =
                metadata(cluster.ports().get(GRPC), cluster.ports().get(HTTP));
        return start(() -> {
            List<Integer> led = server.ledShards();
            Map<String, String> metadata = new LinkedHashMap<>(staticMetadata);
            metadata.put(ServiceInstance.ROLE, led.isEmpty() ? "follower" : ServiceInstance.LEADER);
            metadata.put("leads-shards", led.stream().map(String::valueOf).collect(Collectors.joining(",")));
            return new ServiceInstance(cluster.own().host(), cluster.own().port(), server.isReady(), metadata);
        });
    }

    private Map<String, String> metadata(int grpcPort, int httpPort) {
        Map<String, String> metadata = new LinkedHashMap<>();
        metadata.put("version", Version.current());
        metadata.put("cluster", serverConfig.get(ServerSetting.CLUSTER_NAME));
        if (grpcPort > 0) {
            metadata.put("grpc-port", String.valueOf(grpcPort));
        }
        if (httpPort > 0) {
            metadata.put("http-port", String.valueOf(httpPort));
        }
        return metadata;
    }

    private RegistryRegistration start(Supplier<ServiceInstance> server) {
        Duration timeToLive = Duration.ofMillis(serverConfig.get(ServerSetting.REGISTRY_TIME_TO_LIVE));
        return RegistryRegistration.start(address, access, timeToLive, server);
    }

    static boolean isAddress(String text) {
        try {
            return !ServiceAddress.parse(text).servers().isEmpty();
        } catch (IllegalArgumentException invalid) {
            return false;
        }
    }

    /**
     * Returns the registry credentials and TLS options that are set, keyed as the client library expects.
     *
     * @throws SettingException if the credentials file cannot be read
     */
    public static Map<String, String> access(ServerConfig serverConfig) {
        Map<String, String> access = new LinkedHashMap<>();
        access.put(RegistryAccess.CREDENTIALS, credentials(serverConfig.get(ServerSetting.REGISTRY_CREDENTIALS_FILE)));
        access.put(RegistryAccess.TLS_AUTHORITIES, serverConfig.get(ServerSetting.REGISTRY_TLS_AUTHORITIES));
        access.put(RegistryAccess.TLS_CERTIFICATE, serverConfig.get(ServerSetting.REGISTRY_TLS_CERTIFICATE));
        access.put(RegistryAccess.TLS_KEY, serverConfig.get(ServerSetting.REGISTRY_TLS_KEY));
        access.values().removeIf(String::isEmpty);
        return access;
    }

    private static String credentials(String file) {
        try {
            return file.isEmpty() ? "" : TextFile.read(Path.of(file)).strip();
        } catch (IOException unreadable) {
            throw new SettingException(ServerSetting.REGISTRY_CREDENTIALS_FILE.key() + ": '" + file
                    + "' (expected: a file that can be read): " + unreadable.getMessage());
        }
    }
}
