package io.ternmq.server;

import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.registry.RegistryRegistration;
import io.ternmq.registry.ServiceInstance;
import io.ternmq.remoting.RemotingSettings;
import io.ternmq.server.settings.RegistrationPlan;
import io.ternmq.server.settings.Version;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Registers a started server in the configured service registry. Close the result before the server. */
final class ServiceRegistration {

    private static final int GRPC = 3;
    private static final int HTTP = 4;

    private final RegistrationPlan plan;
    private final RemotingSettings remoting;

    /** @param remoting supplies the advertised host and the cluster's name */
    ServiceRegistration(RegistrationPlan plan, RemotingSettings remoting) {
        this.plan = plan;
        this.remoting = remoting;
    }

    RegistryRegistration add(TernServer server) {
        List<Integer> httpPorts = server.httpPorts();
        Map<String, String> metadata = metadata(server.grpcPort(), httpPorts.isEmpty() ? 0 : httpPorts.get(0));
        metadata.put(ServiceInstance.ROLE, ServiceInstance.LEADER);
        return start(
                () -> new ServiceInstance(remoting.advertisedHost(), server.brokerPort(), server.isReady(), metadata));
    }

    /** Also keeps the node's role up to date. */
    RegistryRegistration add(ClusteredServer server) {
        ClusterSettings cluster = server.config().cluster();
        Map<String, String> staticMetadata =
                metadata(cluster.ports().get(GRPC), cluster.ports().get(HTTP));
        return start(() -> {
            List<Integer> led = server.ledShards();
            Map<String, String> metadata = new LinkedHashMap<>(staticMetadata);
            metadata.put(ServiceInstance.ROLE, led.isEmpty() ? "follower" : ServiceInstance.LEADER);
            metadata.put("leads-shards", led.stream().map(String::valueOf).collect(Collectors.joining(",")));
            boolean isReady = server.isReady() && !server.node().router().isFenced();
            return new ServiceInstance(cluster.own().host(), cluster.own().port(), isReady, metadata);
        });
    }

    private Map<String, String> metadata(int grpcPort, int httpPort) {
        Map<String, String> metadata = new LinkedHashMap<>();
        metadata.put("version", Version.current());
        metadata.put("cluster", remoting.clusterName());
        if (grpcPort > 0) {
            metadata.put("grpc-port", String.valueOf(grpcPort));
        }
        if (httpPort > 0) {
            metadata.put("http-port", String.valueOf(httpPort));
        }
        return metadata;
    }

    private RegistryRegistration start(Supplier<ServiceInstance> server) {
        return RegistryRegistration.start(plan.address(), plan.access(), plan.timeToLive(), server);
    }
}
