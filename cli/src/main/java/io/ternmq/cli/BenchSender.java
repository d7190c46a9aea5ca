package io.ternmq.cli;

import io.ternmq.TernMQException;
import io.ternmq.cli.client.AdminConnection;
import io.ternmq.cli.client.CliMessage;
import io.ternmq.cli.client.MessageSender;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** One sender thread of a benchmark. */
final class BenchSender implements Runnable {

    private static final long PAUSE_AFTER_ERROR_NS = 100_000_000;

    private final CommandContext context;
    private final BenchPlan plan;
    private final AdminConnection.Options options;
    private final BenchMeters meters;
    private final AtomicBoolean stopped;

    BenchSender(
            CommandContext context,
            BenchPlan plan,
            AdminConnection.Options options,
            BenchMeters meters,
            AtomicBoolean stopped) {
        this.context = context;
        this.plan = plan;
        this.options = options;
        this.meters = meters;
        this.stopped = stopped;
    }

    @Override
    public void run() {
        var permits = new Semaphore(plan.inFlight());
        try (var adminConnection = new AdminConnection(options)) {
            var sender = new MessageSender(adminConnection, plan.subscription().topic());
            long dueNs = context.nanoClock().nanoTime();
            while (!stopped.get() && permits.tryAcquire(options.timeout().toMillis(), TimeUnit.MILLISECONDS)) {
                dueNs = awaitTurn(dueNs);
                send(sender, permits);
            }
            boolean allCompleted =
                    permits.tryAcquire(plan.inFlight(), options.timeout().toMillis(), TimeUnit.MILLISECONDS);
            if (!allCompleted) {
                meters.failed();
            }
        } catch (TernMQException startFailure) {
            meters.failed();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until {@code dueNs} and returns the time of the next send. */
    private long awaitTurn(long dueNs) {
        long gapNs = plan.gapNs();
        if (gapNs == 0) {
            return dueNs;
        }
        long nowNs = context.nanoClock().nanoTime();
        while (nowNs < dueNs && !stopped.get()) {
            LockSupport.parkNanos(dueNs - nowNs);
            nowNs = context.nanoClock().nanoTime();
        }
        return dueNs + gapNs;
    }

    private void send(MessageSender sender, Semaphore permits) {
        long startNs = context.nanoClock().nanoTime();
        byte[] body = new byte[plan.sizeBytes()];
        ByteBuffer.wrap(body).putLong(startNs);
        var unused = sender.sendAsync(new CliMessage(plan.subscription().topic(), Map.of(), body))
                .whenComplete((receipt, error) -> {
                    if (error == null) {
                        meters.sent(context.nanoClock().nanoTime() - startNs);
                    } else {
                        meters.failed();
                        LockSupport.parkNanos(PAUSE_AFTER_ERROR_NS);
                    }
                    permits.release();
                });
    }
}
