package io.ternmq.server.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ternmq.tls.PemFiles;
import java.io.File;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** A real registry in a process of its own. Left out where its program is not on the PATH; {@code .ci/run} installs it. */
final class RegistryProcess implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final String TOKEN = "0d1ee7a5-2222-3333-4444-555555555555";
    private static final String ROOT = "{\"name\": \"root\", \"password\": \"secret\"}";

    private final Kind kind;
    private final List<String> options;
    private final Path folder;
    private final int port;
    private final int otherPort;
    private final HttpClient http = HttpClient.newHttpClient();
    private Process process;
    private int starts;

    enum Kind {
        CONSUL("/v1/status/leader"),
        ETCD("/health");

        private final String health;

        Kind(String health) {
            this.health = health;
        }

        String program() {
            return name().toLowerCase(Locale.ROOT);
        }

        private List<String> command(String program, Path data, int port, int otherPort) throws IOException {
            String own = "http://127.0.0.1:" + port;
            String peer = "http://127.0.0.1:" + otherPort;
            return switch (this) {
                case CONSUL ->
                    List.of(
                            program,
                            "agent",
                            "-dev",
                            "-bind=127.0.0.1",
                            "-http-port=" + port,
                            "-server-port=" + otherPort,
                            "-serf-lan-port=" + freePort(),
                            "-serf-wan-port=-1",
                            "-dns-port=-1",
                            "-grpc-port=-1",
                            "-hcl=disable_update_check = true, acl { enabled = true, default_policy = \"allow\","
                                    + " tokens { master = \"" + TOKEN + "\" } }");
                case ETCD ->
                    List.of(
                            program,
                            "--data-dir=" + data,
                            "--unsafe-no-fsync",
                            "--listen-client-urls=" + own,
                            "--advertise-client-urls=" + own,
                            "--listen-peer-urls=" + peer,
                            "--initial-advertise-peer-urls=" + peer,
                            "--initial-cluster=default=" + peer);
            };
        }
    }

    private RegistryProcess(Kind kind, Path folder, List<String> options) throws IOException {
        this.kind = kind;
        this.options = options;
        this.folder = folder;
        this.port = freePort();
        this.otherPort = freePort();
    }

    static RegistryProcess start(Kind kind, Path folder) throws IOException {
        return start(kind, folder, List.of());
    }

    private static RegistryProcess start(Kind kind, Path folder, List<String> options) throws IOException {
        var registry = new RegistryProcess(kind, folder, options);
        registry.startEmpty();
        return registry;
    }

    /** A Consul that answers at another port as well, encrypted, and only to who has the certificate. */
    static RegistryProcess startConsul(Path folder, int tlsPort, PemFiles pem) throws IOException {
        String files = "ca_file = \"%s\", cert_file = \"%s\", key_file = \"%s\", verify_incoming_https = true"
                .formatted(pem.certificate(), pem.certificate(), pem.key());
        return start(Kind.CONSUL, folder, List.of("-https-port=" + tlsPort, "-hcl=" + files));
    }

    /** An etcd whose tokens are JWTs, which any change of users invalidates. */
    static RegistryProcess startEtcdWithJwt(Path folder) throws IOException {
        Path key = Files.writeString(folder.resolve("jwt.key"), "the key that signs tokens");
        return start(Kind.ETCD, folder, List.of("--auth-token=jwt,sign-method=HS256,ttl=1h,priv-key=" + key));
    }

    /** Adds a user to an etcd that was {@link #secure secured}. */
    void addUser(String name) throws IOException, InterruptedException {
        send("POST", "/v3/auth/user/add", ROOT.replace("root", name), "Authorization", rootToken());
    }

    /** Looks for a key in an etcd that was {@link #secure secured}. */
    boolean hasKey(String key) throws IOException, InterruptedException {
        String request =
                "{\"key\": \"" + Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8)) + "\"}";
        return send("POST", "/v3/kv/range", request, "Authorization", rootToken())
                .contains("kvs");
    }

    private String rootToken() throws IOException, InterruptedException {
        return send("POST", "/v3/auth/authenticate", ROOT).replaceAll("(?s).*\"token\":\"([^\"]+).*", "$1");
    }

    static int freePort() throws IOException {
        try (var socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }

    /** Starts it, at its address, with no data. */
    void startEmpty() throws IOException {
        Optional<Path> program = Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .map(path -> Path.of(path, kind.program()))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(program.isPresent(), kind.program() + " is not on the PATH: it was not tested with");
        String name = kind.program() + starts++;
        List<String> command =
                new ArrayList<>(kind.command(program.orElseThrow().toString(), folder.resolve(name), port, otherPort));
        command.addAll(options);
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(name + ".log").toFile())
                .start();
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(get(kind.health)).contains(kind == Kind.ETCD ? "true" : ":"));
    }

    /** As {@code registry.address} wants it. */
    String address() {
        return kind.program() + "://127.0.0.1:" + port + "/shop";
    }

    /** Has everybody log in. @return what {@code registry.credentials} wants */
    String secure() throws IOException, InterruptedException {
        if (kind == Kind.CONSUL) { // knows a wrong token at any time
            return TOKEN;
        }
        send("POST", "/v3/auth/user/add", ROOT);
        send("POST", "/v3/auth/role/add", ROOT);
        send("POST", "/v3/auth/user/grant", "{\"user\": \"root\", \"role\": \"root\"}");
        send("POST", "/v3/auth/enable", "{}");
        return "root:secret";
    }

    private String get(String target) throws IOException, InterruptedException {
        return send("GET", target, "");
    }

    private String send(String method, String target, String body, String... header)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + target))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (header.length > 0) {
            request.headers(header);
        }
        HttpResponse<String> answer = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return answer.body();
    }

    void kill() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        if (process != null) {
            kill();
        }
    }
}
