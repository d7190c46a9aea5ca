package io.ternmq.checker.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.CookieManager;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;

/** Single requests to the REST API, without retries. Thread-safe. */
public final class Rest {
    public static final int PORT = 10_908;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .cookieHandler(new CookieManager())
            .connectTimeout(Duration.ofSeconds(1))
            .build();
    private final Duration timeout;
    private final Optional<Login> login;

    /** A response with an error status. */
    public static final class ErrorResponse extends IOException {
        private final int status;
        private final String body;

        ErrorResponse(int status, String body) {
            super(status + " " + body);
            this.status = status;
            this.body = body;
        }

        int status() {
            return status;
        }
    }

    public Rest(Duration timeout, Optional<Login> login) {
        this.login = login;
        this.timeout = timeout;
    }

    public JsonNode call(String host, String method, String path, String body) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://" + host + ":" + PORT + "/api/v1/" + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .header("Content-Type", "application/json")
                .timeout(timeout);
        login.ifPresent(who -> request.header("Authorization", "Bearer " + who.token()));
        try {
            HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() >= 300) {
                throw new ErrorResponse(response.statusCode(), response.body());
            }
            return JSON.readTree(response.body());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    /** Returns the server's health, also if that is down. */
    public JsonNode health(String host) throws IOException {
        try {
            return call(host, "GET", "health", "");
        } catch (ErrorResponse response) {
            if (response.status != HttpURLConnection.HTTP_UNAVAILABLE) {
                throw response;
            }
            return JSON.readTree(response.body);
        }
    }

    /** Returns a page outside the API, such as {@code /metrics}; empty unless its status is 200. */
    public Optional<String> page(String host, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + host + ":" + PORT + path))
                .timeout(timeout)
                .build();
        try {
            return Optional.of(client.send(request, HttpResponse.BodyHandlers.ofString()))
                    .filter(response -> response.statusCode() == HttpURLConnection.HTTP_OK)
                    .map(HttpResponse::body);
        } catch (IOException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    public static String json(Object value) throws IOException {
        return JSON.writeValueAsString(value);
    }
}
