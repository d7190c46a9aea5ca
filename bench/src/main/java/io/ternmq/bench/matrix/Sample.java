package io.ternmq.bench.matrix;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The numbered messages of one round. A body is text that starts with its number.
 *
 * @param topic also names the consumer group
 * @param from the first number
 * @param to the number after the last
 * @param noise text of which each body has another part, so that it compresses only by half
 * @param delayMs 0 for none
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Sample(Row row, String topic, int from, int to, byte[] noise, int bodyBytes, long delayMs) {
    static final int DIGITS = 8;
    static final int KEYS = 64;
    static final int THREADS = 16;
    static final String WANTED_TAG = "wanted";
    static final String TENANT = "tenant";
    private static final int IN_FLIGHT = 1_000;
    private static final int IN_FLIGHT_BYTES = 4 << 20;

    static final ExecutorService POOL = Executors.newCachedThreadPool();

    interface Work {
        void on(int number) throws Exception;
    }

    int count() {
        return to - from;
    }

    Sample part(int newFrom, int newTo) {
        return new Sample(row, topic, newFrom, newTo, noise, bodyBytes, delayMs);
    }

    /** Returns where a message's body is in the noise. */
    int position(int number) {
        return (int) ((long) number * bodyBytes % (noise.length - bodyBytes));
    }

    byte[] body(int number) {
        byte[] body = Arrays.copyOfRange(noise, position(number), position(number) + bodyBytes);
        for (int at = DIGITS - 1, rest = number; at >= 0; at--, rest /= 10) {
            body[at] = (byte) ('0' + rest % 10);
        }
        return body;
    }

    String text(int number) {
        return new String(body(number), US_ASCII);
    }

    /** Returns the ordering key, job key, tenant or plain key, whichever the row has. */
    @Nullable
    String key(int number) {
        return switch (row) {
            case ORDERED, FAIR, COMPACTED -> "k" + number % KEYS;
            case KEYED -> "k" + (number - from);
            case SEARCH -> "k" + number;
            default -> null;
        };
    }

    @Nullable
    String tag(int number) {
        return row != Row.FILTERED ? null : isWanted(number) ? WANTED_TAG : "other";
    }

    static boolean isWanted(int number) {
        return number % 10 == 0;
    }

    /** Returns how many messages a client has in flight, or sends in one request. */
    int window() {
        return Math.min(IN_FLIGHT, IN_FLIGHT_BYTES / bodyBytes);
    }

    /** Starts an asynchronous send for each message, and waits for all. */
    void pipelined(IntFunction<CompletableFuture<?>> send) throws InterruptedException, ExecutionException {
        CompletableFuture<?>[] inFlight = new CompletableFuture<?>[Math.min(count(), window())];
        for (int i = 0; i < count(); i++) {
            if (i >= inFlight.length) {
                inFlight[i % inFlight.length].get();
            }
            inFlight[i % inFlight.length] = send.apply(from + i);
        }
        CompletableFuture.allOf(inFlight).get();
    }

    /** Does blocking work for each message. The messages of a key share a thread, and so keep their order. */
    void inParallel(Work work) throws InterruptedException, ExecutionException {
        onThreads(thread -> {
            for (int number = from + thread; number < to; number += THREADS) {
                work.on(number);
            }
        });
    }

    static void onThreads(Work work) throws InterruptedException, ExecutionException {
        List<Future<?>> running = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            int thread = i;
            running.add(POOL.submit(() -> {
                work.on(thread);
                return true;
            }));
        }
        for (Future<?> each : running) {
            each.get();
        }
    }
}
