package io.ternmq.bench.throughput;

import io.ternmq.ConsumerBuilder;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Median;
import io.ternmq.bench.measure.Options;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;

/**
 * Consumes a backlog of messages of 100 B.
 * <pre>
 *   --address URL   --threads virtual|platform   --handlers 10000   --seconds 6
 *   --part waiting   so many handlers wait 1 s each
 *          fast      16 handlers return at once
 *          http      one HTTP worker, which takes and settles 1,000 messages, or settles each alone, beside the Java client
 * </pre>
 */
public final class WorkersLoad {

    private static final int SEND_COUNT = 1_000;
    private static final int WARM_UP_SECONDS = 4;
    private static final int ROUNDS = 5;
    private static final String API = "http://127.0.0.1:8080/api/v1";
    private static final String LEASE_FIELD = "\"lease\":\"";

    private final PrintStream out;
    private final String address;
    private final String part;
    private final String threads;
    private final int handlerCount;
    private final int seconds;
    private final String topic;

    public WorkersLoad(Options options, PrintStream out) {
        this.out = out;
        address = options.text("address", "mem:");
        part = options.oneOf("part", "waiting", "fast", "http");
        threads = options.oneOf("threads", "virtual", "platform");
        handlerCount = options.positiveCount("handlers", 10_000);
        seconds = options.positiveCount("seconds", 6);
        topic = part + '-' + threads;
        options.rejectUnknown();
    }

    public int run() throws IOException, InterruptedException {
        JsonLine line = new JsonLine().put("part", part).put("threads", threads);
        try (TernMQ mq = TernMQ.open(address)) {
            mq.admin().putTopic(topic, Math.max(8, handlerCount / 2_000));
            switch (part) {
                case "waiting" -> waiting(mq, line);
                case "fast" -> line.put("msg_s", fast(mq, fill(mq, address.startsWith("jdbc:") ? 100_000 : 1_000_000)));
                default -> http(mq, line);
            }
        }
        out.println(line);
        out.flush();
        return 0;
    }

    private int fill(TernMQ mq, int count) {
        Producer producer = mq.producer().timeout(Duration.ofSeconds(30)).open();
        List<Message> messages =
                Collections.nCopies(SEND_COUNT, Message.to(topic).body(new byte[100]));
        for (int sent = 0; sent < count; sent += SEND_COUNT) {
            producer.send(messages);
        }
        return count;
    }

    private ConsumerBuilder consumer(TernMQ mq, String group) {
        return threads.equals("platform") ? mq.consumer(group).platformThreads() : mq.consumer(group);
    }

    private void waiting(TernMQ mq, JsonLine line) throws InterruptedException {
        fill(mq, handlerCount * (WARM_UP_SECONDS + seconds + 2));
        LongAdder handled = new LongAdder();
        try (Subscription _ = consumer(mq, topic)
                .concurrency(handlerCount)
                .on(topic, _ -> {
                    Thread.sleep(1_000); // stands for a slow service
                    handled.increment();
                })
                .start()) {
            Thread.sleep(Duration.ofSeconds(WARM_UP_SECONDS)); // until all handlers have started
            long before = handled.sum();
            long startNs = System.nanoTime();
            Thread.sleep(Duration.ofSeconds(seconds)); // the measured interval
            line.put("handlers", handlerCount).put("msg_s", rate(handled.sum() - before, startNs));
            System.gc();
            line.put(
                            "live_heap_mb",
                            ManagementFactory.getMemoryMXBean()
                                            .getHeapMemoryUsage()
                                            .getUsed()
                                    >> 20)
                    .put("platform_threads", ManagementFactory.getThreadMXBean().getThreadCount());
        }
    }

    /** Returns the median rate of new groups. */
    private double fast(TernMQ mq, int count) throws InterruptedException {
        double[] rates = new double[ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            CountDownLatch left = new CountDownLatch(count);
            long startNs = System.nanoTime();
            try (Subscription _ =
                    consumer(mq, topic + round).on(topic, _ -> left.countDown()).start()) {
                left.await();
                rates[round] = rate(count, startNs);
            }
        }
        return Median.of(rates);
    }

    private void http(TernMQ mq, JsonLine line) throws IOException, InterruptedException {
        int count = fill(mq, 100_000);
        double[] rates = new double[ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            rates[round] = overHttp("many" + round, count, true);
        }
        line.put("http_msg_s", Median.of(rates))
                .put("http_settled_singly_msg_s", overHttp("singly", count / 10, false))
                .put("java_msg_s", fast(mq, count));
    }

    private double overHttp(String group, int count, boolean settlesMany) throws IOException {
        long startNs = System.nanoTime();
        for (int left = count; left > 0; ) {
            List<String> leases = leasesIn(post("/groups/" + group + "/take?wait=10s&count=1000&topic=" + topic, ""));
            left -= leases.size();
            if (settlesMany) {
                String response = post(
                        "/leases/settle",
                        leases.stream()
                                .map(lease -> "{" + LEASE_FIELD + lease + "\"}")
                                .collect(Collectors.joining(",", "{\"items\":[", "]}")));
                if (!leasesIn(response).isEmpty()) {
                    throw new IOException("leases were not settled: " + response);
                }
            } else {
                for (String lease : leases) {
                    var _ = post("/leases/" + lease + "/acknowledge", "");
                }
            }
        }
        return rate(count, startNs);
    }

    private static List<String> leasesIn(String json) {
        List<String> leases = new ArrayList<>();
        for (int at = json.indexOf(LEASE_FIELD); at >= 0; at = json.indexOf(LEASE_FIELD, at)) {
            at += LEASE_FIELD.length();
            leases.add(json.substring(at, json.indexOf('"', at)));
        }
        return leases;
    }

    private static String post(String path, String body) throws IOException {
        var request = (HttpURLConnection) URI.create(API + path).toURL().openConnection();
        request.setRequestMethod("POST");
        if (!body.isEmpty()) {
            request.setDoOutput(true);
            request.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
        }
        try (InputStream response = request.getInputStream()) {
            return new String(response.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static double rate(long count, long startNs) {
        return count * 1e9 / (System.nanoTime() - startNs);
    }
}
