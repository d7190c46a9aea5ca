package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Messages are deleted by the time that has passed, not by what a clock says that was wrong for a while. */
class ClockJumpsTest {
    private static final long HOUR_MS = Duration.ofHours(1).toMillis();
    private static final long RETENTION_MS = 72 * HOUR_MS;
    private static final int COUNT = 60;

    private final FaultyDisk disk = new FaultyDisk(1);
    private final ShardFixture shard = new ShardFixture(
            disk::root,
            LogSettings.defaults()
                    .withSizes(16_384, 0, 4_096)
                    .withSpace(new LogSettings.RetentionPolicy(RETENTION_MS, Long.MAX_VALUE), 0)
                    .withCheckpoint(new LogSettings.CheckpointInterval(16_384, HOUR_MS)));

    private void send() {
        shard.topic("orders", 1);
        shard.topic("others", 1);
        for (int i = 0; i < COUNT; i++) {
            shard.send("orders", "x".repeat(1_000));
            shard.maintain();
        }
    }

    /** Gives retention some hours, a little at a time. */
    private void live(long hours) {
        for (long i = 0; i < hours; i++) {
            shard.advance(HOUR_MS);
            shard.send("others", "x".repeat(9_000));
            shard.maintain();
            shard.advance(11_000);
            shard.maintain();
            shard.advance(1_000);
        }
    }

    private int count() {
        return shard.read("orders").size();
    }

    @Test
    void aClockThatWasWrongWhenTheShardWasOpenedDeletesNothing() {
        send();
        shard.stop();
        shard.clock.step(96 * HOUR_MS);
        shard.restart();
        live(1);
        assertThat(count()).isEqualTo(COUNT);
        assertThat(shard.events).anyMatch(event -> event.startsWith("unseen time"));

        shard.clock.step(-96 * HOUR_MS);
        shard.restart();
        live(1);
        assertThat(count()).isEqualTo(COUNT);
        live(85); // an eighth slower, since the log's time is ahead of the clock
        assertThat(count()).isLessThan(COUNT);
        shard.close();
    }

    @Test
    void aClockThatIsSetAheadWhileTheShardIsOpenDeletesNothing() {
        send();
        shard.clock.step(96 * HOUR_MS);
        live(1);
        assertThat(count()).isEqualTo(COUNT);
        disk.kill();
        shard.reopenAfterCrash();
        live(1);
        assertThat(count()).isEqualTo(COUNT);
        live(73);
        assertThat(count()).isLessThan(COUNT);
        shard.close();
    }

    @Test
    void aStepThatIsShortForTheRetentionTimeDeletesNothingEarly() {
        send();
        live(69);
        shard.clock.step(4 * HOUR_MS);
        live(2);
        assertThat(count()).isEqualTo(COUNT);
        live(2);
        assertThat(count()).isLessThan(COUNT);
        shard.close();
    }

    @Test
    void timeThatPassesWithoutAMessageCountsAlsoAcrossAStop() {
        send();
        live(71);
        shard.restart();
        assertThat(count()).isEqualTo(COUNT);
        live(2);
        assertThat(count()).isLessThan(COUNT);
        assertThat(shard.events).isEmpty();
        shard.close();
    }

    @Test
    void manyGapsAreRememberedAsFewAndNeverMakeAnythingOlder() {
        ClockJumps time = new ClockJumps(() -> RETENTION_MS, () -> Long.MAX_VALUE, null);
        long nowMs = 1_000 * HOUR_MS;
        for (int i = 0; i < 3 * ClockJumps.GAPS_MAX; i++) {
            nowMs += 5 * HOUR_MS + 1;
            assertThat(time.add(nowMs, 5 * HOUR_MS, 0)).isEqualTo(5 * HOUR_MS);
        }
        assertThat(time.add(nowMs, HOUR_MS, 0)).as("a short downtime").isZero();
        assertThat(time.ageMs(nowMs - 1, nowMs)).isLessThanOrEqualTo(1);
        assertThat(time.ageMs(1_000 * HOUR_MS, nowMs)).isLessThan(RETENTION_MS);
        assertThat(time.ageMs(nowMs, nowMs + HOUR_MS)).isEqualTo(HOUR_MS);
    }
}
