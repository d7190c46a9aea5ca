package io.ternmq.cli;

import io.ternmq.cli.client.AdminConnection;
import io.ternmq.cli.client.CliConsumer;
import io.ternmq.cli.client.MessageDetails;
import io.ternmq.cli.terminal.ProgressLine;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** Runs a benchmark: the senders, an optional consumer, and the warm-up and measurement phases. */
final class BenchLoad {

    private static final long POLL_INTERVAL_NS = 100_000_000;
    private static final Duration CONSUMER_WAIT = Duration.ofMillis(200);

    private final CommandContext context;
    private final BenchPlan plan;
    private final AdminConnection.Options options;
    private final BenchMeters meters = new BenchMeters();
    private final AtomicBoolean stopped = new AtomicBoolean();

    BenchLoad(CommandContext context, BenchPlan plan, AdminConnection.Options options) {
        this.context = context;
        this.plan = plan;
        this.options = options;
    }

    /** @throws io.ternmq.TernMQException if the benchmark cannot start; later errors are only counted */
    BenchResult run() throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        if (plan.consume()) {
            CliConsumer member = new CliConsumer(new AdminConnection(options), plan.subscription(), notice -> {});
            member.join();
            threads.add(new Thread(() -> consume(member), "bench-consumer"));
        }
        for (int i = 0; i < plan.threadCount(); i++) {
            var sender = new BenchSender(context, plan, options, meters, stopped);
            threads.add(new Thread(sender, "bench-sender-" + i));
        }
        threads.forEach(Thread::start);
        waitSeconds(plan.warmUpSeconds(), "warming up");
        meters.measure(true);
        long startNs = context.nanoClock().nanoTime();
        waitSeconds(plan.seconds(), "measuring");
        meters.measure(false);
        double seconds = (context.nanoClock().nanoTime() - startNs) / 1e9;
        stopped.set(true);
        for (Thread thread : threads) {
            thread.join();
        }
        return meters.result(seconds);
    }

    /** Stops the benchmark early. Thread-safe. */
    void stop() {
        stopped.set(true);
    }

    private void waitSeconds(int seconds, String phase) {
        var progress = new ProgressLine(context.console(), context.nanoClock());
        long startNs = context.nanoClock().nanoTime();
        long lengthNs = seconds * 1_000_000_000L;
        long elapsedNs = 0;
        while (elapsedNs < lengthNs && !stopped.get()) {
            LockSupport.parkNanos(Math.min(POLL_INTERVAL_NS, lengthNs - elapsedNs));
            elapsedNs = context.nanoClock().nanoTime() - startNs;
            double elapsed = elapsedNs / 1e9;
            progress.show(() -> String.format(
                    "%s: %.0f of %d s, %,.0f messages/s", phase, elapsed, seconds, meters.sentCount() / elapsed));
        }
        progress.clear();
    }

    private void consume(CliConsumer member) {
        try (member) {
            while (!stopped.get()) {
                MessageDetails message = member.next(CONSUMER_WAIT);
                if (message != null && message.body().length >= BenchPlan.STAMP_BYTES) {
                    long sentNs = ByteBuffer.wrap(message.body()).getLong();
                    meters.received(context.nanoClock().nanoTime() - sentNs);
                }
            }
        }
    }
}
