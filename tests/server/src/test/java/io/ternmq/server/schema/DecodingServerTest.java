package io.ternmq.server.schema;

import static io.ternmq.fixtures.MockSchemaRegistry.record;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.client.json.JsonObject;
import io.ternmq.fixtures.MockSchemaRegistry;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.pem.PemIdentity;
import io.ternmq.pem.TlsCredentials;
import io.ternmq.server.DatabaseServers;
import io.ternmq.server.HttpApi;
import io.ternmq.server.ServerFixture;
import io.ternmq.server.cli.CommandRun;
import io.ternmq.tls.PemFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.EncoderFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What REST and the command line show of records that were written with a schema. */
@Tag("slow")
class DecodingServerTest {
    private static final String ORDER = """
            {"type": "record", "name": "Order", "fields": [
              {"name": "customer", "type": "long"}, {"name": "note", "type": "string"}]}""";
    private static final String MESSAGES = "topics/orders/messages";

    @TempDir
    private Path folder;

    private final CommandRun tern = new CommandRun();
    private MockSchemaRegistry registry;
    private ServerFixture server;
    private HttpApi http;

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
        if (registry != null) {
            registry.close();
        }
    }

    @Test
    void everyViewShowsKeysAndBodiesDecodedAndTheSearchUsesTheirFields() throws Exception {
        registry = new MockSchemaRegistry();
        start("schema-registry.url=" + registry.url() + "/");
        int id = registry.register("orders-value", "AVRO", ORDER);
        byte[] key = record(registry.register("orders-key", "AVRO", "\"int\""), new byte[] {14});
        send(
                MESSAGES + "?binary-key="
                        + Base64.getUrlEncoder().withoutPadding().encodeToString(key),
                order(id, 42, "first"));
        send(MESSAGES, order(id, 43, "long ".repeat(2_000)), order(id, 42, "third"), record(id, new byte[] {1, 1}));
        http.text("POST", MESSAGES, "{\"body\": {\"customer\": 42}}");
        String first = "{\"customer\":42,\"note\":\"first\"}";

        JsonNode items = awaitDecoded(MESSAGES + "?order=oldest&body-max=40").get("items");
        assertThat(items.at("/0/decodedKey/json").asText()).isEqualTo("7");
        assertThat(items.at("/0/decodedBody/json").asText()).isEqualTo(first);
        assertThat(items.at("/0/decodedBody/format").asText()).isEqualTo("avro");
        assertThat(items.at("/0/body").asText()).isEqualTo(base64(order(id, 42, "first")));
        assertThat(items.at("/1/decodedBody/json").asText()).hasSize(40).startsWith("{\"customer\":43");
        assertThat(items.at("/1/decodedBody/truncated").asBoolean()).isTrue();
        assertThat(items.at("/3/decodedBody/problem").asText()).contains("does not match schema " + id);
        assertThat(items.get(4).has("decodedBody")).isFalse();
        String messageId = items.at("/0/id").asText();
        for (String path : List.of(
                MESSAGES + "/" + messageId, MESSAGES + "/" + messageId + "/trace", "messages?text=" + messageId)) {
            assertThat(http.get(path).findValue("decodedBody").get("json").asText())
                    .isEqualTo(first);
        }
        assertThat(http.text("GET", MESSAGES + "/export?format=csv&key-field=7", ""))
                .contains(",7,", first.replace("\"", "\"\""))
                .hasLineCount(2);

        JsonNode found = http.get(MESSAGES + "?order=oldest&field=customer=42");
        assertThat(found.get("items").findValuesAsText("offset")).containsExactly("0", "2", "4");
        assertThat(found.get("undecoded").asInt()).isOne();
        assertThat(found.has("paused")).isFalse();
        assertThat(search("field=customer=42&limit=1")).containsExactly("4", "2", "0");

        for (String address : List.of(server.address(), "http://127.0.0.1:" + http.port())) {
            assertThat(tern(address, "list orders")).contains("keys=7  " + first, "(body not decoded: the record");
            assertThat(tern(address, "list orders --json --max 1")).contains("\"decodedBody\"", "\"decodedKey\"");
            assertThat(tern(address, "list orders --hex")).doesNotContain("customer", "decoded");
            assertThat(tern(address, "sub orders --from earliest --count 1")).contains(first);
        }
        assertThat(Collections.frequency(registry.requests(), "/schemas/ids/" + id))
                .isOne();
    }

    @Test
    void deadLettersDelayedMessagesAndTheLiveViewAreDecoded() throws Exception {
        registry = new MockSchemaRegistry();
        start("schema-registry.url=" + registry.url());
        showsFailedAndWaitingMessagesDecoded();
        assertThat(tern(server.address(), "dlq show billing")).contains("{\"customer\":42");

        var events =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + http.port() + "/api/v1/events?tail=orders"));
        try (Stream<String> lines =
                http.client().send(events.build(), BodyHandlers.ofLines()).body()) {
            var seen = lines.limit(1_000).iterator();
            for (String line = ""; !line.contains("\\\"note\\\":\\\"live"); line = seen.next()) {
                if (line.equals("event: stats")) { // the stream may not have found its start before
                    send(MESSAGES, order(1, 7, "live"));
                }
            }
        }
    }

    @Test
    void aServerOverADatabaseDecodesToo() throws Exception {
        registry = new MockSchemaRegistry();
        try (var servers = new DatabaseServers(DatabaseServer.shared(DatabaseKind.POSTGRESQL), folder)) {
            http = new HttpApi(
                    servers.start("schema-registry.url=" + registry.url())
                            .httpPorts()
                            .get(0),
                    "");
            http.text("PUT", "topics/orders", "{\"partitions\": 1}");
            showsFailedAndWaitingMessagesDecoded();
            assertThat(search("field=customer=42")).containsExactly("0");
        }
    }

    private void showsFailedAndWaitingMessagesDecoded() throws Exception {
        byte[] order = order(registry.register("orders-value", "AVRO", ORDER), 42, "long ".repeat(2_000));
        http.text("PUT", "groups/billing", "{\"retriesMax\": 0}");
        send(MESSAGES, order);
        send(MESSAGES + "?delay=1h", order(1, 42, "later"));
        String lease = http.json("POST", "groups/billing/take?topic=orders&wait=20s", "")
                .at("/items/0/lease")
                .asText();
        http.text("POST", "leases/" + URLEncoder.encode(lease, UTF_8) + "/give-back", "");

        for (String path : List.of(
                MESSAGES + "?body-max=20",
                "groups/billing/dead-letters?body-max=20",
                "dead-letters/messages",
                "timed-messages")) {
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(http.get(path)
                                    .findPath("decodedBody")
                                    .path("json")
                                    .asText())
                            .as(path)
                            .startsWith("{\"customer\":42"));
        }
    }

    @Test
    void aTeamLearnsNothingOfAnotherTeamsSchemaFromItsOwnTopic() throws Exception {
        registry = new MockSchemaRegistry();
        start("schema-registry.url=" + registry.url());
        int own = registry.register("orders-value", "AVRO", ORDER);
        int other = registry.register("payroll-value", "AVRO", ORDER.replace("customer", "salary"));
        send(MESSAGES, order(own, 1, "a"), order(other, 2, "other"));
        assertThat(awaitDecoded(MESSAGES).toString()).contains("salary");
        Path admin = folder.resolve("admin");
        Path team = folder.resolve("team");
        tern(server.address(), "user create admin --role admin --save " + admin);
        tern(server.address(), "user create shop --save " + team + " --credentials " + admin);
        tern(server.address(), "grant add shop --receive orders --credentials " + admin);

        for (String address : List.of(server.address(), "http://127.0.0.1:" + http.port())) {
            assertThat(tern(address, "list orders --credentials " + team))
                    .contains("{\"customer\":1", "no schema " + other + " for a topic that you may read")
                    .doesNotContain("salary");
        }
        tern(server.address(), "token create shop --json --credentials " + admin);
        http = new HttpApi(http.port(), JsonObject.read(tern.out()).text("secret", ""));
        assertThat(http.text("GET", MESSAGES, "")).contains("customer").doesNotContain("salary");
        assertThat(search("field=salary=2")).isEmpty();
    }

    @Test
    void aRegistryThatHangsIsAProblemAndLeavesTheBytesWithTheReason() throws Exception {
        PemFiles files = PemFiles.make(folder, "registry", System.currentTimeMillis());
        registry = MockSchemaRegistry.withTls(
                new TlsCredentials(PemIdentity.read(files.certificate(), files.key()), List.of()).newContext());
        registry.requireLogin("tern:pass:word");
        registry.hang(true);
        start(
                "schema-registry.url=" + registry.url(),
                "schema-registry.trust=" + files.certificate(),
                "schema-registry.credentials-file=" + Files.writeString(folder.resolve("login"), "tern:pass:word\n"));
        byte[] order = order(registry.register("orders-value", "AVRO", ORDER), 42, "late");
        send(MESSAGES, order);
        String problem = ProblemKind.SCHEMA_REGISTRY_UNREACHABLE.code();

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(http.text("GET", MESSAGES, ""))
                        .contains(base64(order), "the schema registry is unavailable: no response within 5 s"));
        assertThat(http.text("GET", "problems", ""))
                .contains(problem, registry.url())
                .doesNotContain("pass:word");
        HttpResponse<String> search = http.send("GET", MESSAGES + "?field=customer=42", "");
        assertThat(search.statusCode()).isEqualTo(503);
        assertThat(search.body()).contains("the search needs schema 1");

        registry.hang(false);
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            assertThat(http.text("GET", MESSAGES, "")).contains("late");
            assertThat(http.text("GET", "problems", "")).doesNotContain(problem);
        });
    }

    @Test
    void aSearchThatPausesSaysSo() throws Exception {
        start();
        http.text("POST", MESSAGES, "{\"body\": \"needle\", \"key\": \"k\"}");
        String batch = "[" + String.join(",", Collections.nCopies(1_000, "{\"body\": \"hay\"}")) + "]";
        for (int i = 0; i < 51; i++) {
            http.text("POST", MESSAGES + "/batch", "{\"messages\": " + batch + "}");
        }
        http.text("POST", MESSAGES, "{\"body\": \"last\", \"key\": \"z\"}");

        for (String filter : List.of("text=needle", "field=a=hay", "key-field=1")) {
            JsonNode page = http.get(MESSAGES + "?" + filter);
            assertThat(page.get("items")).isEmpty();
            assertThat(page.path("paused").asBoolean()).as(filter).isTrue();
        }
        assertThat(search("text=needle")).containsExactly("0");
        assertThat(http.get(MESSAGES).has("paused")).isFalse();
        assertThat(tern(server.address(), "list orders --key z --partition 0")).contains("last");
        assertThat(tern.err()).contains("still searching orders");
    }

    @Test
    void unusableSettingsAreRejectedWithoutShowingAPassword() throws IOException {
        assertThatThrownBy(() -> start("schema-registry.url=http://ada:secret@127.0.0.1:1"))
                .hasMessageContaining("schema-registry.credentials-file")
                .hasMessageNotContaining("secret");
        String file = "schema-registry.credentials-file=" + Files.writeString(folder.resolve("login"), "secret");
        assertThatThrownBy(() -> start("schema-registry.url=http://127.0.0.1:1", file))
                .hasMessageContaining("USER:PASSWORD")
                .hasMessageNotContaining("secret");
        assertThatThrownBy(() -> start(file)).hasMessageContaining("only with schema-registry.url");
    }

    private void start(String... settings) throws Exception {
        server = ServerFixture.start(folder.resolve("data"), settings);
        http = new HttpApi(server.server().httpPorts().get(0), "");
        http.text("PUT", "topics/orders", "{\"partitions\": 1}");
    }

    private void send(String path, byte[]... bodies) throws Exception {
        for (byte[] body : bodies) {
            http.text("POST", path, "{\"encoding\": \"base64\", \"body\": \"" + base64(body) + "\"}");
        }
    }

    /** On a busy machine, the first response may come before the schemas. */
    private JsonNode awaitDecoded(String path) {
        return await().atMost(Duration.ofMinutes(1))
                .until(() -> http.get(path), page -> !page.toString().contains("the schema registry"));
    }

    /** Returns the offsets of the matches on all pages. */
    private List<String> search(String filter) throws Exception {
        List<String> offsets = new ArrayList<>();
        String cursor = "";
        do {
            JsonNode page = http.get(MESSAGES + "?" + filter + "&cursor=" + URLEncoder.encode(cursor, UTF_8));
            offsets.addAll(page.get("items").findValuesAsText("offset"));
            cursor = page.path("next").asText("");
        } while (!cursor.isEmpty());
        return offsets;
    }

    private String tern(String address, String command) {
        String[] words = Stream.concat(
                        Stream.of(command.split(" ")), Stream.of("--timeout", "30s", "--connect", address))
                .toArray(String[]::new);
        assertThat(tern.run(words)).as(tern::err).isZero();
        return tern.out();
    }

    private static byte[] order(int id, long customer, String note) throws IOException {
        var bytes = new ByteArrayOutputStream();
        BinaryEncoder out = EncoderFactory.get().directBinaryEncoder(bytes, null);
        out.writeLong(customer);
        out.writeString(note);
        return record(id, bytes.toByteArray());
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
