package io.ternmq.bench.throughput;

import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.Reader;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.bench.measure.ProcessGroup;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The loads that compare two builds. Each runs for about the given time, and returns its number of messages. */
public final class MainPaths implements AutoCloseable {
    private static final byte[] SMALL = new byte[100];
    private static final byte[] LARGE = new byte[1_024];
    private static final int CHUNK = 10_000;
    private static final int READ_COUNT = 1_024;
    private static final int BACKLOG = 100_000;
    private static final int HTTP_THREADS = 4;
    private static final String SENT = "sent";
    private static final String RECORDS = "records";
    private static final String MESSAGES = "messages";

    private final TernMQ mq;
    private final Producer producer;
    private final KafkaThroughputClient kafka;
    private final LatencyClient paced;
    private final URI http;

    private interface Action {
        void run() throws IOException, InterruptedException, ExecutionException;
    }

    /** Connects, and stores the backlogs that the reads need. */
    public MainPaths(String ternAddress, String kafkaAddress, String httpAddress)
            throws InterruptedException, ExecutionException {
        mq = TernMQ.at(ternAddress).set("compression.type", "none").open();
        producer = mq.producer()
                .timeout(Duration.ofSeconds(ThroughputClient.TIMEOUT_S))
                .open();
        for (String topic : List.of(SENT, RECORDS, MESSAGES)) {
            mq.admin().putTopic(topic, ThroughputClient.PARTITIONS);
        }
        kafka = new KafkaThroughputClient(kafkaAddress);
        paced = new LatencyClient(kafkaAddress);
        http = URI.create("http://" + httpAddress + "/api/v1/topics/" + SENT + "/messages");
        sendRecords(RECORDS, BACKLOG);
        // Until its first response, a client sends single messages. Their share of the backlog would differ by chance.
        TopicFill.send(mq, CHUNK, () -> Message.to(SENT).body(SMALL));
        TopicFill.send(mq, BACKLOG, () -> Message.to(MESSAGES).body(SMALL));
    }

    public long kafkaPaced(int perSecond, long durationMs)
            throws IOException, InterruptedException, ExecutionException {
        return (long) paced.measure(perSecond, durationMs, new ProcessGroup(List.of()))
                .number("records")
                .orElseThrow();
    }

    public long kafkaSend(long durationMs) throws InterruptedException, ExecutionException {
        return CHUNK * repeat(1, durationMs, () -> sendRecords(SENT, CHUNK));
    }

    public long kafkaRead(long durationMs) throws InterruptedException, ExecutionException {
        return BACKLOG * repeat(1, durationMs, () -> kafka.readByOffset(RECORDS, BACKLOG));
    }

    public long send(int threads, long durationMs) throws InterruptedException, ExecutionException {
        Message message = Message.to(SENT).body(LARGE);
        return repeat(threads, durationMs, () -> producer.send(message));
    }

    public long sendAsync(long durationMs) throws InterruptedException, ExecutionException {
        return fill(Message.to(SENT).body(SMALL), durationMs);
    }

    public long sendDelayed(long durationMs) throws InterruptedException, ExecutionException {
        return fill(Message.to(SENT).delay(Duration.ofHours(1)).body(SMALL), durationMs);
    }

    public long lease(long durationMs) throws InterruptedException, ExecutionException {
        return BACKLOG * repeat(1, durationMs, this::leaseBacklog);
    }

    public long read(long durationMs) throws InterruptedException, ExecutionException {
        return BACKLOG * repeat(1, durationMs, this::readBacklog);
    }

    public long post(long durationMs) throws InterruptedException, ExecutionException {
        return repeat(HTTP_THREADS, durationMs, this::postOne);
    }

    private long fill(Message message, long durationMs) throws InterruptedException, ExecutionException {
        return CHUNK * repeat(1, durationMs, () -> TopicFill.send(mq, CHUNK, () -> message));
    }

    private void sendRecords(String topic, int count) throws InterruptedException, ExecutionException {
        var left = new CountDownLatch(count);
        var failure = new AtomicReference<@Nullable Throwable>();
        for (int i = 0; i < count; i++) {
            kafka.send(topic, LARGE, failed -> {
                failure.compareAndSet(null, failed);
                left.countDown();
            });
        }
        if (!left.await(ThroughputClient.TIMEOUT_S, TimeUnit.SECONDS) || failure.get() != null) {
            throw new ExecutionException(left.getCount() + " sends have no response", failure.get());
        }
    }

    private void leaseBacklog() throws InterruptedException {
        var left = new CountDownLatch(BACKLOG);
        try (Subscription subscription = mq.consumer(UUID.randomUUID().toString())
                .startAt(StartAt.EARLIEST)
                .on(MESSAGES, message -> left.countDown())
                .start()) {
            if (!left.await(ThroughputClient.TIMEOUT_S, TimeUnit.SECONDS)) {
                throw new IllegalStateException(
                        subscription.group() + ": " + left.getCount() + " messages are missing");
            }
        }
    }

    private void readBacklog() {
        try (Reader reader = mq.reader(MESSAGES).startAt(StartAt.EARLIEST).open()) {
            for (int left = BACKLOG; left > 0; ) {
                int count = reader.read(READ_COUNT, Duration.ofSeconds(ThroughputClient.TIMEOUT_S))
                        .size();
                if (count == 0) {
                    throw new IllegalStateException(MESSAGES + ": " + left + " messages are missing");
                }
                left -= count;
            }
        }
    }

    private void postOne() throws IOException {
        var connection = (HttpURLConnection) http.toURL().openConnection();
        connection.setRequestProperty("content-type", "application/octet-stream");
        connection.setDoOutput(true);
        try (OutputStream body = connection.getOutputStream()) {
            body.write(LARGE);
        }
        try (InputStream response = connection.getInputStream()) { // throws for an error status
            response.transferTo(OutputStream.nullOutputStream());
        }
    }

    /** Returns how often the threads have run the action. */
    private static long repeat(int threads, long durationMs, Action action)
            throws InterruptedException, ExecutionException {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(durationMs);
        Callable<Long> loop = () -> {
            long count = 0;
            do {
                action.run();
                count++;
            } while (endNs - System.nanoTime() > 0);
            return count;
        };
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            long count = 0;
            for (Future<Long> ended : pool.invokeAll(Collections.nCopies(threads, loop))) {
                count += ended.get();
            }
            return count;
        } finally {
            pool.shutdownNow();
        }
    }

    @Override
    public void close() {
        paced.close();
        kafka.close();
        mq.close();
    }
}
