package io.ternmq.registry;

import io.ternmq.pem.CertificateFailure;
import io.ternmq.pem.ClientFiles;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Sends HTTP requests to a registry. Keeps using the registry server that last responded, and moves on to the next
 * server when that one fails. Not thread-safe.
 */
final class RegistryHttp {

    /** The timeout of requests that do not long poll. */
    static final Duration TIMEOUT = Duration.ofSeconds(8);

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final int CLIENT_ERROR = 400;
    private static final int SERVER_ERROR = 500;

    private final List<String> servers;
    private final String scheme;
    private final @Nullable ClientFiles<RegistryTls> tls;
    private @Nullable HttpClient client;
    private int current;

    record Response(int status, HttpHeaders headers, String body) {

        boolean isSuccess() {
            return status / 100 == 2;
        }

        Response requireSuccess() throws RegistryRejectedException {
            if (!isSuccess()) {
                throw new RegistryRejectedException(status, body);
            }
            return this;
        }
    }

    /**
     * @param target the path and query
     * @param body empty for none
     * @param timeout for the whole response
     */
    record Request(
            String method, String target, Map<String, String> headers, String body, Duration timeout, int linesMax) {

        Request(String method, String target, Map<String, String> headers, String body) {
            this(method, target, headers, body, TIMEOUT, Integer.MAX_VALUE);
        }
    }

    RegistryHttp(List<String> servers, RegistryAccess access) {
        this.servers = servers;
        this.tls = access.tls();
        this.scheme = tls == null ? "http://" : "https://";
    }

    /** An HTTP client cannot change its TLS context, so renewed certificates get a new client. */
    private synchronized HttpClient client() {
        SSLContext context = tls == null ? null : tls.context().context();
        if (client == null || (context != null && !context.equals(client.sslContext()))) {
            HttpClient.Builder builder =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_TIMEOUT);
            client = (context == null ? builder : builder.sslContext(context)).build();
        }
        return client;
    }

    /** @throws IOException if no server responds */
    Response send(Request request) throws IOException, InterruptedException {
        IOException failure = new IOException("no server");
        for (int tries = 0; tries < servers.size(); tries++) {
            String server = servers.get(current);
            try {
                Response response = send(server, request);
                if (response.status >= SERVER_ERROR) { // this server may have lost its quorum
                    next();
                }
                return response;
            } catch (IOException unreachable) {
                failure = unreachable;
                next();
            }
        }
        throw failure;
    }

    private void next() {
        current = (current + 1) % servers.size();
    }

    private Response send(String server, Request request) throws IOException, InterruptedException {
        HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create(scheme + server + request.target))
                .method(
                        request.method,
                        request.body.isEmpty()
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(request.body));
        request.headers.forEach(builder::header);
        var body = new LimitedBody(request.linesMax);
        AtomicReference<HttpResponse.ResponseInfo> head = new AtomicReference<>();
        CompletableFuture<HttpResponse<String>> response = client().sendAsync(builder.build(), received -> {
            head.set(received);
            return body;
        });
        try {
            HttpResponse<String> received = response.get(request.timeout.toMillis(), TimeUnit.MILLISECONDS);
            return new Response(received.statusCode(), received.headers(), received.body());
        } catch (TimeoutException timeout) {
            throw new ResponseTimeoutException(
                    server + " did not respond within " + request.timeout.toSeconds() + " s");
        } catch (ExecutionException failed) {
            // Use an error response even if reading it failed. etcd ends error responses with an HTTP trailer, which
            // makes the JDK's client fail if assertions are enabled.
            HttpResponse.ResponseInfo received = head.get();
            if (received != null && received.statusCode() >= CLIENT_ERROR) {
                return new Response(received.statusCode(), received.headers(), body.text());
            }
            throw new IOException(reason(server, failed.getCause()), failed);
        } finally {
            response.cancel(true);
        }
    }

    /**
     * Describes a failure in fixed words, because the JDK reports a closed connection with varying or missing
     * messages.
     */
    private static String reason(String server, @Nullable Throwable cause) {
        if (cause instanceof SSLException) {
            return server + ": "
                    + CertificateFailure.of(cause)
                            .map(CertificateFailure::cause)
                            .orElse(cause.getMessage());
        }
        return server
                + (cause instanceof ConnectException || cause instanceof HttpConnectTimeoutException
                        ? " cannot be connected to"
                        : " closed the connection");
    }

    static final class ResponseTimeoutException extends IOException {
        private static final long serialVersionUID = 1;

        ResponseTimeoutException(String message) {
            super(message);
        }
    }
}
