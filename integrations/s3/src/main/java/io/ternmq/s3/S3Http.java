package io.ternmq.s3;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Sends requests. Retries temporary failures, and follows no redirect. An attempt times out when the server is silent
 * for two seconds, and each further attempt waits twice as long. An upload gets more time for its size, because the
 * socket's buffers hide its progress. Not thread-safe.
 */
final class S3Http {
    private static final int TRIES_MAX = 4;
    private static final long FIRST_RETRY_MS = 250;
    private static final long FIRST_SILENCE_MS = 2_000;
    private static final long BYTES_PER_SECOND_MIN = 4 * 1024;
    private static final long BYTES_PER_SECOND_MAX = 1024 * 1024;

    /** Time is counted in waits of this length, so that a pause of this process does not count against the server. */
    private static final long TICK_MS = 20;

    /** The time of a smaller upload says nothing about the link's speed. */
    private static final int MEASURED_BYTES_MIN = 64 * 1024;

    /** An upload may be this many times slower than the last one, and a timeout lowers the expected speed as much. */
    private static final int SLOWDOWN = 4;

    private static final Pattern ERROR = Pattern.compile("<(Code|Message)>([^<\\p{Cntrl}]{1,200})<");

    /** The lowest speed that the next upload may have. */
    private long bytesPerSecond = BYTES_PER_SECOND_MAX;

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

        /** Returns whether a conditional write has found an object. Aliyun OSS and Tencent COS say so with 409. */
        boolean saysExists() {
            return status == HttpURLConnection.HTTP_PRECON_FAILED
                    || (status == HttpURLConnection.HTTP_CONFLICT && describe().contains("AlreadyExists"));
        }

        private boolean isTemporary() {
            return (status >= 500 && status != HttpURLConnection.HTTP_NOT_IMPLEMENTED)
                    || status == 429
                    || (status == HttpURLConnection.HTTP_CONFLICT && !saysExists())
                    || (!isSuccess() && describe().contains("RequestTimeout"));
        }
    }

    /**
     * Returns a success or a permanent failure.
     *
     * @param what names the request in errors
     */
    Response send(String what, Attempt attempt, int bytesMax) throws IOException {
        String problem = "";
        long pauseMs = 0;
        try {
            for (int tries = 0; tries < TRIES_MAX; tries++) {
                TimeUnit.MILLISECONDS.sleep(pauseMs); // gives an overloaded server time
                pauseMs = FIRST_RETRY_MS << (2 * tries);
                HttpRequest request = attempt.build();
                HttpClient client = SharedClient.get();
                try {
                    Response response = sendOnce(client, request, bytesMax, FIRST_SILENCE_MS << tries);
                    SharedClient.onResponse(client);
                    if (!response.isTemporary()) {
                        return response;
                    }
                    problem = response.describe();
                } catch (ExecutionException e) {
                    problem = String.valueOf(e.getCause());
                } catch (TimeoutException e) {
                    problem = String.valueOf(e.getMessage());
                    pauseMs = 0;
                    SharedClient.onTimeout(client);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
        throw new IOException(what + " failed: " + problem);
    }

    private Response sendOnce(HttpClient client, HttpRequest request, int bytesMax, long silenceMs)
            throws InterruptedException, ExecutionException, TimeoutException {
        long sentBytes = request.bodyPublisher()
                .map(HttpRequest.BodyPublisher::contentLength)
                .orElse(0L);
        var body = new ByteArrayOutputStream();
        var leftMs = new AtomicLong(silenceMs + TimeUnit.SECONDS.toMillis(sentBytes) / bytesPerSecond);
        CompletableFuture<HttpResponse<Void>> pending = client.sendAsync(request, head -> {
            leftMs.set(silenceMs);
            return HttpResponse.BodySubscribers.ofByteArrayConsumer(part -> part.ifPresent(bytes -> {
                if (bytes.length > bytesMax - body.size()) {
                    throw new IllegalStateException("a response of more than " + bytesMax + " bytes");
                }
                body.writeBytes(bytes);
                // A few bytes earn only a little time, so that a trickle also times out.
                long earnedMs = TimeUnit.SECONDS.toMillis(bytes.length) / BYTES_PER_SECOND_MIN;
                leftMs.updateAndGet(left -> Math.min(silenceMs, left + earnedMs));
            }));
        });
        try {
            for (long waitedMs = TICK_MS; ; waitedMs += TICK_MS) {
                try {
                    HttpResponse<Void> head = pending.get(TICK_MS, TimeUnit.MILLISECONDS);
                    var response = new Response(head.statusCode(), head.headers(), body);
                    if (response.isSuccess()) {
                        expectSpeed(sentBytes, TimeUnit.SECONDS.toMillis(sentBytes) / waitedMs / SLOWDOWN);
                    }
                    return response;
                } catch (TimeoutException tick) {
                    if (leftMs.addAndGet(-TICK_MS) <= 0) {
                        expectSpeed(sentBytes, bytesPerSecond / SLOWDOWN);
                        throw new TimeoutException(
                                "no complete response within " + TimeUnit.MILLISECONDS.toSeconds(waitedMs) + " s");
                    }
                }
            }
        } finally {
            pending.cancel(true); // closes the connection of an unfinished request
        }
    }

    private void expectSpeed(long sentBytes, long speed) {
        if (sentBytes >= MEASURED_BYTES_MIN) {
            bytesPerSecond = Math.max(BYTES_PER_SECOND_MIN, Math.min(BYTES_PER_SECOND_MAX, speed));
        }
    }
}
