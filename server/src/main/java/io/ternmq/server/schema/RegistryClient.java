package io.ternmq.server.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ternmq.pem.CertificateFailure;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Sends GET requests to the registry, and blocks until they end. Follows no redirect. Thread-safe. */
final class RegistryClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int RESPONSE_BYTES_MAX = 1024 * 1024;
    private static final Set<Integer> OUTAGE_STATUSES = Set.of(401, 502, 503, 504);

    private final SchemaRegistrySettings settings;
    private final ObjectMapper json = new ObjectMapper();
    private final HttpClient http;

    /** Any user may see the message, so it holds neither the registry's address nor text of its response. */
    static final class RegistryException extends Exception {
        private static final long serialVersionUID = 1L;

        private final boolean isOutage;

        RegistryException(String reason, boolean isOutage) {
            super(reason);
            this.isOutage = isOutage;
        }

        /** Returns whether requests for other schemas will fail too. */
        boolean isOutage() {
            return isOutage;
        }

        String reason() {
            return String.valueOf(getMessage());
        }
    }

    RegistryClient(SchemaRegistrySettings settings) {
        this.settings = settings;
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT);
        this.http = (settings.tls() == null ? builder : builder.sslContext(settings.tls())).build();
    }

    /** Returns empty for status 404. */
    Optional<JsonNode> get(String path) throws RegistryException {
        var body = new ByteArrayOutputStream();
        int status = send(path, body);
        if (status == 404) {
            return Optional.empty();
        } else if (status != 200) {
            throw new RegistryException(
                    "status " + status + (status == 401 ? ", so the credentials are missing or wrong" : ""),
                    OUTAGE_STATUSES.contains(status));
        } else if (body.size() > RESPONSE_BYTES_MAX) {
            throw new RegistryException("a response has over " + RESPONSE_BYTES_MAX + " bytes", false);
        }
        try {
            return Optional.of(json.readTree(body.toByteArray()));
        } catch (IOException malformed) {
            throw new RegistryException("the response is not JSON", true);
        }
    }

    private int send(String path, ByteArrayOutputStream body) throws RegistryException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(settings.url() + path))
                .header("Accept", "application/vnd.schemaregistry.v1+json, application/json");
        if (!settings.credentials().isEmpty()) {
            byte[] credentials = settings.credentials().getBytes(StandardCharsets.UTF_8);
            request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials));
        }
        // The timeout of a request would end with its headers, so the whole response is awaited instead.
        CompletableFuture<HttpResponse<Void>> response =
                http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArrayConsumer(chunk -> {
                    if (body.size() <= RESPONSE_BYTES_MAX) {
                        chunk.ifPresent(body::writeBytes);
                    }
                }));
        try {
            return response.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).statusCode();
        } catch (ExecutionException failed) {
            throw new RegistryException(
                    failed.getCause() instanceof ConnectException
                            ? "cannot connect"
                            : CertificateFailure.of(failed)
                                    .map(CertificateFailure::cause)
                                    .orElse(String.valueOf(failed.getCause())),
                    true);
        } catch (TimeoutException late) {
            throw new RegistryException("no response within " + TIMEOUT.toSeconds() + " s", true);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new RegistryException("the server is stopping", true);
        } finally {
            response.cancel(true);
        }
    }
}
