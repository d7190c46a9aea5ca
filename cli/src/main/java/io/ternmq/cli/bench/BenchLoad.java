package io.ternmq.cli.bench;

import io.ternmq.AllocationStrategies;
import io.ternmq.ReceivedMessage;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.load.LoadGenerator;
import io.ternmq.cli.terminal.ProgressLine;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Runs a benchmark: the senders, an optional consumer, and the warm-up and measurement phases. */
final class BenchLoad {

    private static final long POLL_INTERVAL_NS = 100_000_000;

    private final CommandContext context;
    private final BenchPlan plan;
    private final Supplier<TernMQ> clients;
    private final BenchMeters meters = new BenchMeters();
    private final AtomicBoolean stopped = new AtomicBoolean();

    BenchLoad(CommandContext context, BenchPlan plan, Supplier<TernMQ> clients) {
        this.context = context;
        this.plan = plan;
        this.clients = clients;
    }

    /** @throws io.ternmq.TernMQException if the benchmark cannot start; later errors are only counted */
    BenchResult run() throws InterruptedException {
        if (!plan.consume()) {
            return measure();
        }
        try (TernMQ client = clients.get()) {
            Subscription _ = client.consumer(plan.group())
                    .on(plan.topic(), this::onReceived)
                    .allocate(AllocationStrategies.average())
                    .concurrency(1)
                    .startAt(StartAt.LATEST)
                    .start();
            return measure();
        }
    }

    private BenchResult measure() throws InterruptedException {
        List<TernMQ> opened = new ArrayList<>();
        try {
            List<LoadGenerator> senders = new ArrayList<>();
            while (opened.size() < plan.threadCount()) {
                TernMQ client = clients.get();
                opened.add(client);
                senders.add(newSender(client));
            }
            return measure(senders);
        } finally {
            opened.forEach(TernMQ::close);
        }
    }

    /** Each thread has a generator of its own, because the in-flight limit applies to each connection. */
    private LoadGenerator newSender(TernMQ client) {
        var sender = new LoadGenerator(
                context.nanoClock(),
                1,
                plan.inFlight() == 1 ? LoadGenerator.BLOCKING : plan.inFlight(),
                new BenchSender(context.nanoClock(), plan, client, meters));
        sender.setIntervalNs(plan.gapNs());
        return sender;
    }

    private BenchResult measure(List<LoadGenerator> senders) throws InterruptedException {
        senders.forEach(LoadGenerator::start);
        waitSeconds(plan.warmUpSeconds(), "warming up");
        meters.measure(true);
        long startNs = context.nanoClock().nanoTime();
        waitSeconds(plan.seconds(), "measuring");
        meters.measure(false);
        double seconds = (context.nanoClock().nanoTime() - startNs) / 1e9;
        senders.forEach(LoadGenerator::stop);
        for (LoadGenerator sender : senders) {
            // This cannot block forever: every send completes within the request timeout.
            var _ = sender.finish(Long.MAX_VALUE);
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

    private void onReceived(ReceivedMessage message) {
        byte[] body = message.body();
        if (body.length >= BenchPlan.STAMP_BYTES) {
            meters.received(
                    context.nanoClock().nanoTime() - ByteBuffer.wrap(body).getLong());
        }
    }
}
