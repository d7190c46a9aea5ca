package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Programs written against the REST API of a release keep working. Each fixture is a release's OpenAPI document without
 * its descriptions. Schema names are not compared, because they never appear in a request or response.
 */
class ReleasedRoutesTest {

    /** Where the release's document was wrong or too narrow, and the current one says what the server does. */
    private static final Set<String> CORRECTED = Set.of(
            "GET /api/v1/dead-letters/export: response text/plain string",
            "GET /api/v1/events: response text/plain string",
            "GET /api/v1/openapi.json: response text/plain string",
            "GET /api/v1/topics/{topic}/messages/export: response text/plain string",
            "POST /pub: request application/json.body string",
            "DELETE /api/v1/users/{user}/grants: query kind is required",
            "DELETE /api/v1/users/{user}/grants: query pattern is required",
            "GET /api/v1/messages: query text is required",
            "GET /api/v1/schedule-times: query cron is required",
            "GET /api/v1/schedule-times: query form is required",
            "GET /messages: query topic is required",
            "POST /api/v1/groups/{group}/take: query topic is required");

    @TestFactory
    List<DynamicTest> everyRouteParameterAndFieldIsStillThere(@TempDir Path data) throws Exception {
        try (ServerFixture fixture = ServerFixture.start(data);
                Stream<Path> documents = Files.list(Path.of("src/test/resources/released/openapi"))) {
            var current = new Surface(new HttpApi(fixture.server().httpPorts().get(0), "").get("openapi.json"));
            return documents
                    .map(file -> dynamicTest(file.getFileName().toString(), () -> assertCompatible(file, current)))
                    .toList();
        }
    }

    private static void assertCompatible(Path document, Surface current) throws IOException {
        var released = new Surface(new ObjectMapper().readTree(document.toFile()));
        assertThat(released.offers).hasSizeGreaterThan(1_000);
        assertThat(released.offers.stream().filter(offer -> !current.offers.contains(offer)))
                .as("gone or changed since %s", document)
                .isSubsetOf(CORRECTED);
        assertThat(current.demands.stream()
                        .filter(demand -> released.offers.contains(demand.substring(0, demand.indexOf(':'))))
                        .filter(demand -> !released.demands.contains(demand)))
                .as("required of a caller since %s", document)
                .isSubsetOf(CORRECTED);
    }

    /** An OpenAPI document as lines such as {@code GET /api/v1/topics: response application/json.items[].name string}. */
    private static final class Surface {
        final Set<String> offers = new TreeSet<>();
        final Set<String> demands = new TreeSet<>();
        private final JsonNode document;

        Surface(JsonNode document) {
            this.document = document;
            for (Map.Entry<String, JsonNode> path : document.get("paths").properties()) {
                for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
                    addOperation(method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(), method.getValue());
                }
            }
        }

        private void addOperation(String route, JsonNode operation) {
            offers.add(route);
            for (JsonNode parameter : operation.path("parameters")) {
                String name = route + ": " + parameter.get("in").asText() + " "
                        + parameter.get("name").asText();
                addSchema(name, parameter.get("schema"), demands);
                if (parameter.path("required").asBoolean()) {
                    demands.add(name + " is required");
                }
            }
            addContent(route + ": request ", operation.path("requestBody"), demands);
            operation.get("responses").forEach(response -> addContent(route + ": response ", response, offers));
        }

        private void addContent(String prefix, JsonNode body, Set<String> required) {
            for (Map.Entry<String, JsonNode> media : body.path("content").properties()) {
                addSchema(prefix + media.getKey(), media.getValue().path("schema"), required);
            }
        }

        /** @param required collects required fields: a demand in a request, a promise in a response */
        private void addSchema(String name, JsonNode reference, Set<String> required) {
            JsonNode schema = reference.has("$ref")
                    ? document.at(reference.get("$ref").asText().substring(1))
                    : reference;
            offers.add(name + " " + schema.path("type").asText("any"));
            schema.path("enum").forEach(value -> offers.add(name + " may be " + value));
            schema.path("required").forEach(field -> required.add(name + "." + field.asText() + " is required"));
            for (Map.Entry<String, JsonNode> field : schema.path("properties").properties()) {
                addSchema(name + "." + field.getKey(), field.getValue(), required);
            }
            if (schema.has("items")) {
                addSchema(name + "[]", schema.get("items"), required);
            }
            if (schema.path("additionalProperties").isObject()) {
                addSchema(name + ".*", schema.get("additionalProperties"), required);
            }
        }
    }
}
