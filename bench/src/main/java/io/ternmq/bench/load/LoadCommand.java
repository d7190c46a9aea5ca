package io.ternmq.bench.load;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Options;
import io.ternmq.bench.measure.ProcessGroup;
import java.io.PrintStream;
import java.util.concurrent.TimeUnit;

/**
 * Runs one load against one server and prints the result as a line of JSON.
 * <pre>
 *   --client remoting          or grpc (both RocketMQ's); or tern, with its own Netty first on the class path;
 *                              or rabbitmq, nats, db-scheduler or jobrunr; or none, which only parks and unparks the senders
 *   --connect HOST:PORT        127.0.0.1:9876; a JDBC URL for a queue in a database
 *   --endpoint HOST:PORT       127.0.0.1:8081, for gRPC
 *   --topic NAME               a new topic by default
 *   --topics 1                 number of topics, used round-robin
 *   --queues 4                 per topic; 0: auto-created by the first send
 *   --mode sync                transaction, async, one-way, batch or batch-async
 *   --threads 1                --size 1024   --inflight 1000   --batch 32
 *   --rate N                   messages per second, open loop
 *   --warmup 5 --seconds 20
 *   --warmup-rate N            messages per second during warm-up; a low --rate would leave the client's code uncompiled
 *   --consume                  also consumes: end-to-end latency, losses, duplicates
 *   --unhandled N              with --consume: senders pause while so many messages are not handled
 *   --backlog N                sends N, then times how fast a fresh group reads them
 *   --consume-threads 20       --consume-mode push   orderly or pop
 *   --delay-ms N               the delivery delay of each message
 *   --credentials FILE         for RocketMQ's client: the lines user=NAME and secret=SECRET
 *   --pids 12,34               the server's processes, whose CPU, memory and threads are reported
 * </pre>
 */
public final class LoadCommand {
    /**
     * The pause before the measurement if the warm-up ran at a different rate. A faster warm-up builds up a backlog,
     * which drains during this pause.
     */
    private static final long SETTLE_MS = 2_000;

    private final Options options;
    private final SendProfile shape;
    private final String name = "bench_" + ProcessHandle.current().pid() + "_" + System.currentTimeMillis();
    private final String topic;
    private final Payload payload;
    private final Window window;
    private final long warmUpMs;
    private final long measuredMs;
    private final int warmUpRate;
    private final PrintStream out;

    public LoadCommand(Options options, PrintStream out) {
        this.options = options;
        this.out = out;
        shape = SendProfile.parse(options);
        topic = options.text("topic", name);
        payload = new Payload(System.nanoTime(), shape.bodyBytes());
        warmUpMs = options.secondsAsMs("warmup", 5);
        measuredMs = options.secondsAsMs("seconds", 20);
        warmUpRate = options.count("warmup-rate", shape.ratePerSecond());
        window = new Window(ProcessGroup.parse(options.text("pids", "")));
    }

    /**
     * Runs the load and prints the result.
     *
     * @return 0, or 3 if there were errors or losses
     */
    public int run() throws Exception {
        JsonLine line = new JsonLine().put("mode", shape.mode().text()).put("threads", shape.threadCount());
        long backlogCount = options.count("backlog", 0);
        options.count("consume-threads", LoadConsumer.THREADS);
        options.text("consume-mode", "push");
        options.text("endpoint", "127.0.0.1:8081");
        boolean consumes = options.flag("consume");
        Tally tally = new Tally(window, payload, consumes || backlogCount > 0);
        // The client is never closed, because closing takes seconds and the process exits anyway.
        LoadClient client = LoadClient.start(options, topic, name);
        int unhandledMax = consumes ? options.count("unhandled", 0) : 0;
        SendJob job = new SendJob(
                shape, client, payload, tally, backlogCount > 0 ? backlogCount : Long.MAX_VALUE, unhandledMax);
        options.rejectUnknown();
        if (backlogCount > 0) {
            runBacklog(job, tally, line);
        } else if (consumes) {
            runEndToEnd(job, tally, line);
        } else {
            runSends(job);
            window.report(line, tally.acknowledgedInWindow());
        }
        tally.reportSends(line);
        out.println(line);
        out.flush();
        return tally.failedCount() > 0 || line.number("losses").orElse(0) > 0 ? 3 : 0;
    }

    private void runSends(SendJob job) throws InterruptedException {
        job.sendAt(warmUpRate);
        job.start();
        TimeUnit.MILLISECONDS.sleep(warmUpMs);
        if (warmUpRate != shape.ratePerSecond()) {
            job.sendAt(shape.ratePerSecond());
            TimeUnit.MILLISECONDS.sleep(SETTLE_MS);
        }
        window.measure(measuredMs);
        job.stop();
        job.finish();
    }

    private void runEndToEnd(SendJob job, Tally tally, JsonLine line) throws Exception {
        LoadConsumer loadConsumer = job.client().consume(options, topic, name + "_group", tally);
        loadConsumer.awaitReady(job.client(), payload);
        runSends(job);
        window.report(line, tally.acknowledgedInWindow());
        line.put("handled_msg_s", tally.receivedInWindow() / window.seconds());
        loadConsumer.awaitAll();
        tally.reportArrivals(line, job.sequenceEnd());
    }

    private void runBacklog(SendJob job, Tally tally, JsonLine line) throws Exception {
        job.start();
        job.finish();
        long startNs = System.nanoTime();
        window.open();
        LoadConsumer loadConsumer = job.client().consume(options, topic, name + "_group", tally);
        loadConsumer.awaitAll();
        window.close();
        window.narrow(tally.firstArrivalNs(), tally.lastArrivalNs());
        window.report(line, tally.receivedCount());
        line.put("first_arrival_s", (tally.firstArrivalNs() - startNs) / 1e9);
        tally.reportArrivals(line, job.sequenceEnd());
    }
}
