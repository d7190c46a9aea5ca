package io.ternmq.embedded;

import io.ternmq.engine.Engine.Scheduled;
import io.ternmq.runtime.EngineTimer;
import java.time.Duration;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;

/** The system clock, with one timer thread. */
final class RealTime implements EmbeddedTime {

    private final EngineTimer timer = new EngineTimer(task -> new EngineThread(task, "ternmq-timer"));

    @Override
    public EpochClock clock() {
        return SystemEpochClock.INSTANCE;
    }

    @Override
    public long nanoTime() {
        return SystemNanoClock.INSTANCE.nanoTime();
    }

    @Override
    public Scheduled schedule(Duration delay, Runnable task) {
        return timer.schedule(delay, task);
    }

    @Override
    public void attach(Runnable wake) {
        // the shard polls the system clock itself
    }

    @Override
    public void close() {
        timer.close();
    }
}
