package io.ternmq.log.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.fault.LogFailureLatch;
import io.ternmq.log.fault.LogListener;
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

    private long pauseMs() {
        long pauseMs = TimeUnit.NANOSECONDS.toMillis(maintenance.pauseNanos());
        nowMs += pauseMs;
        return pauseMs;
    }
}
