package io.ternmq.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpHandler;
import io.ternmq.backup.BackupStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BucketFaultsTest {
    private static final byte[] SEVEN = {7};
    private static final HttpHandler SILENCE = call -> {};
    private static final HttpHandler HALF_A_BODY = call -> {
        call.sendResponseHeaders(200, 2);
        call.getResponseBody().write(1);
        call.getResponseBody().flush();
    };

    private final AtomicLong nowMs = new AtomicLong();

    private interface Request {
        void send(BackupStore store) throws IOException;
    }

    private BackupStore store(MockBucket bucket) {
        var keys = new S3Credentials("a", "b", "");
        return new S3Store(new S3Client(S3Address.parse(bucket.destination("")), () -> keys, nowMs::get), nowMs::get);
    }

    /** The cases run at once, because each takes the real timeout. */
    @Test
    void aStalledRequestIsRepeatedWithinSecondsButASlowTransferIsNot() throws Exception {
        List<Callable<Void>> cases = new ArrayList<>();
        for (HttpHandler stall : List.of(SILENCE, HALF_A_BODY)) {
            cases.add(() -> repeats(stall, store -> store.put("other", SEVEN, 1)));
            cases.add(() -> repeats(
                    stall, store -> assertThat(store.create("other", SEVEN)).isTrue()));
            cases.add(() ->
                    repeats(stall, store -> assertThat(store.get("file", 1)).isEqualTo(SEVEN)));
            cases.add(() -> repeats(stall, store -> assertThat(store.list("")).isEqualTo(Map.of("file", 1L))));
            cases.add(() -> repeats(stall, store -> store.delete(List.of("file"))));
        }
        cases.add(this::downloadsSlowly);
        cases.add(this::uploadsSlowly);
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Void> result : threads.invokeAll(cases)) {
                result.get();
            }
        } finally {
            threads.shutdown();
        }
    }

    private Void repeats(HttpHandler stall, Request request) throws IOException {
        try (var bucket = new MockBucket()) {
            BackupStore store = store(bucket);
            assertThat(store.create("file", SEVEN)).isTrue();
            bucket.clientPorts.clear();
            bucket.faults.add(stall);
            long startNs = System.nanoTime();

            request.send(store);

            assertThat(Duration.ofNanos(System.nanoTime() - startNs))
                    .isBetween(Duration.ofSeconds(2), Duration.ofSeconds(10));
            assertThat(bucket.clientPorts).hasSize(2).doesNotHaveDuplicates();
        }
        return null;
    }

    private Void downloadsSlowly() throws IOException {
        try (var bucket = new MockBucket()) {
            byte[] part = new byte[16 * 1024];
            bucket.faults.add(call -> {
                try (call) {
                    call.sendResponseHeaders(200, 10L * part.length);
                    for (int i = 0; i < 10; i++) {
                        LockSupport.parkNanos(Duration.ofMillis(300).toNanos()); // a slow link
                        call.getResponseBody().write(part);
                        call.getResponseBody().flush();
                    }
                }
            });

            assertThat(store(bucket).get("large", 10 * part.length)).hasSize(10 * part.length);
        }
        return null;
    }

    private Void uploadsSlowly() throws IOException {
        try (var bucket = new MockBucket()) {
            bucket.faults.add(call -> {
                while (call.getRequestBody().readNBytes(800 * 1024).length > 0) {
                    LockSupport.parkNanos(Duration.ofMillis(300).toNanos()); // a slow link
                }
                MockBucket.respond(call, 200, "");
            });

            store(bucket).put("large", new byte[8 << 20], 8 << 20);

            assertThat(bucket.requests).hasSize(1);
        }
        return null;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"If-None-Match", "x-oss-forbid-overwrite", "x-cos-forbid-overwrite", "x-goog-if-generation-match"
            })
    void aFileIsCreatedOnceWithTheProvidersHeaderAlsoAfterAConflict(String header) throws IOException {
        try (var bucket = new MockBucket()) {
            bucket.condition = header;
            BackupStore store = store(bucket);
            assertThat(store.create("first", SEVEN)).isTrue();
            bucket.requests.clear();
            bucket.faults.add(call -> MockBucket.respond(call, 409, "<Code>ConditionalRequestConflict</Code>"));

            assertThat(store.create("second", SEVEN)).isTrue();
            assertThat(store.create("first", new byte[2])).isFalse();

            assertThat(bucket.requests).hasSize(3);
            assertThat(store.list("")).isEqualTo(Map.of("first", 1L, "second", 1L));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Ignored", "x-rejected"})
    void aBucketWithoutConditionalWritesGetsNoDataAndIsProbedOnceAMinute(String header) throws IOException {
        try (var bucket = new MockBucket()) {
            bucket.condition = header;
            BackupStore store = store(bucket);
            assertThatThrownBy(() -> store.create("file", SEVEN)).hasMessageContaining("conditional writes");
            assertThat(store.list("")).isEmpty();
            bucket.requests.clear();
            bucket.condition = "If-None-Match";

            nowMs.set(59_000);
            assertThatThrownBy(() -> store.create("file", SEVEN)).hasMessageContaining("conditional writes");
            assertThat(bucket.requests).isEmpty();
            nowMs.set(60_000);
            assertThat(store.create("file", SEVEN)).isTrue();
        }
    }
}
