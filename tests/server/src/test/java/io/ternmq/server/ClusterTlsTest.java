package io.ternmq.server;

import static java.net.HttpURLConnection.HTTP_CREATED;
import static java.net.HttpURLConnection.HTTP_OK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Tls;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.ConnectionLimits;
import io.ternmq.client.wire.ConnectionSettings;
import io.ternmq.client.wire.Connections;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.tls.PemFiles;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shards that ask each other where everybody has to encrypt, and to show a certificate. */
@Tag("soak")
class ClusterTlsTest {
    private static final Duration LONGEST = Duration.ofMinutes(4);
    private static final int TIMEOUT_MS = 30_000;
    private static final int PORTS_APART = 10;
    private static final int TOGETHER = 20;

    @TempDir
    private Path folder;

    @Test
    void shardsAskEachOtherWithTheirCommonCertificate() throws Exception {
        PemFiles pem = PemFiles.make(folder, "node", SystemEpochClock.INSTANCE.time());
        int port = NodePorts.find(1).get(0);
        int httpPort = port - 3;
        try (ClusteredServer server = ClusteredServer.start(ServerFixture.settings(
                folder.resolve("data"),
                "broker.port=" + port,
                "grpc.enabled=false",
                "mqtt.enabled=false",
                "http.port=" + httpPort,
                "cluster.nodes=127.0.0.1:" + port,
                "cluster.shards=2",
                "cluster.election-timeout=5s",
                "tls.certificate=" + pem.certificate(),
                "tls.key=" + pem.key(),
                "tls.client-authorities=" + pem.certificate(),
                "tls.required=true"))) {
            Clusters.awaitLeaders(List.of(server));
            await("HTTP").atMost(LONGEST).ignoreExceptions().until(() -> {
                String topics = topics(httpPort);
                return topics.contains("\"items\"") && !topics.contains("\"missing\"");
            });
            assertThat(makeTopic(httpPort)).isEqualTo(HTTP_OK);
            await("remoting")
                    .atMost(LONGEST)
                    .ignoreExceptions()
                    .until(() -> ask(pem, port + PORTS_APART, RequestCode.AUTH_LIST_USER)
                                    .code()
                            == ResponseCode.SUCCESS);
            assertThat(ask(pem, port + PORTS_APART, RequestCode.TERN_SCHEDULES).code())
                    .isEqualTo(ResponseCode.SUCCESS);
            assertThat(ask(pem, port + PORTS_APART, RequestCode.PUT_KV_CONFIG).code())
                    .isEqualTo(ResponseCode.SUCCESS);
            assertThat(ask(pem, port, RequestCode.GET_KV_CONFIG).value()).isEqualTo("south");

            PemFiles renewed = PemFiles.make(folder, "renewed", SystemEpochClock.INSTANCE.time());
            Files.move(renewed.certificate(), pem.certificate(), StandardCopyOption.REPLACE_EXISTING);
            Files.move(renewed.key(), pem.key(), StandardCopyOption.REPLACE_EXISTING);
            for (int shard = 0; shard < 2; shard++) {
                int shardPort = port + shard * PORTS_APART;
                await("the renewed certificate")
                        .atMost(LONGEST)
                        .ignoreExceptions()
                        .until(() ->
                                ask(pem, shardPort, RequestCode.AUTH_LIST_USER).code() == ResponseCode.SUCCESS);
            }
            assertThat(sendTogether(httpPort)).hasSize(TOGETHER).containsOnly(HTTP_CREATED);
        }
    }

    /** @return what is answered when so much is sent to the other shard at the same time that it takes new connections */
    private static List<Integer> sendTogether(int port) {
        HttpClient client = HttpClient.newHttpClient();
        HttpRequest send = HttpRequest.newBuilder(URI.create(
                        "http://127.0.0.1:" + port + "/api/v1/topics/orders/messages?broker=broker-a-shard-1"))
                .POST(HttpRequest.BodyPublishers.ofString("hello"))
                .build();
        List<CompletableFuture<HttpResponse<String>>> answers = IntStream.range(0, TOGETHER)
                .mapToObj(i -> client.sendAsync(send, HttpResponse.BodyHandlers.ofString()))
                .toList();
        return answers.stream().map(answer -> answer.join().statusCode()).toList();
    }

    private static int makeTopic(int port) throws Exception {
        HttpRequest make = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1/topics/orders"))
                .PUT(HttpRequest.BodyPublishers.ofString("{}"))
                .build();
        return HttpClient.newHttpClient()
                .send(make, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private static String topics(int port) throws Exception {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1/topics"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    /** @param value of a key, if it was asked for */
    private record Answer(int code, @Nullable String value) {}

    private static Answer ask(PemFiles pem, int port, int code) throws Exception {
        Tls tls =
                new Tls(Optional.of(pem.certificate()), Optional.of(pem.certificate()), Optional.of(pem.key()), false);
        ConnectionSettings settings =
                new ConnectionSettings(1, ConnectionLimits.DEFAULT, Optional.empty(), Optional.of(tls));
        try (Connections connections = new Connections(settings, SystemNanoClock.INSTANCE)) {
            return new Call(code, "request " + code, TIMEOUT_MS)
                    .field("action", "list")
                    .field("namespace", "shops")
                    .field("key", "region")
                    .field("value", "south")
                    .to(
                            connections.to(new HostPort("127.0.0.1", port)),
                            frame -> new Answer(frame.code(), frame.get("value")))
                    .get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        }
    }
}
