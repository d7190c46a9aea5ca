package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Large and numerous requests against a server process with 128 MB of heap, which exits if it runs out. */
@Tag("soak")
class HttpOverloadTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int AT_ONCE = 24;
    private static final String SMALL_OBJECTS = "[" + "{},".repeat(1_300_000) + "{}]";

    private static Process server;
    private static Path log;
    private static HttpApi api;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        int port = NodePorts.find(1).get(0);
        log = folder.resolve("log");
        server = new ProcessBuilder(ChildJvm.tern(
                        "server",
                        "--port=" + port,
                        "--data=" + folder.resolve("data"),
                        "--set=grpc.enabled=false",
                        "--set=mqtt.enabled=false"))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        api = new HttpApi(port - 3, "");
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> api.send("GET", "/health/ready", "").statusCode() == 200);
    }

    @AfterEach
    void theServerStillWorks() throws Exception {
        // A reached limit is logged as an error, and these tests reach the memory budget on purpose.
        assertThat(Files.readString(log).replace("ERROR problems: Problem limit-reached", ""))
                .doesNotContain("OutOf", "ERROR");
        await().atMost(PATIENCE)
                .until(() -> api.send("POST", "topics/after/messages", "{\"body\":\"" + "x".repeat(4_000_000) + "\"}")
                                .statusCode()
                        == 201);
    }

    @AfterAll
    static void stop() throws InterruptedException {
        server.destroyForcibly().waitFor();
    }

    @Test
    void manyLargeMessagesAreSentAndReadAtOnce() throws Exception {
        api.text("PUT", "topics/large", "{\"partitions\":" + AT_ONCE + "}");
        HttpRequest send = post("topics/large/messages", "{\"body\":" + SMALL_OBJECTS + "}");
        assertThat(atOnce(send)).contains(201).isSubsetOf(201, 429);
        for (String path : List.of("?encoding=json", "/export?max=1")) {
            assertThat(atOnce(api.request("GET", "topics/large/messages" + path, "")
                            .build()))
                    .contains(200)
                    .isSubsetOf(200, 429);
        }
        assertThat(atOnce(post("groups/large/take?topic=large&encoding=json&wait=3s", "")))
                .containsOnly(200);
        assertThat(api.get("topics/large/messages?limit=1")
                        .findValue("body")
                        .asText()
                        .equals(SMALL_OBJECTS))
                .isTrue();
    }

    @Test
    void noOperationIsOverwhelmedByManySmallValues() throws Exception {
        String members = IntStream.range(0, 300_000)
                .mapToObj(i -> "\"" + i + "\":\"x\"")
                .collect(Collectors.joining(",", "{", "}"));

        JsonNode document = api.get("openapi.json");
        List<CompletableFuture<HttpResponse<Void>>> responses = new ArrayList<>();
        for (Map.Entry<String, JsonNode> path : document.get("paths").properties()) {
            for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
                String schema = method.getValue()
                        .at("/requestBody/content/application~1json/schema/$ref")
                        .asText("#");
                JsonNode properties = document.at(schema.substring(1)).path("properties");
                for (Map.Entry<String, JsonNode> property : properties.properties()) {
                    String type = property.getValue().path("type").asText("any");
                    boolean isOfStrings =
                            property.getValue().at("/items/type").asText().equals("string");
                    String value = switch (type) {
                        case "array" -> isOfStrings ? "[" + "\"a\",".repeat(975_000) + "\"a\"]" : SMALL_OBJECTS;
                        case "any" -> SMALL_OBJECTS;
                        case "object" -> members;
                        default -> null;
                    };
                    if (value != null) {
                        HttpRequest request = api.request(
                                        method.getKey().toUpperCase(Locale.ROOT),
                                        path.getKey().replaceAll("\\{\\w+}", "x"),
                                        "{\"" + property.getKey() + "\":" + value + "}")
                                .build();
                        responses.add(api.client().sendAsync(request, BodyHandlers.discarding()));
                    }
                }
            }
        }
        assertThat(responses)
                .hasSizeGreaterThan(20)
                .allSatisfy(response -> assertThat(response.join().statusCode())
                        .as(response.join().request().toString())
                        .isIn(201, 400, 404, 413, 429));
    }

    @Test
    void memberNamesAreNotRetained() throws Exception {
        for (int i = 0; i < 36; i++) {
            String prefix = "\"" + i + "x".repeat(48_000);
            String names =
                    IntStream.range(0, 80).mapToObj(n -> prefix + n + "\":1").collect(Collectors.joining(","));
            assertThat(api.send("POST", "topics/names/messages", "{\"body\":{" + names + "},\"wrong\":1}")
                            .statusCode())
                    .isEqualTo(400);
        }
    }

    @Test
    void clientsThatNeitherSendNorReadDoNotStopOthers() throws Exception {
        api.text("POST", "topics/unread/messages", "{\"body\":" + SMALL_OBJECTS + "}");
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < AT_ONCE; i++) {
                sockets.add(open("POST /api/v1/topics/unread/messages", "Content-Length: 8000000\r\n"));
                Socket reader = open("GET /api/v1/topics/unread/messages", "");
                sockets.add(reader);
                assertThat(status(reader)).isIn("200", "429");
            }
            api.text("POST", "topics/unread/messages", "{\"body\":\"small\"}");
            assertThat(api.get("topics/unread").get("messages").intValue()).isEqualTo(2);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
        await().atMost(PATIENCE)
                .until(() -> api.send("GET", "topics/unread/messages?order=oldest", "")
                                .statusCode()
                        == 200);
    }

    @Test
    void theSizeIsCheckedBeforeAndWhileABodyIsRead() throws Exception {
        try (Socket small = open("POST /api/v1/topics/t/messages", "Content-Length: 9\r\nExpect: 100-continue\r\n");
                Socket large =
                        open("POST /api/v1/topics/t/messages", "Content-Length: 9000000\r\nExpect: 100-continue\r\n")) {
            assertThat(status(small)).isEqualTo("100");
            assertThat(status(large)).isEqualTo("413");
        }
        for (Map.Entry<Integer, Integer> size :
                Map.of(3_000_000, 201, 9_000_000, 413).entrySet()) {
            var chunked = BodyPublishers.fromPublisher(BodyPublishers.ofByteArray(new byte[size.getKey()]));
            HttpRequest request =
                    api.request("POST", "topics/t/messages", "").POST(chunked).build();
            await().atMost(PATIENCE)
                    .until(() -> api.client()
                                    .send(request, BodyHandlers.discarding())
                                    .statusCode()
                            == size.getValue());
        }
    }

    private static HttpRequest post(String path, String json) {
        return api.request("POST", path, json).build();
    }

    private static List<Integer> atOnce(HttpRequest request) {
        return IntStream.range(0, AT_ONCE)
                .mapToObj(i -> api.client().sendAsync(request, BodyHandlers.discarding()))
                .toList()
                .stream()
                .map(response -> response.join().statusCode())
                .toList();
    }

    private static Socket open(String requestLine, String headers) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(4_096);
        socket.setSoTimeout((int) PATIENCE.toMillis());
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), api.port()));
        String head = requestLine + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "\r\n";
        socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private static String status(Socket socket) throws IOException {
        InputStream in = socket.getInputStream();
        return new String(in.readNBytes("HTTP/1.1 200".length()), StandardCharsets.US_ASCII)
                .substring("HTTP/1.1 ".length());
    }
}
