package io.ternmq.cli.bench;

import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.TernMQException;
import io.ternmq.cli.load.LoadGenerator;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/** Sends a benchmark's messages on one connection. */
record BenchSender(NanoClock clock, BenchPlan plan, Producer producer, BenchMeters meters)
        implements LoadGenerator.Sender {

    private static final long PAUSE_AFTER_ERROR_NS = 100_000_000;

    @Override
    public boolean send(long startNs, Runnable whenDone) {
        byte[] body = new byte[plan.sizeBytes()];
        ByteBuffer.wrap(body).putLong(startNs);
        Message message = Message.to(plan.topic()).body(body);
        if (plan.inFlight() > 1) {
            var _ = producer.sendAsync(message).whenComplete((receipt, error) -> onSent(startNs, error, whenDone));
            return true;
        }
        try {
            var _ = producer.send(message);
            onSent(startNs, null, whenDone);
        } catch (TernMQException error) {
            onSent(startNs, error, whenDone);
        }
        return true;
    }

    private void onSent(long startNs, @Nullable Throwable error, Runnable whenDone) {
        if (error == null) {
            meters.sent(clock.nanoTime() - startNs);
        } else {
            meters.failed();
            LockSupport.parkNanos(PAUSE_AFTER_ERROR_NS);
        }
        whenDone.run();
    }
}
