package io.ternmq.distribution;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ternmq.fixtures.FreePorts;
import io.ternmq.fixtures.SearchPath;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A private etcd, API server and controller manager on the loopback address. Nothing schedules or runs pods. */
final class ControlPlane implements AutoCloseable {
    private static final String TOKEN = "test-token";

    private final List<Program> programs = new ArrayList<>();
    private final Path directory;
    private final int port = FreePorts.take();
    private final HttpClient http;

    static boolean isInstalled() {
        return Stream.of("etcd", "kube-apiserver", "kube-controller-manager", "helm", "openssl")
                .allMatch(program -> SearchPath.find(program).isPresent());
    }

    ControlPlane(Path directory) throws IOException, GeneralSecurityException {
        this.directory = directory;
        run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.crt"
                        + " -subj /CN=test -addext subjectAltName=IP:127.0.0.1")
                .succeeds();
        run("openssl ecparam -name prime256v1 -genkey -noout -out accounts.key").succeeds();
        Files.writeString(directory.resolve("tokens.csv"), TOKEN + ",tester,1,system:masters\n");
        Files.writeString(directory.resolve("kubeconfig"), """
                apiVersion: v1
                kind: Config
                current-context: test
                clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: tls.crt}}]
                users: [{name: test, user: {token: %s}}]
                contexts: [{name: test, context: {cluster: test, user: test}}]
                """.formatted(port, TOKEN));
        this.http = HttpClient.newBuilder().sslContext(trust()).build();
    }

    private SSLContext trust() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream in = Files.newInputStream(directory.resolve("tls.crt"))) {
            store.setCertificateEntry(
                    "test", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        var trusted = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trusted.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trusted.getTrustManagers(), null);
        return context;
    }

    void start() throws IOException {
        String etcd = "http://127.0.0.1:" + FreePorts.take();
        programs.add(run("etcd --data-dir=etcd --unsafe-no-fsync --listen-client-urls=" + etcd
                + " --advertise-client-urls=" + etcd + " --listen-peer-urls=http://127.0.0.1:" + FreePorts.take()));
        Program api = run("kube-apiserver --etcd-servers=" + etcd + " --secure-port=" + port
                + " --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --endpoint-reconciler-type=none"
                + " --tls-cert-file=tls.crt --tls-private-key-file=tls.key --token-auth-file=tokens.csv"
                + " --service-account-issuer=test --service-account-key-file=accounts.key"
                + " --service-account-signing-key-file=accounts.key --service-cluster-ip-range=10.0.0.0/24"
                + " --authorization-mode=AlwaysAllow --enable-priority-and-fairness=false"
                + " --disable-admission-plugins=ServiceAccount,StorageObjectInUseProtection");
        programs.add(api);
        await().atMost(Duration.ofMinutes(5))
                .ignoreExceptions()
                .failFast(() -> {
                    if (!api.process().isAlive()) {
                        throw new AssertionError(api.output());
                    }
                })
                .until(() -> send("GET", "/readyz", "").statusCode() == 200);
        programs.add(run("kube-controller-manager --kubeconfig=kubeconfig --secure-port=0 --leader-elect=false"
                + " --controllers=statefulset --use-service-account-credentials"));
    }

    /** Runs a command whose words contain no spaces. It can reach only this control plane. */
    Program run(String command, String... more) throws IOException {
        List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.addAll(List.of(more));
        return Program.start(
                directory,
                Map.of("KUBECONFIG", directory.resolve("kubeconfig").toString(), "HOME", directory.toString()),
                words);
    }

    /** A PATCH is a JSON merge patch, and a POST takes YAML. */
    HttpResponse<String> send(String method, String path, String body) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
                .header("Authorization", "Bearer " + TOKEN)
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/yaml")
                .timeout(Duration.ofMinutes(1))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    JsonNode get(String path) throws IOException, InterruptedException {
        return new ObjectMapper().readTree(send("GET", path, "").body());
    }

    /** Returns whether the API server would let the StatefulSet controller delete the pod. Deletes nothing. */
    boolean mayControllerDelete(String podPath) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + podPath + "?dryRun=All"))
                .header("Authorization", "Bearer " + TOKEN)
                .header("Impersonate-User", "system:serviceaccount:kube-system:statefulset-controller")
                .timeout(Duration.ofMinutes(1))
                .DELETE();
        return http.send(request.build(), HttpResponse.BodyHandlers.discarding())
                        .statusCode()
                == 200;
    }

    @Override
    public void close() {
        programs.forEach(Program::close);
    }
}
