package io.ternmq.registry;

import io.ternmq.registry.RegistryHttp.Answer;
import io.ternmq.registry.RegistryHttp.Question;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A client of Consul's HTTP API. A server is registered with the contacted agent as a service with a TTL check. Consul
 * marks a server that is not renewed as critical and later deregisters it.
 */
final class ConsulRegistry implements Registry {

    private static final String GET = "GET";
    private static final String PUT = "PUT";
    /** The minimum that Consul supports. */
    private static final String DELETED_AFTER = "1m";

    /** Consul adds a jitter of up to this fraction to the wait time of a blocking query. */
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
        ask(PUT, "/v1/agent/service/register", Json.write(entry)).orRefused();
        updateCheck(instance).orRefused(); // re-registering keeps the old status and deadline
    }

    @Override
    public boolean renew(ServiceInstance instance) throws IOException, InterruptedException {
        Answer answer = updateCheck(instance);
        if (answer.status() == NOT_FOUND || answer.status() == SERVER_ERROR) {
            return false;
        }
        answer.orRefused();
        return true;
    }

    private Answer updateCheck(ServiceInstance instance) throws IOException, InterruptedException {
        return ask(
                PUT, "/v1/agent/check/update/service:" + id(instance), Json.write(Map.of("Status", status(instance))));
    }

    @Override
    public void remove(ServiceInstance instance) throws IOException, InterruptedException {
        ask(PUT, "/v1/agent/service/deregister/" + id(instance), "").orRefused();
    }

    @Override
    public List<ServiceInstance> find(Duration waitMax) throws IOException, InterruptedException {
        String target = "/v1/health/service/" + service + "?passing=true";
        long known = index;
        index = 0; // reset in case the request fails: a Consul that has lost its data restarts its index
        Question question = known == 0
                ? new Question(GET, target, headers, "")
                : new Question(
                        GET,
                        target + "&index=" + known + "&wait=" + waitMax.toSeconds() + "s",
                        headers,
                        "",
                        waitMax.plus(waitMax.dividedBy(WAIT_SPREAD)).plus(RegistryHttp.TIMEOUT),
                        Integer.MAX_VALUE);
        Answer answer = http.ask(question).orRefused();
        long newIndex = answer.headers().firstValueAsLong("X-Consul-Index").orElse(0);
        index = newIndex < known ? 0 : newIndex;
        List<ServiceInstance> found = new ArrayList<>();
        for (Object entry : Json.list(Json.read(answer.body()))) {
            Map<?, ?> registered = Json.object(entry, "Service");
            String own = Json.text(registered, "Address");
            found.add(new ServiceInstance(
                    own.isEmpty() ? Json.text(Json.object(entry, "Node"), "Address") : own,
                    Json.number(registered, "Port"),
                    true,
                    Json.texts(Json.member(registered, "Meta"))));
        }
        return found;
    }

    private Answer ask(String method, String target, String body) throws IOException, InterruptedException {
        return http.ask(new Question(method, target, headers, body));
    }

    /** Returns a service id that is unique per address and needs no URL encoding. */
    private String id(ServiceInstance instance) {
        return service + "-" + instance.host().replaceAll("[^\\w.-]", "_") + "-" + instance.port();
    }

    private static String status(ServiceInstance instance) {
        return instance.isReady() ? "passing" : "critical";
    }
}
