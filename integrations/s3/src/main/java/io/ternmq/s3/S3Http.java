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
    private static final long FIRST_SILENCE_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long BYTES_PER_SECOND_MIN = 4 * 1024;
    private static final long BYTES_PER_SECOND_MAX = 1024 * 1024;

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
                long sentBytes = request.bodyPublisher()
                        .map(HttpRequest.BodyPublisher::contentLength)
                        .orElse(0L);
                HttpClient client = SharedClient.get();
                long startNs = System.nanoTime();
                try {
                    Response response = sendOnce(client, request, sentBytes, bytesMax, FIRST_SILENCE_NS << tries);
                    SharedClient.onResponse(client);
                    if (response.isSuccess()) {
                        long tookNs = Math.max(1, System.nanoTime() - startNs);
                        expectSpeed(sentBytes, TimeUnit.SECONDS.toNanos(sentBytes) / tookNs / SLOWDOWN);
                    }
                    if (!response.isTemporary()) {
                        return response;
                    }
                    problem = response.describe();
                } catch (ExecutionException e) {
                    problem = String.valueOf(e.getCause());
                } catch (TimeoutException e) {
                    problem = "no complete response within "
                            + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs) + " s";
                    pauseMs = 0;
                    expectSpeed(sentBytes, bytesPerSecond / SLOWDOWN);
                    SharedClient.onTimeout(client);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
        throw new IOException(what + " failed: " + problem);
    }

    private void expectSpeed(long sentBytes, long speed) {
        if (sentBytes >= MEASURED_BYTES_MIN) {
            bytesPerSecond = Math.max(BYTES_PER_SECOND_MIN, Math.min(BYTES_PER_SECOND_MAX, speed));
        }
    }

    private Response sendOnce(HttpClient client, HttpRequest request, long sentBytes, int bytesMax, long silenceNs)
            throws InterruptedException, ExecutionException, TimeoutException {
        var body = new ByteArrayOutputStream();
        var deadlineNs =
                new AtomicLong(System.nanoTime() + silenceNs + TimeUnit.SECONDS.toNanos(sentBytes) / bytesPerSecond);
        CompletableFuture<HttpResponse<Void>> pending = client.sendAsync(request, head -> {
            deadlineNs.set(System.nanoTime() + silenceNs);
            return HttpResponse.BodySubscribers.ofByteArrayConsumer(part -> part.ifPresent(bytes -> {
                if (bytes.length > bytesMax - body.size()) {
                    throw new IllegalStateException("a response of more than " + bytesMax + " bytes");
                }
                body.writeBytes(bytes);
                // A few bytes earn only a little time, so that a trickle also times out.
                long earnedNs = TimeUnit.SECONDS.toNanos(bytes.length) / BYTES_PER_SECOND_MIN;
                deadlineNs.addAndGet(Math.min(earnedNs, System.nanoTime() + silenceNs - deadlineNs.get()));
            }));
        });
        try {
            while (true) {
                try {
                    // Wakes up early, because the response's head can bring an upload's deadline forward.
                    long waitNs = Math.min(silenceNs, deadlineNs.get() - System.nanoTime());
                    HttpResponse<Void> response = pending.get(waitNs, TimeUnit.NANOSECONDS);
                    return new Response(response.statusCode(), response.headers(), body);
                } catch (TimeoutException e) {
                    if (deadlineNs.get() - System.nanoTime() <= 0) {
                        throw e;
                    }
                }
            }
        } finally {
            pending.cancel(true); // closes the connection of an unfinished request
        }
    }
}
