package io.ternmq.cli.admin;

import io.ternmq.InvalidRequestException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.UnavailableException;
import io.ternmq.client.admin.AdminChannel;
import io.ternmq.client.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Carries the admin calls that concern alerts to a server's HTTP port. */
public final class HttpAdminChannel implements AdminChannel {
    private static final int OK = 200;

    private final String url;
    private final HttpClient client;
    private final HttpRequest.Builder requests;

    /**
     * @param token the bearer token; empty to send no token
     * @throws IllegalArgumentException if the URL is invalid
     */
    public HttpAdminChannel(String url, String token, Duration timeout) {
        this.url = url;
        this.requests = HttpRequest.newBuilder(URI.create(url.replaceAll("/+$", "") + "/api/v1/alerts/calls"))
                .header("Content-Type", "application/octet-stream")
                .timeout(timeout);
        if (!token.isEmpty()) {
            requests.header("Authorization", "Bearer " + token);
        }
        this.client = HttpClient.newBuilder().connectTimeout(timeout).build();
    }

    @Override
    public byte[] call(byte[] request, boolean isChange) {
        try {
            HttpResponse<byte[]> response = client.send(
                    requests.copy().POST(BodyPublishers.ofByteArray(request)).build(), BodyHandlers.ofByteArray());
            if (response.statusCode() != OK) {
                String body = new String(response.body(), StandardCharsets.UTF_8);
                String status = "HTTP " + response.statusCode();
                throw new InvalidRequestException(
                        body.startsWith("{") ? JsonObject.read(body).text("detail", status) : status);
            }
            return response.body();
        } catch (IOException unreachable) {
            throw new UnavailableException(
                    "cannot connect to " + url + " (expected: a server's HTTP port; --http names another one)",
                    unreachable);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new OutcomeUnknownException("interrupted", interrupted);
        }
    }
}
