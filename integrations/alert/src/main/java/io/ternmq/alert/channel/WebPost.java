package io.ternmq.alert.channel;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Posts JSON to a URL configured by an administrator. Redirects are not followed, so requests go nowhere else. */
final class WebPost {
    private static final int TIMEOUT_MS = 10_000;
    private static final int RESPONSE_BYTES_MAX = 8 * 1024;

    private WebPost() {}

    /** The HTTP status and the start of the response body. */
    record Response(int status, String body) {}

    /** @param token the bearer token; null for none */
    static Response send(String url, byte[] json, @Nullable String token) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url).toURL().openConnection();
        try {
            connection.setInstanceFollowRedirects(false);
            connection.setConnectTimeout(TIMEOUT_MS);
            connection.setReadTimeout(TIMEOUT_MS);
            connection.setRequestMethod("POST");
            connection.setDoOutput(true);
            connection.setFixedLengthStreamingMode(
                    json.length); // otherwise the JDK resends the POST when the connection breaks
            connection.setRequestProperty("Content-Type", "application/json; charset=utf-8");
            connection.setRequestProperty("User-Agent", "TernMQ");
            if (token != null) {
                connection.setRequestProperty("Authorization", "Bearer " + token);
            }
            try (OutputStream out = connection.getOutputStream()) {
                out.write(json);
            }
            int status = connection.getResponseCode();
            return new Response(status, body(status < HttpURLConnection.HTTP_BAD_REQUEST, connection));
        } finally {
            connection.disconnect();
        }
    }

    private static String body(boolean isSuccess, HttpURLConnection connection) throws IOException {
        try (InputStream in = isSuccess ? connection.getInputStream() : connection.getErrorStream()) {
            return in == null ? "" : new String(in.readNBytes(RESPONSE_BYTES_MAX), StandardCharsets.UTF_8);
        }
    }
}
