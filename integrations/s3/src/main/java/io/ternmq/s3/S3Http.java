package io.ternmq.s3;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Sends requests. Retries temporary failures, and follows no redirect. */
final class S3Http {
    private static final int TRIES_MAX = 4;
    private static final long FIRST_RETRY_MS = 250;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final Pattern ERROR = Pattern.compile("<(Code|Message)>([^<\\p{Cntrl}]{1,200})<");

    /**
     * Holds the one HTTP client of the process, created on first use. It is shared because Java 17 cannot close an HTTP
     * client.
     */
    private static final class Shared {
        static final HttpClient HTTP = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_TIMEOUT)
                .build();
    }

    /** Builds a new request for each attempt, because a signature expires. */
    interface Attempt {
        HttpRequest build() throws IOException;
    }

    record Response(int status, HttpHeaders headers, ByteArrayOutputStream body) {
        boolean isSuccess() {
            return status / 100 == 2;
        }

        String text() {
            return body.toString(StandardCharsets.UTF_8);
        }

        /** Returns the status with the code and message of the error. */
        String describe() {
            return "HTTP " + status
                    + ERROR.matcher(text())
                            .results()
                            .limit(2)
                            .map(part -> ", " + part.group(2))
                            .collect(Collectors.joining());
        }

        private boolean isTemporary() {
            return status >= 500 || status == 429 || (!isSuccess() && describe().contains("RequestTimeout"));
        }
    }

    private S3Http() {}

    /**
     * Returns a success or a permanent failure.
     *
     * @param what names the request in errors
     */
    static Response send(String what, Attempt attempt, int bytesMax, Duration timeout) throws IOException {
        String problem = "";
        try {
            for (int tries = 0; tries < TRIES_MAX; tries++) {
                TimeUnit.MILLISECONDS.sleep(tries == 0 ? 0 : FIRST_RETRY_MS << (2 * (tries - 1)));
                try {
                    Response response = sendOnce(attempt.build(), bytesMax, timeout);
                    if (!response.isTemporary()) {
                        return response;
                    }
                    problem = response.describe();
                } catch (ExecutionException e) {
                    problem = String.valueOf(e.getCause());
                } catch (TimeoutException e) {
                    problem = "no response within " + timeout.toSeconds() + " s";
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
        throw new IOException(what + " failed: " + problem);
    }

    private static Response sendOnce(HttpRequest request, int bytesMax, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        var body = new ByteArrayOutputStream();
        var pending = Shared.HTTP.sendAsync(
                request,
                HttpResponse.BodyHandlers.ofByteArrayConsumer(part -> part.ifPresent(bytes -> {
                    if (bytes.length > bytesMax - body.size()) {
                        throw new IllegalStateException("a response of more than " + bytesMax + " bytes");
                    }
                    body.writeBytes(bytes);
                })));
        try {
            HttpResponse<Void> response = pending.get(timeout.toSeconds(), TimeUnit.SECONDS);
            return new Response(response.statusCode(), response.headers(), body);
        } finally {
            pending.cancel(true);
        }
    }
}
