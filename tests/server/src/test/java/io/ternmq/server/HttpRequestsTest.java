package io.ternmq.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.ConnectionLimits;
import io.ternmq.client.wire.ConnectionSettings;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.PushResponse;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.protocol.remoting.RequestCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Request bodies and the routes for members and alerts, on one shared server. */
class HttpRequestsTest {
    private static final int TIMEOUT_MS = 120_000;
    private static final int ANONYMOUS_BODY_BYTES_MAX = 16 * 1024;
    private static final Pattern LENGTH = Pattern.compile("(?i)\r\ncontent-length: (\\d+)\r\n");

    private static ServerFixture fixture;
    private static HttpApi api;

    @BeforeAll
    static void start(@TempDir Path folder) {
        fixture = ServerFixture.start(folder);
        api = new HttpApi(fixture.server().httpPorts().get(0), "");
    }

    @AfterAll
    static void stop() {
        fixture.close();
    }

    @Test
    void aChunkedBodyIsStoredWhole() throws Exception {
        List<String> parts = List.of("a".repeat(10), "b".repeat(5_000), "c");
        try (Socket socket = post("topics/chunked/messages", "Transfer-Encoding: chunked")) {
            for (String part : parts) {
                write(socket, Integer.toHexString(part.length()) + "\r\n" + part + "\r\n");
            }
            write(socket, "0\r\n\r\n");
            assertThat(response(socket)).startsWith("HTTP/1.1 201");
        }
        assertThat(take("chunked")).contains('"' + String.join("", parts) + '"');
    }

    @Test
    void aBodyIsReadAfterTheContinueResponse() throws Exception {
        try (Socket socket = post("topics/continued/messages", "Content-Length: 5\r\nExpect: 100-continue")) {
            assertThat(response(socket)).startsWith("HTTP/1.1 100");
            write(socket, "hello");
            assertThat(response(socket)).startsWith("HTTP/1.1 201");
        }
        assertThat(take("continued")).contains("\"hello\"");
    }

    @Test
    void aBodyThatIsTooLargeIsRejectedWithTheLimit() throws IOException {
        int size = ANONYMOUS_BODY_BYTES_MAX + 1;
        String detail = "more than " + ANONYMOUS_BODY_BYTES_MAX + " bytes";
        try (Socket declared = post("login", "Content-Length: " + size + "\r\nExpect: 100-continue")) {
            assertThat(response(declared)).startsWith("HTTP/1.1 413").contains(detail);
        }
        try (Socket chunked = post("login", "Transfer-Encoding: chunked")) {
            write(chunked, Integer.toHexString(size) + "\r\n" + " ".repeat(size));
            assertThat(response(chunked)).startsWith("HTTP/1.1 413").contains(detail);
        }
    }

    @Test
    void theModeOfAGroupDecidesTheAssignmentOfItsMembers() throws Exception {
        api.text("PUT", "topics/parcels", "");
        api.text("PUT", "groups/shipping", "");
        String path = "groups/shipping/mode";
        try (Connections connections = connections()) {
            ServerConnection member = join(connections, "shipping");

            api.text("PUT", path, "{\"topic\": \"parcels\", \"mode\": \"lease\"}");
            assertThat(assignment(member, "shipping", "parcels")).contains("\"POP\"");
            api.text("PUT", path, "{\"topic\": \"parcels\", \"mode\": \"offset\"}");
            assertThat(assignment(member, "shipping", "parcels")).contains("\"PULL\"");
        }
        assertRejected("PUT", path, "{\"topic\": \"parcels\"}", 400, "topic, mode: missing");
        assertRejected("PUT", path, "{\"mode\": \"lease\"}", 400, "topic, mode: missing");
        assertRejected("PUT", path, "{\"topic\": \"parcels\", \"mode\": \"push\"}", 400, "push");
        assertRejected("PUT", path, "{\"topic\": \"absent\", \"mode\": \"lease\"}", 404, "absent");
    }

    @Test
    void aMemberConsumesAMessageDirectly() throws Exception {
        String id = api.json("POST", "topics/invoices/messages", "{\"body\": \"invoice 42\"}")
                .get("id")
                .asText();
        api.text("PUT", "groups/billing", "");
        String path = "groups/billing/members/one/consume";
        String body = "{\"topic\": \"invoices\", \"id\": \"" + id + "\"}";
        assertRejected("POST", path, "{\"topic\": \"invoices\"}", 400, "topic, id: missing");
        assertRejected("POST", path, "{\"id\": \"" + id + "\"}", 400, "topic, id: missing");
        assertRejected("POST", path, body, 404, "client: one");

        List<String> pushed = new CopyOnWriteArrayList<>();
        try (Connections connections = connections()) {
            connections.on(RequestCode.CONSUME_MESSAGE_DIRECTLY, (from, request) -> {
                pushed.add(request.body().toString(ISO_8859_1));
                return PushResponse.of("{\"consumeResult\":\"CR_SUCCESS\",\"spentTimeMills\":7}".getBytes(UTF_8));
            });
            join(connections, "billing");

            JsonNode trial = api.json("POST", path, body);

            assertThat(trial.get("verdict").asText()).isEqualTo("consumed");
            assertThat(trial.get("tookMs").asLong()).isEqualTo(7);
            assertThat(pushed).singleElement().asString().contains("invoice 42");
        }
    }

    @Test
    void aSilenceIsListedUntilItIsDeleted() throws Exception {
        Instant before = Instant.now();
        JsonNode all = api.json("POST", "alerts/silences", "{\"lasting\": \"2d\"}");
        JsonNode some = api.json("POST", "alerts/silences", """
                {"rule": "far-*", "subject": "billing", "lasting": "PT12H", "reason": "migration"}""");

        assertThat(all.toString()).contains("\"rule\":\"*\"", "\"subject\":\"*\"");
        assertThat(Instant.parse(all.get("until").asText()))
                .isBetween(before.plus(Duration.ofHours(47)), before.plus(Duration.ofHours(49)));
        assertThat(some.toString()).contains("\"rule\":\"far-*\"", "\"subject\":\"billing\"", "\"migration\"");
        assertThat(api.get("alerts/silences").get("items")).containsExactlyInAnyOrder(all, some);

        String path = "alerts/silences/" + all.get("id").asText();
        assertThat(api.json("DELETE", path, "")).isEqualTo(all);
        assertThat(api.get("alerts/silences").get("items")).containsExactly(some);
        assertRejected("DELETE", path, "", 404, all.get("id").asText());
    }

    @Test
    void aSilenceNeedsAValidDuration() throws Exception {
        assertRejected("POST", "alerts/silences", "{\"rule\": \"disk\"}", 400, "lasting: missing");
        assertRejected("POST", "alerts/silences", "{\"lasting\": \"soon\"}", 400, "lasting: soon");
        assertRejected("POST", "alerts/silences", "{\"lasting\": \"91d\"}", 400, "at most 90 days");
    }

    @Test
    void deletingARuleRemovesItOrRestoresTheBuiltInOne() throws Exception {
        assertRejected("PUT", "alerts/rules/late", "{\"above\": 60}", 400, "watch: missing");
        JsonNode late = api.json("PUT", "alerts/rules/late", "{\"watch\": \"lag-seconds\", \"above\": 60}");
        assertThat(api.json("DELETE", "alerts/rules/late", "")).isEqualTo(late);
        assertRejected("DELETE", "alerts/rules/late", "", 404, "late");

        String path = "alerts/rules/far-behind";
        JsonNode builtIn = api.get(path);
        JsonNode changed = api.json("PUT", path, "{\"watch\": \"lag-seconds\", \"enabled\": false}");
        assertThat(api.json("DELETE", path, "")).isEqualTo(changed).isNotEqualTo(builtIn);
        assertThat(api.get(path)).isEqualTo(builtIn);
    }

    private static void assertRejected(String method, String path, String json, int status, String detail)
            throws IOException, InterruptedException {
        HttpResponse<String> response = api.send(method, path, json);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(response.body()).contains(detail);
    }

    private static String take(String topic) throws IOException, InterruptedException {
        return api.text("POST", "groups/" + topic + "/take?topic=" + topic + "&wait=20s", "");
    }

    private static Connections connections() {
        return new Connections(
                new ConnectionSettings(1, ConnectionLimits.DEFAULT, Optional.empty(), Optional.empty()),
                SystemNanoClock.INSTANCE);
    }

    /** Joins the group as the RocketMQ client "one". */
    private static ServerConnection join(Connections connections, String group) {
        ServerConnection server =
                connections.to(HostPort.parse(fixture.address()).orElseThrow());
        String body = "{\"clientID\": \"one\", \"consumerDataSet\": [{\"groupName\": \"%s\"}]}".formatted(group);
        new Call(RequestCode.HEART_BEAT, "heartbeat", TIMEOUT_MS)
                .body(body.getBytes(UTF_8))
                .expect(server)
                .join();
        return server;
    }

    private static String assignment(ServerConnection server, String group, String topic) {
        String body = """
                {"topic": "%s", "consumerGroup": "%s", "clientId": "one", "strategyName": "AVG",
                 "messageModel": "CLUSTERING"}""".formatted(topic, group);
        return new Call(RequestCode.QUERY_ASSIGNMENT, "assignment", TIMEOUT_MS)
                .body(body.getBytes(UTF_8))
                .expect(server, response -> response.body().toString(UTF_8))
                .join();
    }

    /** Sends the head of a request. */
    private static Socket post(String path, String headers) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), api.port());
        socket.setSoTimeout(TIMEOUT_MS);
        write(socket, "POST /api/v1/" + path + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "\r\n\r\n");
        return socket;
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(UTF_8));
    }

    private static String response(Socket socket) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = socket.getInputStream().read();
            assertThat(next).as("the byte after '%s'", head).isNotNegative();
            head.append((char) next);
        }
        Matcher length = LENGTH.matcher(head);
        int bodyBytes = length.find() ? Integer.parseInt(length.group(1)) : 0;
        return head + new String(socket.getInputStream().readNBytes(bodyBytes), UTF_8);
    }
}
