package io.ternmq.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.TurnedClock;
import org.junit.jupiter.api.Test;

class StallDetectorTest {
    private static final long STALLED_MS = 3_000;

    private final TurnedClock clock = new TurnedClock(1_700_000_000_000L);
    private final StallDetector stallDetector = new StallDetector(clock, STALLED_MS);

    @Test
    void workStallsOfWhichNothingIsDoneForTooLong() {
        assertThat(isStalled(100)).isFalse();
        clock.advance(STALLED_MS / 2);
        assertThat(isStalled(100)).isFalse();
        clock.advance(STALLED_MS / 2 - 1);
        assertThat(isStalled(100)).isFalse();
        clock.advance(1);
        assertThat(isStalled(100)).isTrue();
    }

    @Test
    void slowWorkDoesNotStall() {
        for (int done = 100; done < 200; done++) {
            assertThat(isStalled(done)).isFalse();
            clock.advance(STALLED_MS / 2);
            assertThat(isStalled(done)).isFalse();
            clock.advance(STALLED_MS / 2 - 1);
        }
    }

    @Test
    void nothingStallsWhereThereIsNothingToDo() {
        for (int i = 0; i < 10; i++) {
            assertThat(stallDetector.isStalled(true, 100)).isFalse();
            clock.advance(STALLED_MS / 2);
        }
        assertThat(isStalled(100)).isFalse();
    }

    @Test
    void aGapBetweenChecksIsNotAStall() {
        assertThat(isStalled(0)).isFalse();
        clock.advance(10 * STALLED_MS);
        assertThat(isStalled(0)).isFalse();
    }

    private boolean isStalled(long done) {
        return stallDetector.isStalled(false, done);
    }
}
