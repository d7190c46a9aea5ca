package io.ternmq.jdbc.consume;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Notes that take longer come less often, and promise as much more. */
class CheckpointPaceTest {

    private final CheckpointPace pace = new CheckpointPace();
    private long nowMs = 1_000_000;

    private void note(long afterMs, long costMs) {
        nowMs += afterMs;
        pace.begin(nowMs);
        nowMs += costMs;
        pace.end(nowMs);
    }

    @Test
    void aNoteThatTookLongByChanceChangesNothing() {
        note(1_000, 2);
        note(1_000, 300);
        note(1_000, 2);
        assertThat(pace.pause()).isEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void slowNotesComeLessOften() {
        note(1_000, 40);
        note(1_000, 40);
        assertThat(pace.pause()).isEqualTo(Duration.ofSeconds(2));
        assertThat(pace.aheadMs()).isEqualTo(1_000);
        note(960, 400);
        note(2_000, 400);
        assertThat(pace.pause()).as("at most").isEqualTo(Duration.ofSeconds(5));
    }
}
