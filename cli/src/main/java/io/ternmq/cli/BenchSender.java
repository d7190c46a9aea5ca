package io.ternmq.cli;

import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One sender thread of a benchmark. */
record BenchSender(
        CommandContext context, BenchPlan plan, Supplier<TernMQ> clients, BenchMeters meters, AtomicBoolean stopped)
        implements Runnable {

    private static final long PAUSE_AFTER_ERROR_NS = 100_000_000;

    @Override
    public void run() {
        var permits = new Semaphore(plan.inFlight());
        try (TernMQ client = clients.get()) {
            long dueNs = context.nanoClock().nanoTime();
            while (!stopped.get()) {
                // This cannot block forever: every send completes, and releases its permit, within the request
                // timeout.
                permits.acquire();
                dueNs = awaitTurn(dueNs);
                send(client, permits);
            }
            permits.acquire(plan.inFlight());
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

    private void send(Producer producer, Semaphore permits) {
        long startNs = context.nanoClock().nanoTime();
        byte[] body = new byte[plan.sizeBytes()];
        ByteBuffer.wrap(body).putLong(startNs);
        Message message = Message.to(plan.topic()).body(body);
        if (plan.inFlight() > 1) {
            var unused = producer.sendAsync(message).whenComplete((receipt, error) -> onSent(startNs, error, permits));
            return;
        }
        try {
            SendReceipt unused = producer.send(message);
            onSent(startNs, null, permits);
        } catch (TernMQException error) {
            onSent(startNs, error, permits);
        }
    }

    private void onSent(long startNs, @Nullable Throwable error, Semaphore permits) {
        if (error == null) {
            meters.sent(context.nanoClock().nanoTime() - startNs);
        } else {
            meters.failed();
            LockSupport.parkNanos(PAUSE_AFTER_ERROR_NS);
        }
        permits.release();
    }
}
