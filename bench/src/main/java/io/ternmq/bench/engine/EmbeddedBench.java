package io.ternmq.bench.engine;

import io.ternmq.Message;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Median;
import io.ternmq.bench.measure.Options;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Compares an embedded queue with raw file I/O, in alternating rounds. Asynchronous sends from one thread without
 * fsync are compared with plain writes of the same bodies, singly and 256 KiB at a time. Synchronous sends from eight
 * threads are compared with an ideal group commit of eight threads, and with one thread that writes eight messages per
 * fsync.
 * <pre>
 *   --work DIR   --count 500000 messages a round   --forces 2000 a round   --rounds 3   --size 1024
 * </pre>
 */
public final class EmbeddedBench {
    private static final int WARM_UP_COUNT = 200_192;
    private static final int IN_FLIGHT_MAX = 8_192;
    private static final int THREADS = 8;
    private static final int OPENINGS = 11;

    /** In-flight permits are released in chunks of this many sends. */
    static final int CHUNK = 256;

    private final Options options;
    private final PrintStream out;

    public EmbeddedBench(Options options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    public int run() throws IOException, InterruptedException {
        int rounds = options.count("rounds", 3);
        int count = options.count("count", 500_000) / CHUNK * CHUNK;
        int fsyncs = options.count("forces", 2_000);
        int bodyBytes = options.count("size", 1_024);
        double[] plain = new double[rounds];
        double[] large = new double[rounds];
        double[] async = new double[rounds];
        double[] lone = new double[rounds];
        double[] shared = new double[rounds];
        double[] sync = new double[rounds];
        double[] openMs = new double[OPENINGS];
        try (WorkDirectory directory = WorkDirectory.of(options)) {
            options.rejectUnknown();
            PlainFile file = new PlainFile(directory.path().resolve("plain"));
            Message message = Message.to("bench").body(new byte[bodyBytes]);
            try (TernMQ mq = open(directory.path().resolve("async"), "async")) {
                sendAsync(mq, message, WARM_UP_COUNT);
                for (int round = 0; round < rounds; round++) {
                    plain[round] = count / file.write((long) count * bodyBytes, bodyBytes);
                    large[round] = count / file.write((long) count * bodyBytes);
                    async[round] = count / sendAsync(mq, message, count);
                }
            } // closing flushes the sent data, so that it does not disturb the next measurement
            try (TernMQ mq = open(directory.path().resolve("sync"), "sync")) {
                sendSync(mq, message, fsyncs);
                for (int round = 0; round < rounds; round++) {
                    lone[round] = THREADS * file.fsyncsPerSecond(THREADS * (bodyBytes + 256), fsyncs);
                    shared[round] = new GroupCommitBaseline(directory.path().resolve("group"), THREADS)
                            .acksPerSecond(THREADS * (bodyBytes + 256), fsyncs);
                    sync[round] = fsyncs * THREADS / sendSync(mq, message, fsyncs);
                }
            }
            for (int i = 0; i < OPENINGS; i++) {
                Stopwatch stopwatch = new Stopwatch();
                TernMQ mq = TernMQ.open("file:" + directory.path().resolve("open"));
                openMs[i] = 1_000 * stopwatch.seconds();
                mq.close();
            }
        }
        out.println(new JsonLine()
                .put("tool", "embedded")
                .put("async_msg_s", Median.of(async))
                .put("plain_msg_s", Median.of(plain))
                .put("async_share", Median.of(async) / Median.of(plain))
                .put("large_writes_msg_s", Median.of(large))
                .put("async_share_of_large", Median.of(async) / Median.of(large))
                .put("sync_msg_s", Median.of(sync))
                .put("force_a_batch_allows_msg_s", Median.of(shared))
                .put("sync_share", Median.of(sync) / Median.of(shared))
                .put("eight_a_lone_force_msg_s", Median.of(lone))
                .put("sync_share_of_lone", Median.of(sync) / Median.of(lone))
                .put("open_ms", Median.of(openMs)));
        out.flush();
        return 0;
    }

    static TernMQ open(Path directory, String flush) {
        return TernMQ.at("file:" + directory)
                .set("flush", flush)
                .set("partitions", "1")
                .open();
    }

    /** Returns the elapsed seconds. */
    static double sendAsync(TernMQ mq, Message message, int count) throws InterruptedException {
        Semaphore permits = new Semaphore(IN_FLIGHT_MAX / CHUNK);
        AtomicInteger done = new AtomicInteger();
        Stopwatch stopwatch = new Stopwatch();
        for (int i = 0; i < count; i++) {
            if (i % CHUNK == 0) {
                permits.acquire();
            }
            CompletableFuture<SendReceipt> _ = mq.sendAsync(message).whenComplete((receipt, failure) -> {
                if (done.incrementAndGet() % CHUNK == 0) {
                    permits.release();
                }
            });
        }
        permits.acquire(IN_FLIGHT_MAX / CHUNK); // All permits come back, because count is a multiple of CHUNK.
        return stopwatch.seconds();
    }

    /** Sends synchronously from each thread and returns the elapsed seconds. */
    private static double sendSync(TernMQ mq, Message message, int countEach) throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        Stopwatch stopwatch = new Stopwatch();
        for (int i = 0; i < THREADS; i++) {
            Thread thread = new Thread(() -> {
                for (int sent = 0; sent < countEach; sent++) {
                    mq.send(message);
                }
            });
            threads.add(thread);
            thread.start();
        }
        for (Thread thread : threads) {
            thread.join();
        }
        return stopwatch.seconds();
    }
}
