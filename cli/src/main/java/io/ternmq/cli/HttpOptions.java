package io.ternmq.cli;

import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.json.JsonText;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options of the administrative commands that use the REST API. */
final class HttpOptions {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(60);
    private static final int SUCCESS_STATUS_MAX = 299;

    @Option(
            names = "--http",
            paramLabel = "URL",
            defaultValue = "${env:TERN_HTTP:-http://127.0.0.1:8080}",
            description = "the server's HTTP address (default: $TERN_HTTP, else http://127.0.0.1:8080)")
    private String url = "";

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            defaultValue = "${env:TERN_HTTP_TOKEN}",
            description = "a user's token, or the content of the file http-token in the server's data directory; "
                    + "required if the server has users or is on another machine (default: $TERN_HTTP_TOKEN)")
    private @Nullable String token;

    /**
     * Sends a request and waits for the response.
     *
     * @param path relative to /api/v1/
     * @param body sent as JSON; null for none
     */
    JsonObject request(String method, String path, @Nullable Map<String, Object> body) {
        HttpRequest.Builder request;
        try {
            request = HttpRequest.newBuilder(URI.create(url.replaceAll("/+$", "") + "/api/v1/" + path))
                    .timeout(RESPONSE_TIMEOUT);
        } catch (IllegalArgumentException invalid) {
            throw new UsageException("--http: '" + url + "' (expected: an address such as http://127.0.0.1:8080)");
        }
        if (token != null && !token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        request.method(method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(JsonText.line(body)));
        try {
            HttpResponse<String> response = HttpClient.newBuilder()
                    .connectTimeout(CONNECT_TIMEOUT)
                    .build()
                    .send(request.build(), BodyHandlers.ofString());
            JsonObject json = JsonObject.read(response.body());
            if (response.statusCode() > SUCCESS_STATUS_MAX) {
                throw new IllegalStateException(json.text("detail", "HTTP " + response.statusCode()));
            }
            return json;
        } catch (IOException unreachable) {
            throw new IllegalStateException(
                    "cannot connect to " + url + " (expected: a server's HTTP port; --http names another one)",
                    unreachable);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
