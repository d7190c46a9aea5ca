package io.ternmq.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.MissedTicks;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ActiveScheduleTest {
    private static final long HOUR_MS = 3_600_000;
    private static final long DONE_MS = 1_000 * HOUR_MS;

    @ParameterizedTest
    @EnumSource(MissedTicks.class)
    void noRunRepeatsOnceAClockThatWasFarBehindIsCorrected(MissedTicks missed) {
        var definition = new ScheduleDefinition(
                "report", new Timing.Interval(HOUR_MS, HOUR_MS), missed, false, "reports", Map.of(), new byte[1]);
        var stored = new ScheduleStore.Stored(definition.schedule(true), ScheduleProgress.from(DONE_MS));
        long behindMs = DONE_MS - 100 * HOUR_MS;
        var active = new ActiveSchedule(definition, definition.ticks(), stored, behindMs - 1);
        assertThat(active.tick(behindMs))
                .as("the earlier time may have been the wrong one")
                .isEqualTo(behindMs);
        active.onStored(active.progress().sent(behindMs, behindMs, "id"));

        assertThat(active.tick(DONE_MS + 1)).isEqualTo(Ticks.NEVER);
        assertThat(active.tick(DONE_MS + HOUR_MS)).isEqualTo(DONE_MS + HOUR_MS);
    }
}
