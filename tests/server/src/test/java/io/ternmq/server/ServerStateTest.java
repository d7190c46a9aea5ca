package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The server's own state, written before and after an upgrade is finalized. */
@Tag("slow")
class ServerStateTest {
    @TempDir
    Path folder;

    private ServerFixture server;
    private HttpApi api;

    private void start() {
        server = ServerFixture.start(
                folder, "feature.level=6", "access=off", "grpc.enabled=false", "mqtt.enabled=false");
        api = new HttpApi(server.server().httpPorts().get(0), "");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void survivesFinalizingAndRestartsAndIsNoKeyValueEntry() throws Exception {
        start();
        write("old");
        write("gone");
        assertSurvivesARestart();

        api.text("PUT", "cluster/upgrade", "{\"level\": 8}");
        write("new");
        for (String path : List.of("users", "schedules", "alerts/rules", "alerts/channels")) {
            api.text("DELETE", path + "/gone", "");
            assertThat(api.get(path).findValuesAsText("name"))
                    .contains("old", "new")
                    .doesNotContain("gone");
        }
        assertSurvivesARestart();
        assertThat(api.get("users").findValuesAsText("pattern")).containsExactly("my team/*", "my team/*");
    }

    private void write(String name) throws Exception {
        api.text("PUT", "users/" + name, """
    {"role": "admin", "secret": "a long secret",
     "grants": [{"kind": "group", "pattern": "my team/*", "rights": ["receive"]}]}""");
        api.text("POST", "tokens", "{\"user\": \"" + name + "\"}");
        api.text("PUT", "schedules/" + name, "{\"every\": \"24h\", \"topic\": \"ticks\", \"body\": \"x\"}");
        api.text("POST", "schedules/" + name + "/run", "");
        api.text("PUT", "alerts/rules/" + name, "{\"watch\": \"lag-seconds\", \"above\": 60}");
        api.text(
                "PUT",
                "alerts/channels/" + name,
                "{\"kind\": \"webhook\", \"enabled\": false, \"url\": \"http://127.0.0.1:" + api.port() + "/\"}");
        api.text("POST", "alerts/silences", "{\"lasting\": \"2d\"}");
        api.text("PUT", "key-values/TERN_TOOL/" + name, "{\"value\": \"kept\"}");
    }

    private void assertSurvivesARestart() throws Exception {
        List<JsonNode> before = read();
        stop();
        start();

        assertThat(read()).containsExactlyInAnyOrderElementsOf(before);
        for (String namespace : List.of("TERN_ACCOUNT", "TERN_DLQ_REDRIVEN", "TERN_SHARDS", "TERN_MQTT")) {
            assertThat(api.send("GET", "key-values/" + namespace, "").statusCode())
                    .isEqualTo(403);
            assertThat(api.send("PUT", "key-values/" + namespace + "/k", "{\"value\": \"x\"}")
                            .statusCode())
                    .isEqualTo(403);
        }
    }

    private List<JsonNode> read() throws Exception {
        List<JsonNode> all = new ArrayList<>();
        for (String path : List.of(
                "users",
                "tokens",
                "schedules",
                "alerts/rules",
                "alerts/channels",
                "alerts/silences",
                "key-values/TERN_TOOL")) {
            JsonNode list = api.get(path);
            (list.isArray() ? list : list.get("items")).forEach(all::add);
        }
        return all;
    }
}
