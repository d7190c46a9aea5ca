package io.ternmq.client.route;

import io.ternmq.UnavailableException;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.registry.Discovery;
import io.ternmq.registry.RegistryAccess;
import io.ternmq.registry.ServiceAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A server list from a service registry such as Consul. */
public final class RegisteredServers implements ServerList {

    private final Discovery discovery;

    private RegisteredServers(Discovery discovery) {
        this.discovery = discovery;
    }

    /**
     * Creates a list without contacting the registry. The caller must close it.
     *
     * @param address such as {@code consul://localhost:8500/ternmq}
     * @param settings see {@link RegistryAccess}
     * @throws IllegalArgumentException if an argument is invalid
     */
    public static RegisteredServers of(String address, Map<String, String> settings) {
        return new RegisteredServers(new Discovery(ServiceAddress.parse(address), RegistryAccess.read(settings)));
    }

    @Override
    public CompletableFuture<List<HostPort>> addresses() {
        return discovery.servers().handle((servers, failure) -> {
            if (failure != null) {
                throw new UnavailableException(
                        String.valueOf(WireErrors.cause(failure).getMessage()));
            }
            return servers.stream()
                    .map(server -> new HostPort(server.host(), server.port()))
                    .toList();
        });
    }

    @Override
    public void close() {
        discovery.close();
    }
}
