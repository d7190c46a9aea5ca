package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.time.Duration;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;

class OutboxEndpointTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final HttpClient http = HttpClient.newHttpClient();
    private String endpoint = "";

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Application {}

    private String get() throws IOException, InterruptedException {
        return http.send(HttpRequest.newBuilder(URI.create(endpoint)).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private HttpResponse<String> post(String path, String action) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(endpoint + path))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"action\":\"" + action + "\"}"))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void rejectedAndDelayedMessagesAreListedRetriedAndCancelled() throws Exception {
        String url = DatabaseServer.shared(DatabaseKind.POSTGRESQL).url();
        try (var context = new SpringApplicationBuilder(Application.class)
                        .run(
                                "--server.port=0",
                                "--server.address=127.0.0.1",
                                "--spring.datasource.url=" + url,
                                "--management.endpoints.web.exposure.include=ternoutbox",
                                "--ternmq.address=mem:",
                                "--ternmq.transactions=outbox",
                                "--ternmq.settings.outbox.prefix=endpoint_");
                Connection connection = context.getBean(DataSource.class).getConnection()) {
            endpoint = "http://127.0.0.1:" + context.getEnvironment().getRequiredProperty("local.server.port")
                    + "/actuator/ternoutbox";
            TernMQ mq = context.getBean(TernMQ.class);
            mq.admin().putTopic("prices", 1, Map.of("cleanup.policy", "COMPACTION")); // rejects a message without a key
            connection.setAutoCommit(false);
            mq.joining(connection).send(Message.to("prices").id("keyless").body("confidential"));
            mq.joining(connection).send(Message.to("prices").id("later").delay(Duration.ofHours(1)));
            connection.commit();

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(get())
                            .contains("\"rejectedCount\":1", "\"id\":\"keyless\"", "\"sender\":\"outbox\"")
                            .contains("\"delayedCount\":1", "\"id\":\"later\"")
                            .doesNotContain("confidential"));
            assertThat(post("/later", "cancel").body()).isEqualTo("{\"messages\":1}");
            assertThat(post("/later", "retry").statusCode()).isEqualTo(404);

            mq.admin().deleteTopic("prices");
            mq.admin().putTopic("prices", 1);
            assertThat(post("", "retry").body()).isEqualTo("{\"messages\":1}");
            await().atMost(PATIENCE)
                    .until(() -> mq.admin().messages("prices").find("keyless").isPresent());
            assertThat(get()).contains("\"rejectedCount\":0", "\"delayedCount\":0");

            DatabaseServer.shared(DatabaseKind.POSTGRESQL)
                    .execute("ALTER TABLE endpoint_entry RENAME TO endpoint_lost");
            assertThat(get()).startsWith("{\"error\":\"reading the outbox: ");
            assertThat(post("", "retry").statusCode()).isEqualTo(503);
            assertThat(post("/later", "cancel").statusCode()).isEqualTo(503);
        }
    }
}
