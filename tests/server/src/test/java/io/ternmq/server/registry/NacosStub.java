package io.ternmq.server.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.ternmq.fixtures.FreePorts;
import io.ternmq.tls.PemFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Responds as Nacos 2.5.1 or 3.0.3 did, since Nacos is in no package registry. The stub of 3 lacks the v1 API, as
 * later versions do. For {@link Kind#REAL_NACOS} it relays to {@code NACOS_ADDRESS} instead, so that a test can
 * cut the connection.
 */
final class NacosStub implements RegistryFixture {

    static final String REAL_ADDRESS = System.getenv().getOrDefault("NACOS_ADDRESS", "");

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String GROUP = "mq";
    private static final Reply NO_ROUTE =
            new Reply(404, "{\"status\":404,\"error\":\"Not Found\",\"message\":\"No message available\"}");

    private final Kind kind;
    private final @Nullable PemFiles pem;
    private final String namespace = "ternmq-" + UUID.randomUUID();
    private final int port = FreePorts.take();
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    /** By namespace, group and service; then by address. */
    private final Map<List<String>, Map<String, Map<String, Object>>> services = new ConcurrentHashMap<>();

    private final Map<List<String>, String> configs = new ConcurrentHashMap<>();
    private volatile String credentials = "";
    /** The remaining uses of each token. They are few, so that every client has to log in again. */
    private final Map<String, Integer> tokens = new ConcurrentHashMap<>();

    private HttpServer server;

    private record Reply(int status, String body) {}

    NacosStub(Kind kind, @Nullable PemFiles pem) throws IOException {
        this.kind = kind;
        this.pem = pem;
        if (kind == Kind.REAL_NACOS) {
            credentials = System.getenv().getOrDefault("NACOS_CREDENTIALS", "");
        }
    }

    @Override
    public String address(String name) {
        return "nacos://127.0.0.1:" + port + "/" + name + "?group=" + GROUP + "&namespace=" + namespace;
    }

    @Override
    public void secure() {
        if (kind == Kind.REAL_NACOS) {
            assumeTrue(!credentials.isEmpty(), "NACOS_CREDENTIALS is not set: no real login was tested");
        } else {
            credentials = "nacos:se:cr&t +%";
        }
    }

    @Override
    public String credentials() {
        return credentials;
    }

    @Override
    public void put(String key, String text) throws Exception {
        if (kind != Kind.REAL_NACOS) {
            configs.put(List.of(namespace, GROUP, key), text);
            return;
        }
        String[] user = credentials.split(":", 2);
        String login = "username=" + encode(user[0]) + "&password=" + encode(user[1]);
        Reply loggedIn = relay("POST", "/nacos/v3/auth/user/login", "", login);
        boolean isV3 = loggedIn.status != 404;
        loggedIn = isV3 ? loggedIn : relay("POST", "/nacos/v1/auth/users/login", "", login);
        String target = isV3
                ? "/nacos/v3/admin/cs/config?groupName=" + GROUP + "&namespaceId=" + namespace
                : "/nacos/v1/cs/configs?group=" + GROUP + "&tenant=" + namespace;
        String bearer =
                "Bearer " + JSON.readTree(loggedIn.body).path("accessToken").asText();
        assertThat(relay("POST", target + "&dataId=" + key, bearer, "content=" + encode(text)).body)
                .contains("true");
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    @Override
    public void startEmpty() throws IOException {
        services.clear();
        configs.clear();
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        if (pem == null) {
            server = HttpServer.create(address, 0);
        } else {
            HttpsServer secure = HttpsServer.create(address, 0);
            secure.setHttpsConfigurator(new HttpsConfigurator(tls(pem)));
            server = secure;
        }
        server.createContext("/", this::handle);
        server.start();
    }

    private static SSLContext tls(PemFiles pem) throws IOException {
        try (InputStream in = Files.newInputStream(pem.certificate())) {
            Certificate certificate = CertificateFactory.getInstance("X.509").generateCertificate(in);
            byte[] key =
                    Base64.getMimeDecoder().decode(Files.readString(pem.key()).replaceAll("-----.*-----", ""));
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            store.setKeyEntry(
                    "own",
                    KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm())
                            .generatePrivate(new PKCS8EncodedKeySpec(key)),
                    new char[0],
                    new Certificate[] {certificate});
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(store, new char[0]);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), null, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String method = exchange.getRequestMethod();
            URI uri = exchange.getRequestURI();
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            String bearer = exchange.getRequestHeaders()
                    .getOrDefault("Authorization", List.of(""))
                    .get(0);
            Reply reply = kind == Kind.REAL_NACOS
                    ? relay(method, uri.toString(), bearer, body)
                    : respond(method + " " + uri.getPath(), parameters(uri.getRawQuery() + "&" + body), bearer);
            byte[] bytes = reply.body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(reply.status, bytes.length);
            exchange.getResponseBody().write(bytes);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Reply relay(String method, String target, String bearer, String body)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + REAL_ADDRESS + target))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        HttpResponse<String> response = client.send(
                (bearer.isEmpty() ? request : request.header("Authorization", bearer)).build(),
                HttpResponse.BodyHandlers.ofString());
        return new Reply(response.statusCode(), response.body());
    }

    private static Map<String, String> parameters(String form) {
        Map<String, String> parameters = new HashMap<>();
        for (String pair : form.split("&", -1)) {
            String[] parts = pair.split("=", 2);
            parameters.put(parts[0], parts.length == 1 ? "" : URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
        }
        return parameters;
    }

    private Reply respond(String request, Map<String, String> given, String bearer) throws IOException {
        boolean isV3 = kind == Kind.NACOS_3;
        if (!request.contains(isV3 ? " /nacos/v3/" : " /nacos/v1/")) {
            return NO_ROUTE;
        }
        if (request.equals("POST /nacos/v1/auth/users/login") || request.equals("POST /nacos/v3/auth/user/login")) {
            if (credentials.equals(given.get("username") + ":" + given.get("password"))) {
                String token = UUID.randomUUID().toString();
                tokens.put("Bearer " + token, 2);
                return json(Map.of("accessToken", token, "tokenTtl", 18_000));
            }
            return isV3
                    ? new Reply(500, "{\"status\":500,\"message\":\"No message available\"}")
                    : new Reply(403, "user not found!");
        }
        if (!credentials.isEmpty() && tokens.merge(bearer, -1, Integer::sum) < 0) {
            return new Reply(403, "{\"status\":403,\"error\":\"Forbidden\",\"message\":\"token invalid!\"}");
        }
        Map<String, Map<String, Object>> instances = services.computeIfAbsent(
                key(given, "namespaceId", "groupName", "serviceName"), name -> new ConcurrentHashMap<>());
        String id = given.get("ip") + ":" + given.get("port");
        Reply done = isV3 ? v3("ok") : new Reply(200, "ok");
        return switch (request) {
            case "PUT /nacos/v1/ns/instance/beat" ->
                json(Map.of("clientBeatInterval", 5_000, "code", instances.containsKey(id) ? 10_200 : 20_404));
            case "POST /nacos/v1/ns/instance", "POST /nacos/v3/client/ns/instance" -> {
                if (isV3 && "true".equals(given.get("heartBeat"))) {
                    yield instances.containsKey(id)
                            ? done
                            : json(Map.of("code", 21_003, "message", "instance not found"));
                }
                instances.put(
                        id,
                        Map.of(
                                "ip", given.get("ip"),
                                "port", Integer.valueOf(given.get("port")),
                                "healthy", true,
                                "enabled", Boolean.valueOf(given.get("enabled")),
                                "metadata", JSON.readTree(given.get("metadata"))));
                yield done;
            }
            case "DELETE /nacos/v1/ns/instance", "DELETE /nacos/v3/client/ns/instance" -> {
                instances.remove(id);
                yield done;
            }
            case "GET /nacos/v1/ns/instance/list", "GET /nacos/v3/client/ns/instance/list" -> {
                List<?> enabled = instances.values().stream()
                        .filter(instance -> instance.get("enabled").equals(true))
                        .toList();
                yield isV3 ? v3(enabled) : json(Map.of("hosts", enabled));
            }
            case "GET /nacos/v1/cs/configs" -> {
                String text = configs.get(key(given, "tenant", "group", "dataId"));
                yield text == null ? new Reply(404, "config data not exist\n") : new Reply(200, text);
            }
            case "GET /nacos/v3/client/cs/config" -> {
                String content = configs.get(key(given, "namespaceId", "groupName", "dataId"));
                yield content == null
                        ? json(Map.of("code", 20_004, "message", "resource not found"))
                        : v3(Map.of("content", content));
            }
            default -> NO_ROUTE;
        };
    }

    private static List<String> key(Map<String, String> given, String namespace, String group, String name) {
        return List.of(given.getOrDefault(namespace, ""), given.getOrDefault(group, ""), given.getOrDefault(name, ""));
    }

    private static Reply v3(Object data) throws IOException {
        return json(Map.of("code", 0, "message", "success", "data", data));
    }

    private static Reply json(Object body) throws IOException {
        return new Reply(200, JSON.writeValueAsString(body));
    }

    @Override
    public void kill() {
        if (server != null) {
            server.stop(0);
            server = null;
        }
    }
}
