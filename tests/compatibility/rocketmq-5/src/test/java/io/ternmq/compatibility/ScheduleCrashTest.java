package io.ternmq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server that sends by the clock is killed: each moment has its message, and only one. */
@Tag("soak")
class ScheduleCrashTest {
    private static final Pattern SCHEDULED_FOR = Pattern.compile("\"SCHEDULED_FOR\":\"([^\"]+)\"");

    private final HttpClient client = HttpClient.newHttpClient();

    @Test
    void eachMomentSendsOneMessageAcrossAKill() throws IOException, InterruptedException {
        try (var server = ServerProcess.start(Map.of())) {
            String api = "http://127.0.0.1:" + (port(server) - 3) + "/api/v1/";
            String schedule = "{\"every\": \"1s\", \"missed\": \"all\", \"topic\": \"beats\"}";
            // HTTP opens a moment after the ports that the process waits for
            Waiting.soon()
                    .ignoreExceptions()
                    .until(() -> ask(api, "PUT", "schedules/beat", schedule).contains("beats"));
            Waiting.soon().until(() -> moments(api).size() > 1);
            int before = moments(api).size();
            server.kill();
            server.startAgain();
            Waiting.soon().ignoreExceptions().until(() -> moments(api).size() > before + 1);
            List<Long> moments = moments(api);
            for (int i = 1; i < moments.size(); i++) {
                assertThat(moments.get(i) - moments.get(i - 1))
                        .as("milliseconds between two messages")
                        .isEqualTo(1_000);
            }
        }
    }

    private static int port(ServerProcess server) {
        return Integer.parseInt(server.address().substring(server.address().indexOf(':') + 1));
    }

    private List<Long> moments(String api) throws IOException, InterruptedException {
        return SCHEDULED_FOR
                .matcher(ask(api, "GET", "topics/beats/messages?limit=1000", ""))
                .results()
                .map((MatchResult found) -> Instant.parse(found.group(1)).toEpochMilli())
                .sorted()
                .toList();
    }

    private String ask(String api, String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(api + path))
                .method(method, BodyPublishers.ofString(body))
                .build();
        return client.send(request, BodyHandlers.ofString()).body();
    }
}
