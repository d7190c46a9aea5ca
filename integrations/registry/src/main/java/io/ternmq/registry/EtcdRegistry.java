package io.ternmq.registry;

import io.ternmq.registry.RegistryHttp.Request;
import io.ternmq.registry.RegistryHttp.Response;
import io.ternmq.registry.RegistryHttp.ResponseTimeoutException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A client of etcd's v3 JSON gateway. A server is a key {@code SERVICE/HOST:PORT} with a lease that must be renewed.
 * Its value is an {@link InstanceJson}.
 */
final class EtcdRegistry implements Registry {

    /**
     * The number of lines to read from a watch response. The first line confirms the watch, and the second reports a
     * change.
     */
    private static final int WATCH_LINES = 2;

    private final RegistryHttp http;
    private final String name;
    private final String prefix;
    private final RegistryAccess access;
    private final Duration timeToLive;
    private String token = "";
    private String lease = "";
    /** The revision of the last full listing; 0 before the first. */
    private long revision;

    EtcdRegistry(RegistryHttp http, String service, RegistryAccess access, Duration timeToLive) {
        this.http = http;
        this.name = service;
        this.prefix = service + "/";
        this.access = access;
        this.timeToLive = timeToLive;
    }

    @Override
    public void register(ServiceInstance instance) throws IOException, InterruptedException {
        if (lease.isEmpty()) {
            lease = call("/v3/lease/grant", Map.of("TTL", (int) timeToLive.toSeconds()))
                    .text("ID");
        }
        try {
            var _ = call("/v3/kv/put", entry(instance));
        } catch (RegistryRejectedException leaseIsGone) {
            lease = "";
            throw leaseIsGone;
        }
    }

    /** Renews the lease. Returns false if the lease has expired, and also if the server's key was deleted manually. */
    @Override
    public boolean renew(ServiceInstance instance) throws IOException, InterruptedException {
        RegistryJson response = call("/v3/lease/keepalive", Map.of("ID", lease));
        if (response.get("result").text("TTL").isEmpty()) {
            lease = "";
            return false;
        }
        RegistryJson found = call("/v3/kv/range", Map.of("key", encoded(key(instance)), "count_only", true));
        return found.number("count") == 1;
    }

    /** Revoking the lease deletes the key. */
    @Override
    public void remove(ServiceInstance instance) throws IOException, InterruptedException {
        if (!lease.isEmpty()) {
            var _ = call("/v3/lease/revoke", Map.of("ID", lease));
            lease = "";
        }
    }

    @Override
    public List<ServiceInstance> find(Duration waitMax) throws IOException, InterruptedException {
        return values(all(), waitMax).stream()
                .flatMap(value -> InstanceJson.read(value).stream())
                .filter(ServiceInstance::isReady)
                .toList();
    }

    @Override
    public Optional<String> read(Duration waitMax) throws IOException, InterruptedException {
        return values(Map.of("key", encoded(name)), waitMax).stream().findFirst();
    }

    /** Returns the values of a key range. Every call after the first waits until they have changed. */
    private List<String> values(Map<String, Object> range, Duration waitMax) throws IOException, InterruptedException {
        long known = revision;
        revision = 0; // stays 0 if the request fails, because etcd may have lost its data and reset its revision
        if (known > 0) {
            awaitChange(range, known, waitMax);
        }
        RegistryJson response = call("/v3/kv/range", range);
        List<String> found = new ArrayList<>();
        for (RegistryJson entry : response.get("kvs").elements()) {
            found.add(new String(Base64.getDecoder().decode(entry.text("value")), StandardCharsets.UTF_8));
        }
        revision = Long.parseLong(response.get("header").text("revision"));
        return found;
    }

    private void awaitChange(Map<String, Object> range, long known, Duration waitMax)
            throws IOException, InterruptedException {
        Map<String, Object> watched = new HashMap<>(range);
        watched.put("start_revision", Long.toString(known + 1));
        try {
            var _ = send("/v3/watch", JsonTree.write(Map.of("create_request", watched)), waitMax, WATCH_LINES);
        } catch (ResponseTimeoutException nothingChanged) {
            return; // A timeout may also mean that etcd is down; the next request reveals that.
        }
    }

    /** Returns the range of all keys with the prefix. The range end is the prefix with its last byte incremented. */
    private Map<String, Object> all() {
        char last = prefix.charAt(prefix.length() - 1);
        return Map.of(
                "key",
                encoded(prefix),
                "range_end",
                encoded(prefix.substring(0, prefix.length() - 1) + (char) (last + 1)));
    }

    private String key(ServiceInstance instance) {
        return prefix + instance.address();
    }

    private Map<String, Object> entry(ServiceInstance instance) {
        return Map.of("key", encoded(key(instance)), "value", encoded(InstanceJson.write(instance)), "lease", lease);
    }

    private static String encoded(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private RegistryJson call(String target, Map<String, Object> request) throws IOException, InterruptedException {
        return RegistryJson.read(send(target, JsonTree.write(request), RegistryHttp.TIMEOUT, Integer.MAX_VALUE)
                .body());
    }

    /**
     * Sends a request, logging in first if necessary. After any rejection of an existing token, logs in again and
     * repeats the request once. The reason for a rejection cannot be relied on: etcd reports an expired token, or a
     * JWT issued before a change of users or roles, with statuses and texts that differ between versions.
     */
    private Response send(String target, String body, Duration timeout, int linesMax)
            throws IOException, InterruptedException {
        boolean isNewLogin = !access.credentials().isEmpty() && token.isEmpty();
        if (isNewLogin) {
            logIn();
        }
        Response response = post(target, body, timeout, linesMax);
        if (!token.isEmpty() && !isNewLogin && !response.isSuccess()) {
            logIn();
            response = post(target, body, timeout, linesMax);
        }
        return response.requireSuccess();
    }

    private void logIn() throws IOException, InterruptedException {
        token = "";
        Map<String, String> login = Map.of("name", access.user(), "password", access.password());
        Response response =
                post("/v3/auth/authenticate", JsonTree.write(login), RegistryHttp.TIMEOUT, Integer.MAX_VALUE);
        token = RegistryJson.read(response.requireSuccess().body()).text("token");
    }

    private Response post(String target, String body, Duration timeout, int linesMax)
            throws IOException, InterruptedException {
        Map<String, String> headers = token.isEmpty() ? Map.of() : Map.of("Authorization", token);
        return http.send(new Request("POST", target, headers, body, timeout, linesMax));
    }
}
