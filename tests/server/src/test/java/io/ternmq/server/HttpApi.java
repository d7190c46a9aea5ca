package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;

/** Calls the REST API of a server on this machine. Paths without a leading slash are below /api/v1. */
public record HttpApi(HttpClient client, int port, String token) {
    private static final ObjectMapper JSON = new ObjectMapper();

    public HttpApi(int port, String token) {
        this(HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(), port, token);
    }

    HttpRequest.Builder request(String method, String path, String json) {
        URI uri = URI.create("http://127.0.0.1:" + port + (path.startsWith("/") ? "" : "/api/v1/") + path);
        HttpRequest.Builder request = HttpRequest.newBuilder(uri)
                .timeout(Duration.ofMinutes(2))
                .method(method, json.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(json));
        if (!json.isEmpty()) {
            request.header("Content-Type", "application/json");
        }
        return token.isEmpty() ? request : request.header("Authorization", "Bearer " + token);
    }

    public HttpResponse<String> send(String method, String path, String json) throws IOException, InterruptedException {
        return client.send(request(method, path, json).build(), BodyHandlers.ofString());
    }

    /** @return the body of a response, which must be a success */
    public String text(String method, String path, String json) throws IOException, InterruptedException {
        HttpResponse<String> response = send(method, path, json);
        assertThat(response.statusCode())
                .as(() -> method + " " + path + ": " + response.body())
                .isBetween(200, 299);
        return response.body();
    }

    public JsonNode json(String method, String path, String json) throws IOException, InterruptedException {
        return JSON.readTree(text(method, path, json));
    }

    public JsonNode get(String path) throws IOException, InterruptedException {
        return json("GET", path, "");
    }

    /** Logs in with a password, and returns a client that has a new token of that user. */
    HttpApi logIn(String user, String password) throws IOException, InterruptedException {
        String cookie = send("POST", "login", "{\"user\":\"" + user + "\",\"password\":\"" + password + "\"}")
                .headers()
                .firstValue("Set-Cookie")
                .orElseThrow();
        HttpRequest create = request("POST", "tokens", "{\"user\":\"" + user + "\",\"label\":\"t\"}")
                .header("Cookie", cookie.split(";", 2)[0])
                .build();
        JsonNode created =
                JSON.readTree(client.send(create, BodyHandlers.ofString()).body());
        return new HttpApi(client, port, created.get("token").asText());
    }
}
