package io.ternmq.registry;

import io.ternmq.registry.RegistryHttp.Request;
import io.ternmq.registry.RegistryHttp.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A client of Consul's HTTP API. A server is registered with the contacted agent as a service with a TTL check. Consul
 * marks a server that is not renewed as critical and later deregisters it.
 */
final class ConsulRegistry implements Registry {

    private static final String GET = "GET";
    private static final String PUT = "PUT";
    /** How long a server stays critical before Consul deregisters it. This is the minimum that Consul supports. */
    private static final String DELETED_AFTER = "1m";

    /** Consul adds a random jitter of up to 1/16 to the wait time of a blocking query. */
    private static final int WAIT_SPREAD = 16;

    private static final int NOT_FOUND = 404;
    /** The status that older agents return for an unknown check. */
    private static final int SERVER_ERROR = 500;

    private final RegistryHttp http;
    private final String service;
    private final Map<String, String> headers;
    private final Duration timeToLive;
    /** The index for blocking queries; 0 before the first response. */
    private long index;

    ConsulRegistry(RegistryHttp http, String service, RegistryAccess access, Duration timeToLive) {
        this.http = http;
        this.service = service;
        this.headers = access.credentials().isEmpty() ? Map.of() : Map.of("X-Consul-Token", access.credentials());
        this.timeToLive = timeToLive;
    }

    @Override
    public void register(ServiceInstance instance) throws IOException, InterruptedException {
        Map<String, Object> check = Map.of(
                "Name",
                "TernMQ is ready",
                "TTL",
                timeToLive.toSeconds() + "s",
                "Status",
                status(instance),
                "DeregisterCriticalServiceAfter",
                DELETED_AFTER);
        Map<String, Object> entry = Map.of(
                "ID",
                id(instance),
                "Name",
                service,
                "Address",
                instance.host(),
                "Port",
                instance.port(),
                "Tags",
                List.of(instance.metadata().getOrDefault(ServiceInstance.ROLE, "")),
                "Meta",
                instance.metadata(),
                "Check",
                check);
        send(PUT, "/v1/agent/service/register", JsonTree.write(entry)).requireSuccess();
        // The check must be updated separately, because registering again keeps the check's old status and deadline.
        updateCheck(instance).requireSuccess();
    }

    @Override
    public boolean renew(ServiceInstance instance) throws IOException, InterruptedException {
        Response response = updateCheck(instance);
        if (response.status() == NOT_FOUND || response.status() == SERVER_ERROR) {
            return false;
        }
        response.requireSuccess();
        return true;
    }

    private Response updateCheck(ServiceInstance instance) throws IOException, InterruptedException {
        return send(
                PUT,
                "/v1/agent/check/update/service:" + id(instance),
                JsonTree.write(Map.of("Status", status(instance))));
    }

    @Override
    public void remove(ServiceInstance instance) throws IOException, InterruptedException {
        send(PUT, "/v1/agent/service/deregister/" + id(instance), "").requireSuccess();
    }

    @Override
    public List<ServiceInstance> find(Duration waitMax) throws IOException, InterruptedException {
        Response response = awaitChange("/v1/health/service/" + service + "?passing=true", waitMax)
                .requireSuccess();
        List<ServiceInstance> found = new ArrayList<>();
        for (RegistryJson entry : RegistryJson.read(response.body()).elements()) {
            RegistryJson registered = entry.get("Service");
            String own = registered.text("Address");
            String host = own.isEmpty() ? entry.get("Node").text("Address") : own;
            found.add(new ServiceInstance(
                    host,
                    registered.number("Port"),
                    true,
                    registered.get("Meta").texts()));
        }
        return found;
    }

    @Override
    public Optional<String> read(Duration waitMax) throws IOException, InterruptedException {
        Response response = awaitChange("/v1/kv/" + service + "?raw=true", waitMax);
        return response.status() == NOT_FOUND
                ? Optional.empty()
                : Optional.of(response.requireSuccess().body());
    }

    private Response awaitChange(String target, Duration waitMax) throws IOException, InterruptedException {
        long known = index;
        index = 0; // stays 0 if the request fails, because Consul may have lost its data and reset its index
        Request request = known == 0
                ? new Request(GET, target, headers, "")
                : new Request(
                        GET,
                        target + "&index=" + known + "&wait=" + waitMax.toSeconds() + "s",
                        headers,
                        "",
                        waitMax.plus(waitMax.dividedBy(WAIT_SPREAD)).plus(RegistryHttp.TIMEOUT),
                        Integer.MAX_VALUE);
        Response response = http.send(request);
        long newIndex = response.headers().firstValueAsLong("X-Consul-Index").orElse(0);
        index = newIndex < known ? 0 : newIndex;
        return response;
    }

    private Response send(String method, String target, String body) throws IOException, InterruptedException {
        return http.send(new Request(method, target, headers, body));
    }

    /** Returns a service id that is unique per address and needs no URL encoding. */
    private String id(ServiceInstance instance) {
        return service + "-" + instance.host().replaceAll("[^\\w.-]", "_") + "-" + instance.port();
    }

    private static String status(ServiceInstance instance) {
        return instance.isReady() ? "passing" : "critical";
    }
}
