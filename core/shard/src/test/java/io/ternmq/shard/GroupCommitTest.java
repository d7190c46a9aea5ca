package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** How long a batch waits for those who were answered a moment ago. */
class GroupCommitTest {
    private static final long FORCE_NANOS = 1_000;

    private long nanos;
    private GroupCommit groupCommit = new GroupCommit(() -> nanos, false);

    private void forced(int writers) {
        forced(writers, FORCE_NANOS);
    }

    private void forced(int writers, long forceNanos) {
        groupCommit.begin();
        nanos += forceNanos;
        groupCommit.end();
        groupCommit.onAcknowledged(writers, 0);
    }

    @Test
    void aLoneWriterNeverWaits() {
        assertThat(groupCommit.isWorthWaiting(1)).isFalse();
        forced(1);
        assertThat(groupCommit.isWorthWaiting(1)).isFalse();
    }

    @Test
    void waitsUntilAllAreTogetherAgain() {
        forced(3);
        assertThat(groupCommit.isWorthWaiting(1)).isTrue();
        assertThat(groupCommit.isWorthWaiting(2)).isTrue();
        assertThat(groupCommit.isWorthWaiting(3)).isFalse();
    }

    @Test
    void doesNotWaitForTheFirst() {
        forced(3);
        assertThat(groupCommit.isWorthWaiting(0)).isFalse();
    }

    @Test
    void givesUpWhenTheNextDoesNotComeSoon() {
        forced(3);
        nanos += FORCE_NANOS / 5;
        assertThat(groupCommit.isWorthWaiting(1)).as("the first just came").isTrue();
        nanos += FORCE_NANOS / 5;
        assertThat(groupCommit.isWorthWaiting(1)).isTrue();
        nanos += FORCE_NANOS / 5;
        assertThat(groupCommit.isWorthWaiting(1)).isFalse();
    }

    @Test
    void neverWaitsLongerThanAForceTakes() {
        forced(100);
        for (int writers = 1; writers < 10; writers++) {
            nanos += FORCE_NANOS / 10;
            assertThat(groupCommit.isWorthWaiting(writers)).isTrue();
        }
        nanos += FORCE_NANOS / 10;
        assertThat(groupCommit.isWorthWaiting(10)).isFalse();
    }

    @Test
    void aReplicatedBatchWaitsTwoCommitsForManyWriters() {
        groupCommit = new GroupCommit(() -> nanos, true);
        forced(15);
        assertThat(waitedNanos()).isEqualTo(FORCE_NANOS);
        for (int batch = 0; batch < 2 * GroupCommit.FAILED_LONG_WAITS_MAX; batch++) {
            forced(64);
            assertThat(waitedNanos()).isEqualTo(2 * FORCE_NANOS);
        }
    }

    @Test
    void theLongWaitIsSuspendedWhileSendsKeepArrivingDuringCommits() {
        groupCommit = new GroupCommit(() -> nanos, true);
        forced(64);
        int cycle = GroupCommit.FAILED_LONG_WAITS_MAX + GroupCommit.SUSPENDED_BATCHES;
        int longWaits = 0;
        for (int batch = 0; batch < 3 * cycle; batch++) {
            groupCommit.onAcknowledged(60, 20);
            longWaits += waitedNanos() > FORCE_NANOS ? 1 : 0;
        }
        assertThat(longWaits).isEqualTo(3 * GroupCommit.FAILED_LONG_WAITS_MAX);
    }

    @Test
    void aSlowReplicatedCommitIsFollowedByTheUsualWait() {
        groupCommit = new GroupCommit(() -> nanos, true);
        long slowNanos = 1_000_000_000;
        forced(64, slowNanos);
        assertThat(groupCommit.isWorthWaiting(1)).isTrue();
        nanos += slowNanos / 2;
        assertThat(groupCommit.isWorthWaiting(1)).isFalse();
    }

    /** Returns how long the batch waits for writers that arrive ten times per commit. */
    private long waitedNanos() {
        long begin = nanos;
        long step = FORCE_NANOS / 10;
        for (int writers = 1; groupCommit.isWorthWaiting(writers); writers++) {
            nanos += step;
        }
        return nanos - begin;
    }

    @Test
    void waitsLongerOnlyAfterTwoSlowFsyncs() {
        forced(3);
        forced(3, 100 * FORCE_NANOS);
        nanos += FORCE_NANOS;
        assertThat(groupCommit.isWorthWaiting(1)).isFalse();

        forced(3, 100 * FORCE_NANOS);
        nanos += FORCE_NANOS;
        assertThat(groupCommit.isWorthWaiting(1)).isTrue();
    }
}
