package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A time of a correct clock selects exactly what was stored until then, or is rejected. */
class ClockHistoryTest {
    private static final long HOUR_MS = 3_600_000;

    private final FaultyDisk disk = new FaultyDisk(1);
    private final ShardFixture shard =
            new ShardFixture(disk::root, LogSettings.defaults().withSizes(1 << 20, 0, 4_096));
    /** The log time of each message, by the correct time. */
    private final Map<Long, Long> sent = new TreeMap<>();

    private long errorMs;

    @ParameterizedTest
    @CsvSource({
        "28800000, true",
        "28800000, false",
        "-28800000, true",
        "-28800000, false",
        "30000, false",
        "-30000, false",
        "315360000000, true"
    })
    void aClockThatWasWrongForAWhileMisplacesNothing(long stepMs, boolean restarts) {
        shard.topic("orders", 1);
        List<Long> exact = new ArrayList<>(send(1_000));
        step(stepMs, restarts);
        List<Long> wrong = send(1_000);
        step(-stepMs, restarts);
        exact.addAll(send(1_000));
        exact.addAll(send(5 * HOUR_MS));
        shard.restart();
        exact.addAll(send(10 * HOUR_MS));
        shard.restart();

        ClockHistory history = shard.shard().clockHistory();
        for (long timeMs : exact) {
            assertThat(history.logMs(timeMs)).isCloseTo(sent.get(timeMs), within(2L));
            // A step back shares its log time with the entry before it.
            assertThat(history.clockMs(sent.get(timeMs) - 1)).isCloseTo(timeMs, within(3L));
        }
        assertThatThrownBy(() -> history.logMs(wrong.get(1))).hasMessageContaining("clock was wrong");
        shard.close();
    }

    @ParameterizedTest
    @CsvSource({"3000, false", "600000, false", "28800000, true", "-3000, false", "-360000000, true"})
    void anotherClockShowsThatAStepWasAnError(long stepMs, boolean restarts) {
        shard.topic("orders", 1);
        long exactMs = send(10_000).get(1);
        step(stepMs, restarts);
        long wrongMs = send(10_000).get(1);
        long logMs = shard.log().lastTimeMs();
        long ownMs = shard.clock.time();
        long correctMs = ownMs - errorMs;
        ClockHistory history = shard.shard().clockHistory();

        ClockHistory contradicted =
                history.comparedWith(logMs, correctMs - 50, correctMs + 50).seenAt(logMs, correctMs + 100);

        assertThat(contradicted.logMs(exactMs)).isCloseTo(sent.get(exactMs), within(2L));
        assertThatThrownBy(() -> contradicted.logMs(wrongMs)).hasMessageContaining("clock was wrong");
        assertThat(history.comparedWith(logMs, ownMs - 50, ownMs + 50)).isEqualTo(history);
        assertThat(history.comparedWith(logMs, 0, 100)).as("an unrelated clock").isEqualTo(history);
        shard.close();
    }

    @Test
    void downtimeIsAcceptedButAnAmbiguousTimeIsNot() {
        shard.topic("orders", 1);
        long lastMs = send(1_000).get(2);
        shard.stop();
        shard.clock.advance(HOUR_MS);
        shard.restart();
        long twiceMs = send(10_000).get(2);
        step(-5_000, false);
        send(10_000);

        ClockHistory history = shard.shard().clockHistory();
        assertThat(history.logMs(lastMs + HOUR_MS / 2)).isEqualTo(lastMs);
        assertThatThrownBy(() -> history.logMs(twiceMs - 1_000)).hasMessageContaining("twice");
        shard.close();
    }

    @Test
    void theOldestStepsAreForgotten() {
        ClockHistory history = ClockHistory.STEADY;
        for (long i = 1; i <= ClockHistory.STEPS_MAX + 1; i++) {
            long timeMs = i * HOUR_MS;
            history = history.with(new ClockHistory.Step(timeMs - 5_000, timeMs - 5_000, timeMs, timeMs, true));
        }
        ClockHistory stored = ClockHistory.parse(history.text());

        assertThat(stored).isEqualTo(history);
        assertThat(stored.logMs(2 * HOUR_MS)).isEqualTo(2 * HOUR_MS);
        assertThatThrownBy(() -> stored.logMs(HOUR_MS)).hasMessageContaining("begins only at");
        shard.close();
    }

    private void step(long stepMs, boolean restarts) {
        if (restarts) {
            shard.stop();
        }
        shard.clock.step(stepMs);
        errorMs += stepMs;
        if (restarts) {
            shard.restart();
        }
        shard.work();
    }

    /** Returns the correct times of three new messages. */
    private List<Long> send(long pauseMs) {
        List<Long> timesMs = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            shard.advance(pauseMs);
            shard.send("orders", "x");
            timesMs.add(shard.clock.time() - errorMs);
            sent.put(timesMs.get(i), shard.log().lastTimeMs());
        }
        return timesMs;
    }
}
