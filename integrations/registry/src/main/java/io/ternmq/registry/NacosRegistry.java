package io.ternmq.registry;

import io.ternmq.registry.RegistryHttp.Request;
import io.ternmq.registry.RegistryHttp.Response;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A client of Nacos' HTTP API: v3 where the server has it, otherwise v1. A server is an ephemeral instance that is
 * disabled while it is not ready. Neither API reports changes, so they are polled.
 */
final class NacosRegistry implements Registry {

    private static final Duration POLL = Duration.ofMillis(1_500);
    private static final String GET = "GET";
    private static final String POST = "POST";

    private static final Route LOGIN = new Route("/v3/auth/user/login", "/v1/auth/users/login");
    private static final Route INSTANCE = new Route("/v3/client/ns/instance", "/v1/ns/instance");
    private static final Route HEARTBEAT = new Route("/v3/client/ns/instance", "/v1/ns/instance/beat");
    private static final Route LIST = new Route("/v3/client/ns/instance/list", "/v1/ns/instance/list");
    private static final Route CONFIG = new Route("/v3/client/cs/config", "/v1/cs/configs");

    private static final String V3_SUCCESS = "0";
    private static final String V3_NO_INSTANCE = "21003";
    private static final String V3_NO_CONFIG = "20004";
    private static final String V1_NO_INSTANCE = "20404";
    /** The v1 response text for a missing configuration. The status 404 alone could also mean a missing API. */
    private static final String V1_NO_CONFIG = "config data not exist";

    private static final Set<Integer> NO_SUCH_API = Set.of(404, 410, 501);
    private static final Set<Integer> NOT_LOGGED_IN = Set.of(401, 403);

    private final RegistryHttp http;
    private final ServiceAddress address;
    private final RegistryAccess access;
    private final Duration timeToLive;
    private boolean isV3 = true;
    private boolean hasPolled;
    private String token = "";

    /** The paths of one operation, below {@code /nacos}. */
    private record Route(String v3, String v1) {}

    NacosRegistry(RegistryHttp http, ServiceAddress address, RegistryAccess access, Duration timeToLive) {
        this.http = http;
        this.address = address;
        this.access = access;
        this.timeToLive = timeToLive;
    }

    @Override
    public void register(ServiceInstance instance) throws IOException, InterruptedException {
        Map<String, String> metadata = new TreeMap<>(instance.metadata());
        String timeToLiveMs = Long.toString(timeToLive.toMillis());
        metadata.put(
                "preserved.heart.beat.interval",
                Long.toString(timeToLive.toMillis() / RegistryRegistration.RENEWALS_PER_TTL));
        metadata.put("preserved.heart.beat.timeout", timeToLiveMs);
        // Make Nacos delete an unhealthy instance at once. If such instances were kept, Nacos would report them as
        // healthy whenever no healthy instance is left.
        metadata.put("preserved.ip.delete.timeout", timeToLiveMs);
        Map<String, String> parameters = parameters(instance);
        parameters.put("enabled", Boolean.toString(instance.isReady()));
        parameters.put("metadata", JsonTree.write(metadata));
        requireSuccess(send(POST, INSTANCE, parameters));
    }

    @Override
    public boolean renew(ServiceInstance instance) throws IOException, InterruptedException {
        Map<String, String> parameters = parameters(instance);
        parameters.put("heartBeat", "true");
        Response response = send(POST, HEARTBEAT, parameters);
        if (code(response).equals(isV3 ? V3_NO_INSTANCE : V1_NO_INSTANCE)) {
            return false;
        }
        requireSuccess(response);
        return true;
    }

    @Override
    public void remove(ServiceInstance instance) throws IOException, InterruptedException {
        requireSuccess(send("DELETE", INSTANCE, parameters(instance)));
    }

    @Override
    public List<ServiceInstance> find(Duration waitMax) throws IOException, InterruptedException {
        Response response = poll(LIST, parameters());
        requireSuccess(response);
        List<ServiceInstance> found = new ArrayList<>();
        for (RegistryJson host :
                RegistryJson.read(response.body()).get(isV3 ? "data" : "hosts").elements()) {
            if (host.text("healthy").equals("true") && host.text("enabled").equals("true")) {
                Map<String, String> metadata = host.get("metadata").texts();
                found.add(new ServiceInstance(host.text("ip"), host.number("port"), true, metadata));
            }
        }
        return found;
    }

    @Override
    public Optional<String> read(Duration waitMax) throws IOException, InterruptedException {
        // The two APIs name group and namespace differently, and each ignores the other's parameters.
        Map<String, String> parameters = scope("groupName", "namespaceId");
        parameters.putAll(scope("group", "tenant"));
        parameters.put("dataId", address.service());
        Response response = poll(CONFIG, parameters);
        if (isV3 ? code(response).equals(V3_NO_CONFIG) : isNoV1Config(response)) {
            return Optional.empty();
        }
        requireSuccess(response);
        return Optional.of(isV3 ? RegistryJson.read(response.body()).get("data").text("content") : response.body());
    }

    private Response poll(Route route, Map<String, String> parameters) throws IOException, InterruptedException {
        if (hasPolled) {
            Thread.sleep(POLL.toMillis()); // Nacos' HTTP API has no watch
        }
        hasPolled = true;
        return send(GET, route, parameters);
    }

    private Map<String, String> scope(String groupParameter, String namespaceParameter) {
        Map<String, String> parameters = new TreeMap<>();
        parameters.put(groupParameter, address.options().getOrDefault(ServiceAddress.GROUP, "DEFAULT_GROUP"));
        // The default namespace is left out, because 2.x stores its configurations under an empty name.
        String namespace = address.options().getOrDefault(ServiceAddress.NAMESPACE, "public");
        if (!namespace.equals("public")) {
            parameters.put(namespaceParameter, namespace);
        }
        return parameters;
    }

    private Map<String, String> parameters() {
        Map<String, String> parameters = scope("groupName", "namespaceId");
        parameters.put("serviceName", address.service());
        return parameters;
    }

    private Map<String, String> parameters(ServiceInstance instance) {
        Map<String, String> parameters = parameters();
        parameters.put("ip", instance.host());
        parameters.put("port", Integer.toString(instance.port()));
        parameters.put("ephemeral", "true");
        return parameters;
    }

    /** Sends a request, logging in first if necessary. If the token has expired, logs in again and retries once. */
    private Response send(String method, Route route, Map<String, String> parameters)
            throws IOException, InterruptedException {
        boolean isNewLogin = !access.credentials().isEmpty() && token.isEmpty();
        if (isNewLogin) {
            logIn();
        }
        Response response = sendToEitherApi(method, route, "?" + form(parameters), "");
        if (!token.isEmpty() && !isNewLogin && NOT_LOGGED_IN.contains(response.status())) {
            logIn();
            response = sendToEitherApi(method, route, "?" + form(parameters), "");
        }
        return response;
    }

    private void logIn() throws IOException, InterruptedException {
        token = "";
        Response response = sendToEitherApi(
                POST, LOGIN, "", form(Map.of("username", access.user(), "password", access.password())));
        if (!response.isSuccess()) { // some Nacos versions report a wrong password as a bare status 500
            throw new RegistryRejectedException(
                    "the login failed with the status " + response.status() + "; check USER:PASSWORD");
        }
        token = RegistryJson.read(response.body()).text("accessToken");
    }

    /** Remembers the API version that worked last, and switches if Nacos has been upgraded. */
    private Response sendToEitherApi(String method, Route route, String query, String body)
            throws IOException, InterruptedException {
        Response response = sendOnce(method, route, query, body);
        if (NO_SUCH_API.contains(response.status()) && !isNoV1Config(response)) {
            isV3 = !isV3;
            return sendOnce(method, route, query, body);
        }
        return response;
    }

    private Response sendOnce(String method, Route route, String query, String body)
            throws IOException, InterruptedException {
        Map<String, String> headers = new HashMap<>();
        if (!token.isEmpty()) {
            headers.put("Authorization", "Bearer " + token);
        }
        if (!body.isEmpty()) {
            headers.put("Content-Type", "application/x-www-form-urlencoded");
        }
        return http.send(new Request(
                !isV3 && route.equals(HEARTBEAT) ? "PUT" : method,
                "/nacos" + (isV3 ? route.v3 : route.v1) + query,
                headers,
                body));
    }

    private static boolean isNoV1Config(Response response) {
        return !response.isSuccess() && response.body().startsWith(V1_NO_CONFIG);
    }

    /** The v3 API reports some failures with the status 200 and a code. */
    private void requireSuccess(Response response) throws IOException {
        if (!response.isSuccess() || (isV3 && !code(response).equals(V3_SUCCESS))) {
            throw new RegistryRejectedException(response.status(), response.body());
        }
    }

    private static String code(Response response) {
        try {
            return RegistryJson.read(response.body()).text("code");
        } catch (IOException plainText) {
            return "";
        }
    }

    private static String form(Map<String, String> parameters) {
        return parameters.entrySet().stream()
                .map(each -> each.getKey() + "=" + URLEncoder.encode(each.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
    }
}
