package io.ternmq.server.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.fixtures.FreePorts;
import io.ternmq.server.ChildJvm;
import io.ternmq.server.Programs;
import io.ternmq.tls.PemFiles;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.ZooKeeperServerMain;
import org.jspecify.annotations.Nullable;

/**
 * A real registry in a process of its own. ZooKeeper comes from the class path. Consul and etcd are skipped if they are
 * not on the PATH; {@code .ci/run} installs them.
 */
final class RegistryProcess implements RegistryFixture {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final String TOKEN = "0d1ee7a5-2222-3333-4444-555555555555";
    private static final String ROOT = "{\"name\": \"root\", \"password\": \"secret\"}";

    private final Kind kind;
    private final String program;
    private final List<String> options = new ArrayList<>();
    private final Path folder;
    private final @Nullable PemFiles pem;
    private final int port = FreePorts.take();
    private final int otherPort = FreePorts.take();
    private final int tlsPort = FreePorts.take();
    private final HttpClient http = HttpClient.newHttpClient();
    private Process process;
    private int starts;
    private String credentials = "";

    /** @param pem Consul also requires this certificate of its clients, and ZooKeeper accepts it */
    RegistryProcess(Kind kind, Path folder, @Nullable PemFiles pem) {
        this.kind = kind;
        this.program = kind.name().toLowerCase(Locale.ROOT);
        this.folder = folder;
        this.pem = pem;
    }

    private List<String> consul() {
        List<String> command = new ArrayList<>(List.of(
                Programs.assumeInstalled(program),
                "agent",
                "-dev",
                "-bind=127.0.0.1",
                "-http-port=" + port,
                "-server-port=" + otherPort,
                "-serf-lan-port=" + FreePorts.take(),
                "-serf-wan-port=-1",
                "-dns-port=-1",
                "-grpc-port=-1",
                "-hcl=disable_update_check = true, acl { enabled = true, default_policy = \"allow\","
                        + " tokens { master = \"" + TOKEN + "\" } }"));
        if (pem != null) {
            command.add("-https-port=" + tlsPort);
            command.add("-hcl=ca_file = \"%s\", cert_file = \"%s\", key_file = \"%s\", verify_incoming_https = true"
                    .formatted(pem.certificate(), pem.certificate(), pem.key()));
        }
        return command;
    }

    private List<String> etcd(Path data) {
        String own = "http://127.0.0.1:" + port;
        String peer = "http://127.0.0.1:" + otherPort;
        List<String> command = new ArrayList<>(List.of(
                Programs.assumeInstalled(program),
                "--data-dir=" + data,
                "--unsafe-no-fsync",
                "--listen-client-urls=" + own + (pem == null ? "" : ",https://127.0.0.1:" + tlsPort),
                "--advertise-client-urls=" + own,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=default=" + peer));
        if (pem != null) {
            command.addAll(List.of("--cert-file=" + pem.certificate(), "--key-file=" + pem.key()));
        }
        command.addAll(options);
        return command;
    }

    private List<String> zooKeeper(Path data) throws IOException {
        List<String> config = new ArrayList<>(List.of(
                "dataDir=" + data,
                "clientPort=" + port,
                "clientPortAddress=127.0.0.1",
                "admin.enableServer=false",
                "forceSync=no",
                "preAllocSize=64"));
        if (pem != null) {
            Path both = Files.writeString(
                    folder.resolve("zookeeper.pem"), Files.readString(pem.key()) + Files.readString(pem.certificate()));
            config.addAll(List.of(
                    "secureClientPort=" + tlsPort,
                    "secureClientPortAddress=127.0.0.1",
                    "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
                    "ssl.clientAuth=want",
                    "ssl.keyStore.location=" + both,
                    "ssl.trustStore.location=" + pem.certificate()));
        }
        return ChildJvm.command(
                "128m",
                ChildJvm.CLASS_PATH,
                ZooKeeperServerMain.class.getName(),
                Files.write(folder.resolve("zoo.cfg"), config).toString());
    }

    /** An etcd whose tokens are JWTs, which any change of users invalidates. */
    static RegistryProcess startEtcdWithJwt(Path folder) throws IOException {
        Path key = Files.writeString(folder.resolve("jwt.key"), "the key that signs tokens");
        var etcd = new RegistryProcess(Kind.ETCD, folder, null);
        etcd.options.add("--auth-token=jwt,sign-method=HS256,ttl=1h,priv-key=" + key);
        etcd.startEmpty();
        return etcd;
    }

    /** Adds a user to an etcd that was {@link #secure secured}. */
    void addUser(String name) throws IOException, InterruptedException {
        send("POST", "/v3/auth/user/add", ROOT.replace("root", name), "Authorization", rootToken());
    }

    /** Looks for a key in an etcd that was {@link #secure secured}. */
    boolean hasKey(String key) throws IOException, InterruptedException {
        return send("POST", "/v3/kv/range", "{\"key\": \"" + base64(key) + "\"}", "Authorization", rootToken())
                .contains("kvs");
    }

    private String rootToken() throws IOException, InterruptedException {
        return send("POST", "/v3/auth/authenticate", ROOT).replaceAll("(?s).*\"token\":\"([^\"]+).*", "$1");
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void startEmpty() throws IOException {
        Path data = folder.resolve(program + starts++);
        Path log = Path.of(data + ".log");
        process = new ProcessBuilder(kind == Kind.CONSUL ? consul() : kind == Kind.ETCD ? etcd(data) : zooKeeper(data))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        await().atMost(PATIENCE).ignoreExceptions().until(() -> !process.isAlive() || isReady());
        assertThat(process.isAlive())
                .as("%s is running: %s", program, new String(Files.readAllBytes(log), StandardCharsets.UTF_8))
                .isTrue();
    }

    private boolean isReady() throws Exception {
        return switch (kind) {
            case CONSUL -> get("/v1/status/leader").contains(":");
            case ETCD -> get("/health").contains("true");
            default ->
                FourLetterWordMain.send4LetterWord("127.0.0.1", port, "srvr").contains("Mode:");
        };
    }

    @Override
    public String address(String name) {
        String parent = kind == Kind.ZOOKEEPER && name.equals("shop") ? "services/" : "";
        return program + "://127.0.0.1:" + (pem == null ? port : tlsPort) + "/" + parent + name;
    }

    /** Consul rejects a wrong token at any time, and in ZooKeeper the creator of a node protects it. */
    @Override
    public void secure() throws IOException, InterruptedException {
        if (kind == Kind.ETCD) {
            send("POST", "/v3/auth/user/add", ROOT);
            send("POST", "/v3/auth/role/add", ROOT);
            send("POST", "/v3/auth/user/grant", "{\"user\": \"root\", \"role\": \"root\"}");
            send("POST", "/v3/auth/enable", "{}");
        }
        credentials = kind == Kind.CONSUL ? TOKEN : "root:secret";
    }

    @Override
    public String credentials() {
        return credentials;
    }

    /** Needs a registry that was {@link #secure secured}. */
    @Override
    public void put(String key, String text) throws Exception {
        switch (kind) {
            case CONSUL -> send("PUT", "/v1/kv/" + key, text);
            case ETCD ->
                send(
                        "POST",
                        "/v3/kv/put",
                        "{\"key\": \"" + base64(key) + "\", \"value\": \"" + base64(text) + "\"}",
                        "Authorization",
                        rootToken());
            default -> putInZooKeeper("/" + key, text.getBytes(StandardCharsets.UTF_8));
        }
    }

    private void putInZooKeeper(String path, byte[] data) throws Exception {
        var client = new ZooKeeper("127.0.0.1:" + port, 30_000, event -> {});
        try {
            client.addAuthInfo("digest", credentials.getBytes(StandardCharsets.UTF_8));
            if (client.exists(path, false) == null) {
                client.create(path, data, Arrays.asList(new ACL(Perms.ALL, new Id("auth", ""))), CreateMode.PERSISTENT);
            } else {
                client.setData(path, data, -1);
            }
        } finally {
            client.close();
        }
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

    @Override
    public void kill() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }
}
