package io.ternmq.server.settings;

import io.ternmq.cluster.config.ShardSpec;
import io.ternmq.http.HttpSettings;
import io.ternmq.http.api.ServerResource;
import io.ternmq.http.auth.TrustedProxies;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.tls.ServerTls;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.agrona.concurrent.EpochClock;

/**
 * The settings of the HTTP ports.
 *
 * @param hostNames the lower-case names by which requests may address this node
 * @param proxies may report their clients' addresses in HTTP headers
 * @param proxyProtocolFrom may report their clients' addresses in a PROXY header
 * @param webSocketOrigins the lower-case origins of web pages that are trusted to use MQTT
 */
public record HttpPlan(
        String host,
        boolean isExposed,
        PortList ports,
        Set<String> hostNames,
        TrustedProxies proxies,
        TrustedProxies proxyProtocolFrom,
        ServerTls tls,
        Path dataDirectory,
        String clusterName,
        String brokerName,
        String advertisedHost,
        Set<String> webSocketOrigins,
        Duration sessionTime) {

    static HttpPlan of(ServerConfig config, ServerTls tls) {
        String advertised = EngineSettings.advertisedHost(config);
        Optional<HostPort> external = EngineSettings.externalAddress(config);
        Set<String> names = new HashSet<>(List.of(config.get(ServerSetting.HTTP_HOST_NAMES)
                .toLowerCase(Locale.ROOT)
                .split(",")));
        names.add(advertised.toLowerCase(Locale.ROOT));
        external.ifPresent(address -> names.add(address.host().toLowerCase(Locale.ROOT)));
        NodeConfig.bootstrapNodes(config).forEach(node -> names.add(node.host().toLowerCase(Locale.ROOT)));
        String origins = config.get(ServerSetting.MQTT_WEBSOCKET_ORIGINS).toLowerCase(Locale.ROOT);
        return new HttpPlan(
                EngineSettings.listenHost(config),
                Exposure.of(config).isExposed(),
                config.get(ServerSetting.HTTP_PORTS),
                names,
                TrustedProxies.parse(config.get(ServerSetting.HTTP_TRUSTED_PROXIES)),
                TrustedProxies.parse(config.get(ServerSetting.PROXY_PROTOCOL_FROM)),
                tls.withClientAuth(config.get(ServerSetting.TLS_HTTP_CLIENT_AUTH)),
                Path.of(config.get(ServerSetting.DATA_DIR)),
                config.get(ServerSetting.CLUSTER_NAME),
                config.get(ServerSetting.BROKER_NAME),
                advertised,
                origins.isEmpty() ? Set.of() : Set.copyOf(List.of(origins.split(","))),
                Duration.ofMillis(config.get(ServerSetting.HTTP_SESSION_TIME)));
    }

    /** Returns the ports of the shard of that number. */
    public List<Integer> portsOfShard(int number) {
        return SettingsByShard.shiftPorts(ports, number * ShardSpec.PORTS_APART).ports();
    }

    /**
     * Adds what is known only once the server starts.
     *
     * @param brokerPort the advertised broker port; 0 if there is none
     * @param mayFallBack whether a free port may replace one that is in use
     */
    public HttpSettings settings(LiveSettings live, int brokerPort, EpochClock clock, boolean mayFallBack) {
        return new HttpSettings(
                host,
                isExposed,
                ports.ports(),
                mayFallBack && ports.allowsFallback(),
                hostNames,
                proxies,
                EngineSettings.proxyProtocol(proxyProtocolFrom, clock),
                tls,
                dataDirectory,
                null,
                sessionTime,
                new ServerResource.Identity(
                        "TernMQ",
                        Version.current(),
                        clusterName,
                        brokerName,
                        brokerPort == 0 ? advertisedHost : advertisedHost + ":" + brokerPort,
                        Instant.ofEpochMilli(clock.time())),
                live::views);
    }
}
