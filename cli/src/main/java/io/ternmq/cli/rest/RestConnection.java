package io.ternmq.cli.rest;

import io.ternmq.BusyException;
import io.ternmq.Credentials;
import io.ternmq.InvalidRequestException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.TernMQException;
import io.ternmq.Tls;
import io.ternmq.UnavailableException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.admin.RemoteAdmin;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.json.JsonText;
import io.ternmq.client.oauth.BearerToken;
import io.ternmq.pem.CertificateFailure;
import io.ternmq.pem.ClientFiles;
import io.ternmq.pem.ClientFiles.OnMismatch;
import io.ternmq.pem.Reloading;
import io.ternmq.pem.TlsCredentials;
import java.io.IOException;
import java.net.ConnectException;
import java.net.CookieManager;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** A command's requests to an HTTP port. Failures are thrown as a {@link TernMQException}. Not thread-safe. */
public final class RestConnection {

    private static final String JSON = "application/json";

    private final String url;
    private Supplier<String> token;
    private final Duration timeout;
    private final CookieManager cookies = new CookieManager();
    private final @Nullable ClientFiles<SSLContext> tls;
    private @Nullable HttpClient client;
    private @Nullable Credentials pendingLogin;

    /**
     * @param token the bearer token; empty for none
     * @param credentials used to log in if there is no token
     * @param tls the certificates to trust for {@code https}; empty for the JVM's
     * @throws IllegalArgumentException if the URL or the certificates are invalid
     */
    public RestConnection(
            String url, String token, Optional<Credentials> credentials, Optional<Tls> tls, Duration timeout) {
        this.url = url.replaceAll("/+$", "");
        this.token = () -> token;
        this.timeout = timeout;
        this.pendingLogin = token.isEmpty() ? credentials.orElse(null) : null;
        URI parsed = URI.create(this.url);
        if (!isHttp(url) || parsed.getHost() == null || parsed.getUserInfo() != null || parsed.getQuery() != null) {
            throw new IllegalArgumentException("'" + url + "' (expected: an address such as http://127.0.0.1:8080)");
        }
        if (!token.chars().allMatch(c -> c >= ' ' && c <= '~')) {
            throw new IllegalArgumentException(
                    "a token with a control or non-ASCII character (expected: printable ASCII)");
        }
        this.tls = tls.map(RestConnection::tlsFiles).orElse(null);
    }

    /** An HTTP client cannot change its TLS context, so a command that outlives a renewal gets a new client. */
    private synchronized HttpClient client() {
        SSLContext context = tls == null ? null : tls.context();
        if (client == null || (context != null && !context.equals(client.sslContext()))) {
            HttpClient.Builder builder = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(timeout)
                    .cookieHandler(cookies);
            client = (context == null ? builder : builder.sslContext(context)).build();
        }
        return client;
    }

    /** Asks the source for the token of each request, and uses no other login. */
    public void useTokens(BearerToken.Source source) {
        token = () -> source.fetch().value();
        pendingLogin = null;
    }

    /** @param path below {@code /api/v1} */
    public JsonObject get(String path) {
        return JsonObject.read(new String(send(path, HttpRequest.newBuilder(), false), StandardCharsets.UTF_8));
    }

    public static boolean isHttp(String address) {
        return address.toLowerCase(Locale.ROOT).matches("https?://.*");
    }

    /** @throws UsageException if a file is invalid */
    public static SSLContext sslContext(Tls tls) {
        return tlsFiles(tls).context();
    }

    private static ClientFiles<SSLContext> tlsFiles(Tls tls) {
        try {
            var quiet = new Reloading.Log(line -> {}, line -> {}); // the handshake reports an unusable certificate
            return new ClientFiles<>(
                    tls.trusted(), tls.certificate(), tls.key(), OnMismatch.REJECT, TlsCredentials::newContext, quiet);
        } catch (IOException | GeneralSecurityException invalid) {
            throw new UsageException(
                    (tls.certificate().isEmpty() ? "--trust: " : "--trust, --client-cert, --client-key: ")
                            + invalid.getMessage() + " (expected: certificates in PEM)");
        }
    }

    public ServerAdmin admin() {
        return new RemoteAdmin(
                (request, isChange) -> post("/admin/calls", "application/octet-stream", request, isChange));
    }

    /** @param path below {@code /api/v1}, with its query */
    JsonObject post(String path, Map<String, ?> body) {
        byte[] response = post(path, JSON, JsonText.line(body).getBytes(StandardCharsets.UTF_8), true);
        return JsonObject.read(new String(response, StandardCharsets.UTF_8));
    }

    static String encode(String part) {
        return URLEncoder.encode(part, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private byte[] post(String path, String type, byte[] body, boolean isChange) {
        Credentials login = pendingLogin;
        if (login != null) {
            String json = JsonText.line(Map.of("user", login.accessKey(), "password", login.secretKey()));
            var _ = send("/login", JSON, json.getBytes(StandardCharsets.UTF_8), false);
            pendingLogin = null;
        }
        return send(path, type, body, isChange);
    }

    private byte[] send(String path, String type, byte[] body, boolean isChange) {
        return send(
                path,
                HttpRequest.newBuilder()
                        .header("Content-Type", type)
                        .POST(HttpRequest.BodyPublishers.ofByteArray(body)),
                isChange);
    }

    private byte[] send(String path, HttpRequest.Builder request, boolean isChange) {
        request.uri(URI.create(url + "/api/v1" + path)).timeout(timeout.plus(RestTopic.WAIT_MAX));
        String bearer = token.get();
        if (!bearer.isEmpty()) {
            request.header("Authorization", "Bearer " + bearer);
        }
        try {
            HttpResponse<byte[]> response = client().send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
            if (response.statusCode() / 100 != 2) {
                throw rejection(response.statusCode(), new String(response.body(), StandardCharsets.UTF_8));
            }
            return response.body();
        } catch (HttpConnectTimeoutException late) {
            throw new UnavailableException("cannot connect to " + url + withinTimeout(), late);
        } catch (HttpTimeoutException late) {
            String detail = "no response from " + url + withinTimeout();
            throw isChange ? new OutcomeUnknownException(detail, late) : new UnavailableException(detail, late);
        } catch (ConnectException unreachable) {
            throw new UnavailableException(
                    "cannot connect to " + url
                            + "; check that it is the HTTP port of a running server, or of an application's console",
                    unreachable);
        } catch (SSLHandshakeException untrusted) {
            throw new InvalidRequestException(
                    "TLS with " + url + " failed: "
                            + CertificateFailure.of(untrusted)
                                    .map(String::valueOf)
                                    .orElse(untrusted.getMessage()),
                    untrusted);
        } catch (IOException lost) {
            String detail = "no response from " + url + ": "
                    + CertificateFailure.of(lost).map(String::valueOf).orElse(lost.toString());
            throw isChange ? new OutcomeUnknownException(detail, lost) : new UnavailableException(detail, lost);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new OutcomeUnknownException("interrupted", interrupted);
        }
    }

    private String withinTimeout() {
        return " within " + timeout.toMillis() + " ms; check the address, or raise --timeout if the server is slow";
    }

    private TernMQException rejection(int status, String body) {
        String otherwise = "HTTP " + status + " from " + url;
        JsonObject problem = JsonObject.read(body.startsWith("{") ? body : "{}");
        String detail = problem.text("detail", otherwise + " (expected: a response of TernMQ)");
        if (status == 429) {
            return new BusyException(detail);
        }
        if (status >= 500) {
            return new UnavailableException(detail);
        }
        String code = problem.text("type", "").replace("urn:ternmq:problem:", "");
        return new InvalidRequestException(
                code.equals("token-missing") ? detail + "; give --token or --credentials" : detail,
                status == 404 ? new AdminException(AdminException.Kind.NOT_FOUND, code, detail) : null);
    }
}
