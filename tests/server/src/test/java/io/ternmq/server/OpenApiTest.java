package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The OpenAPI document is complete, and OpenAPI Generator makes a working client from it. */
class OpenApiTest {
    /** Copied there by the build. It bundles its own Jackson and Logback, so it is kept off the test class path. */
    private static final Path GENERATOR =
            Path.of("target", "openapi", "openapi-generator-cli.jar").toAbsolutePath();

    private static final Path ANNOTATIONS = GENERATOR.resolveSibling("jakarta.annotation-api.jar");

    @TempDir
    private static Path folder;

    private static ServerFixture fixture;
    private static HttpApi api;
    private static JsonNode document;

    @BeforeAll
    static void start() throws Exception {
        fixture = ServerFixture.start(folder.resolve("data"));
        api = new HttpApi(fixture.server().httpPorts().get(0), "");
        document = api.get("openapi.json");
    }

    @AfterAll
    static void close() {
        fixture.close();
    }

    @Test
    void operationIdsAreUnique() {
        assertThat(document.findValuesAsText("operationId"))
                .hasSizeGreaterThan(80)
                .doesNotHaveDuplicates();
    }

    @Test
    void everyPropertyAndParameterIsDescribed() throws IOException {
        Set<String> keys = new HashSet<>();
        Set<String> missing = new HashSet<>();
        for (Map.Entry<String, JsonNode> schema :
                document.at("/components/schemas").properties()) {
            for (Map.Entry<String, JsonNode> property :
                    schema.getValue().get("properties").properties()) {
                String key = schema.getKey() + "." + property.getKey();
                if (property.getValue().path("description").asText().isBlank()) {
                    missing.add(key);
                }
                keys.addAll(List.of(key, property.getKey()));
            }
        }
        assertThat(missing).as("missing in descriptions.properties").isEmpty();
        document.get("paths")
                .findValues("parameters")
                .forEach(parameters -> parameters.forEach(parameter -> {
                    assertThat(parameter.get("description").asText())
                            .as(parameter.toString())
                            .isNotBlank();
                    keys.add(parameter.get("in").asText() + "."
                            + parameter.get("name").asText());
                }));
        Properties descriptions = new Properties();
        try (InputStream in = getClass().getResourceAsStream("/io/ternmq/http/openapi/descriptions.properties")) {
            descriptions.load(in);
        }
        assertThat(descriptions.stringPropertyNames()).isSubsetOf(keys);
    }

    @Test
    void integersHaveTheirWidthAndBodiesTheirMediaTypes() {
        assertThat(document.findParents("type"))
                .filteredOn(schema -> schema.get("type").asText().equals("integer"))
                .isNotEmpty()
                .allMatch(schema -> schema.path("format").asText().matches("int32|int64"));
        assertThat(document.at("/components/schemas/Host/properties/diskBytes/format")
                        .asText())
                .isEqualTo("int64");
        JsonNode paths = document.get("paths");
        assertThat(paths.get("/api/v1/topics/{topic}/messages")
                        .at("/post/requestBody/content")
                        .fieldNames())
                .toIterable()
                .containsExactly("application/json", "application/octet-stream");
        assertThat(paths.get("/api/v1/events").at("/get/responses/2XX/content").has("text/event-stream"))
                .isTrue();
    }

    @Test
    void aReadIsRejectedWithoutParametersExactlyIfSomeAreRequired() throws Exception {
        for (Map.Entry<String, JsonNode> path : document.get("paths").properties()) {
            JsonNode read = path.getValue().path("get");
            if (!read.isMissingNode()) {
                boolean hasRequired = read.get("parameters")
                        .valueStream()
                        .anyMatch(parameter -> parameter.get("in").asText().equals("query")
                                && parameter.get("required").asBoolean());
                int status = api.send("HEAD", path.getKey().replaceAll("\\{\\w+}", "1"), "")
                        .statusCode();
                assertThat(status == 400).as(path.getKey() + ": " + status).isEqualTo(hasRequired);
            }
        }
    }

    @Tag("soak")
    @Test
    void aGeneratedClientSendsAndConsumes() throws Exception {
        assertThat(GENERATOR).exists();
        Files.writeString(folder.resolve("openapi.json"), document.toString());
        // The generator validates the document first, and fails if it is invalid.
        run(
                "java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:MetaspaceSize=128m",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-jar",
                GENERATOR.toString(),
                "generate",
                "-i",
                "openapi.json",
                "-o",
                "client",
                "-g",
                "java",
                "--library",
                "native",
                "--additional-properties",
                "openApiNullable=false,hideGenerationTimestamp=true,useJakartaEe=true",
                "--global-property",
                "apis=Topics:Groups:Leases,models,supportingFiles,apiTests=false,modelTests=false,apiDocs=false,modelDocs=false");
        try (InputStream source = getClass().getResourceAsStream("/openapi/GeneratedClientUser.java.txt")) {
            Files.copy(source, folder.resolve("GeneratedClientUser.java"));
        }
        run(
                "javac",
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC",
                "-proc:none",
                "-nowarn",
                "-cp",
                GENERATOR + File.pathSeparator + ANNOTATIONS,
                "-sourcepath",
                "client/src/main/java",
                "-d",
                "classes",
                "GeneratedClientUser.java");
        assertThat(run(
                                "java",
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                "classes" + File.pathSeparator + GENERATOR,
                                "GeneratedClientUser",
                                "http://127.0.0.1:" + api.port())
                        .lines())
                .containsExactly(
                        "partitions 1", "offset 0", "took 42 {\"price\":12345678.90}", "members 1", "status 404");
    }

    private static String run(String tool, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.add(0, Path.of(System.getProperty("java.home"), "bin", tool).toString());
        Path output = folder.resolve("output");
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
