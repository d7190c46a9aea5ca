package io.ternmq.log.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.fault.LogFailureLatch;
import io.ternmq.log.fault.LogListener;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MaintenanceTest {
    private long nowMs;
    private long position;
    private boolean isWaiting;
    private final Maintenance maintenance =
            new Maintenance(() -> nowMs, new LogFailureLatch(LogListener.NO_OP), () -> position, () -> isWaiting);

    @Test
    void pausesLongerTheLongerTheLogIsIdle() {
        position++;
        assertThat(new long[] {pauseMs(), pauseMs(), pauseMs(), pauseMs(), pauseMs()})
                .containsExactly(100, 1_000, 1_000, 5_000, 5_000);

        position++;
        assertThat(new long[] {pauseMs(), pauseMs()}).containsExactly(100, 1_000);
    }

    @Test
    void pollsEverySecondWhileATaskWaits() {
        nowMs = 60_000;
        isWaiting = true;
        assertThat(pauseMs()).isEqualTo(1_000);

        isWaiting = false;
        assertThat(pauseMs()).isEqualTo(5_000);
    }

    @Test
    void anErrorInTheThreadStopsTheLog() throws Exception {
        var latch = new LogFailureLatch(LogListener.NO_OP);
        var own = new Maintenance(() -> 0, latch, () -> 0, () -> false);
        var ran = new CountDownLatch(1);
        own.add(timeMs -> {
            Thread.currentThread().setUncaughtExceptionHandler((thread, error) -> ran.countDown());
            throw new OutOfMemoryError("planted");
        });

        own.start();

        assertThat(ran.await(1, TimeUnit.MINUTES)).isTrue();
        assertThat(latch.failed()).isTrue();
    }

    private long pauseMs() {
        long pauseMs = TimeUnit.NANOSECONDS.toMillis(maintenance.pauseNanos());
        nowMs += pauseMs;
        return pauseMs;
    }
}
