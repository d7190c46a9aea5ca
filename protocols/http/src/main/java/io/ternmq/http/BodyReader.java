package io.ternmq.http;

import io.ternmq.http.call.HttpMemory;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.ext.web.RoutingContext;
import java.util.Arrays;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * Reads the body of one request after reserving memory for it. While no memory is available the request is paused,
 * which applies back-pressure to the client. Runs on the connection's event loop.
 */
final class BodyReader {
    /** Maximum number of requests waiting for memory; each one holds socket buffers while it waits. */
    static final int WAITING_MAX = 64;

    private static final long WAIT_MS_MAX = 10_000;
    private static final long RETRY_MS = 10;

    /** An upload is aborted after this long without a byte, or after this long in all if others wait for its memory. */
    private static final long UPLOAD_MS_MAX = 120_000;

    /** Heap overhead of a request, excluding its body. */
    private static final int REQUEST_BYTES = 4 * 1024;

    private static final long NO_TIMER = -1;
    private static final byte[] EMPTY = {};

    private final RoutingContext context;
    private final HttpServerRequest request;
    private final HttpMemory.Reservation memory;
    private final Semaphore waiting;
    private final int bytesMax;
    private final Consumer<byte[]> next;
    private byte[] body = EMPTY;
    private int length;
    private long timer = NO_TIMER;

    /**
     * @param waiting has a permit for each request that may wait for memory
     * @param next receives the whole body, unless the request was rejected
     */
    BodyReader(
            RoutingContext context,
            HttpMemory.Reservation memory,
            Semaphore waiting,
            int bytesMax,
            Consumer<byte[]> next) {
        this.context = context;
        this.request = context.request();
        this.memory = memory;
        this.waiting = waiting;
        this.bytesMax = bytesMax;
        this.next = next;
    }

    void start() {
        request.handler(this::append).endHandler(ended -> finish());
        try {
            int declared = declaredLength();
            if (reserve(declared)) {
                accept(declared);
            } else if (waiting.tryAcquire()) {
                request.pause();
                retry(declared, WAIT_MS_MAX);
            } else {
                reject(memory.reject());
            }
        } catch (ProblemException tooLarge) {
            reject(tooLarge.problem());
        }
    }

    /** Returns the Content-Length, or 0 for a chunked body. */
    private int declaredLength() {
        String header = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        // Parsing cannot fail, because the HTTP decoder has validated the header.
        long declared = header == null ? 0 : Long.parseLong(header);
        checkLength(declared);
        return (int) declared;
    }

    private void checkLength(long bytes) {
        if (bytes > bytesMax) {
            throw memory.tooLarge("body: more than " + bytesMax + " bytes (expected: at most that size)");
        }
    }

    private boolean reserve(int declared) {
        return memory.tryAdd(REQUEST_BYTES + (long) HttpMemory.BODY_COPIES * declared);
    }

    private void retry(int declared, long leftMs) {
        context.vertx().setTimer(RETRY_MS, fired -> {
            if (reserve(declared)) {
                accept(declared);
            } else if (context.response().closed()) {
                release();
            } else if (leftMs <= 0) {
                reject(memory.reject());
            } else {
                retry(declared, leftMs - RETRY_MS);
                return;
            }
            waiting.release();
            request.resume();
        });
    }

    private void accept(int declared) {
        allocate(declared);
        if (expectsContinue()) {
            var _ = context.response().writeContinue();
        }
    }

    private boolean expectsContinue() {
        return request.version() != HttpVersion.HTTP_1_0
                && request.headers().contains(HttpHeaders.EXPECT, HttpHeaders.CONTINUE, true);
    }

    private void allocate(int capacity) {
        body = Arrays.copyOf(body, capacity);
        if (capacity > REQUEST_BYTES && timer == NO_TIMER) {
            checkLater(0);
            context.addEndHandler(ended -> release());
        }
    }

    private void checkLater(long passedMs) {
        int lengthBefore = length;
        long totalMs = passedMs + UPLOAD_MS_MAX;
        timer = context.vertx().setTimer(UPLOAD_MS_MAX, fired -> {
            if (length > lengthBefore && waiting.availablePermits() == WAITING_MAX) {
                checkLater(totalMs);
            } else {
                String detail = "body: " + length + " bytes after " + totalMs
                        + " ms, and the rest did not arrive in time; send the request again";
                reject(Problem.of(408, "timeout", "The request took too long", detail));
            }
        });
    }

    private void append(Buffer part) {
        if (context.response().ended() || context.response().closed()) {
            return;
        }
        try {
            int needed = length + part.length();
            if (needed > body.length) {
                checkLength(needed);
                int capacity = Math.min(bytesMax, Math.max(needed, 2 * body.length));
                memory.add((long) HttpMemory.BODY_COPIES * (capacity - body.length));
                allocate(capacity);
            }
            part.getBytes(body, length);
            length = needed;
        } catch (ProblemException noMemory) {
            reject(noMemory.problem());
        }
    }

    private void finish() {
        if (!context.response().ended() && !context.response().closed()) {
            byte[] whole = length == body.length ? body : Arrays.copyOf(body, length);
            release();
            next.accept(whole);
        }
    }

    /** Frees the body now, because the connection references this reader until its next request. */
    private void release() {
        body = EMPTY;
        if (timer != NO_TIMER) {
            var _ = context.vertx().cancelTimer(timer);
        }
    }

    /**
     * Rejects the request. The rest of the body is read and discarded, because many clients do not read the response
     * until they have written the whole body.
     */
    private void reject(Problem problem) {
        release();
        if (context.response().ended() || context.response().closed()) {
            return;
        }
        if (request.version() != HttpVersion.HTTP_2) { // HTTP/2 has no Connection header
            context.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        }
        HttpRoutes.problem(context, problem);
    }
}
