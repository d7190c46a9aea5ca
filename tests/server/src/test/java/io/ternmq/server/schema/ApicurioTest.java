package io.ternmq.server.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.fixtures.FreePorts;
import io.ternmq.server.HttpApi;
import io.ternmq.server.ServerFixture;
import io.ternmq.server.cli.CommandRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Confluent's serializers for Python register their schemas in Apicurio Registry, and send through the Kafka port. */
@Tag("soak")
class ApicurioTest {
    private static final Map<String, String> BODIES = Map.of(
            "avro", "{\"customer\":{\"id\":42},\"note\":\"paid\",\"total\":10.50,\"at\":\"2026-01-31T12:00:00Z\"}",
            "protobuf", "{\"customer\":{\"id\":42},\"at\":\"2026-01-31T12:00:00Z\"}",
            "json", "{\"customer\":{\"id\":42}}");

    @Test
    void theRecordsOfRealSerializersAreDecodedAndFound(@TempDir Path folder) throws Exception {
        String jar = System.getenv("APICURIO_JAR");
        String python = System.getenv("SERIALIZERS_PYTHON");
        assumeTrue(jar != null && python != null, "needs APICURIO_JAR and SERIALIZERS_PYTHON; see .ci/install");
        int port = FreePorts.take(1);
        String url = "http://127.0.0.1:" + port + "/apis/ccompat/v6";
        Process registry = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dquarkus.http.host=127.0.0.1",
                        "-Dquarkus.http.port=" + port,
                        "-jar",
                        jar)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("registry.log").toFile())
                .start();
        try (ServerFixture server = ServerFixture.start(folder.resolve("data"), "schema-registry.url=" + url)) {
            var http = new HttpApi(server.server().httpPorts().get(0), "");
            await().atMost(Duration.ofMinutes(3))
                    .ignoreExceptions()
                    .until(() -> new HttpApi(port, "")
                            .get("/apis/ccompat/v6/subjects")
                            .isArray());
            Path output = folder.resolve("python.log");
            Process producer = new ProcessBuilder(
                            python,
                            "src/test/resources/schema/produce.py",
                            "127.0.0.1:" + server.server().kafkaPort(),
                            url)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            boolean hasEnded = producer.waitFor(3, TimeUnit.MINUTES);
            producer.destroyForcibly();
            assertThat(hasEnded && producer.exitValue() == 0)
                    .as(Files.readString(output))
                    .isTrue();

            var tern = new CommandRun();
            String admin = "--credentials=" + folder.resolve("admin");
            String team = "--credentials=" + folder.resolve("team");
            for (Map.Entry<String, String> body : BODIES.entrySet()) {
                String topic = body.getKey();
                await().untilAsserted(() -> assertThat(
                                http.get("topics/" + topic + "/messages").toString())
                        .contains("decodedBody")
                        .doesNotContain("problem"));
                JsonNode found = http.get("topics/" + topic + "/messages?field=customer.id=42&key-field=k-" + topic);
                assertThat(found.at("/items/0/decodedBody/json").asText()).isEqualTo(body.getValue());
            }
            await().untilAsserted(
                            () -> assertThat(http.text("GET", "problems", "")).doesNotContain("schema-registry"));

            String connect = "--connect=" + server.address();
            tern.run("user", "create", "admin", "--role=admin", "--save=" + folder.resolve("admin"), connect);
            tern.run("user", "create", "shop", "--save=" + folder.resolve("team"), admin, connect);
            tern.run("grant", "add", "shop", "--receive=protobuf", admin, connect);
            tern.run("list", "protobuf", team, connect);
            assertThat(tern.out()).as(tern::err).contains("keys=\"k-protobuf\"  " + BODIES.get("protobuf"));
        } finally {
            registry.destroyForcibly().waitFor();
        }
    }
}
