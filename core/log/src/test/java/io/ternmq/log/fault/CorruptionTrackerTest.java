package io.ternmq.log.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CorruptionTrackerTest {
    private final List<String> told = new ArrayList<>();
    private final CorruptionTracker corruptionTracker = new CorruptionTracker(new LogListener() {
        @Override
        public void onCorruption(long position, long bytes, String reason) {
            told.add(position + ": " + reason);
        }
    });

    @Test
    void reportsEachPositionOnce() {
        corruptionTracker.report(7, 1, "broken");
        corruptionTracker.report(7, 1, "broken");
        corruptionTracker.report(8, 1, "broken");
        assertThat(told).containsExactly("7: broken", "8: broken");
        assertThat(corruptionTracker.count()).isEqualTo(2);
    }

    @Test
    void doesNotFillTheServersLogWithEachMessageOfARuinedFile() {
        for (int round = 0; round < 2; round++) {
            for (long position = 0; position < 2 * CorruptionTracker.RANGES_MAX; position++) {
                corruptionTracker.report(position, 1, "broken");
            }
        }
        assertThat(told)
                .hasSize(CorruptionTracker.RANGES_MAX)
                .last()
                .asString()
                .endsWith("further corrupt ranges are not reported");
        assertThat(corruptionTracker.count()).isEqualTo(CorruptionTracker.RANGES_MAX);
    }
}
